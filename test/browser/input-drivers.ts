import type { Locator, Page } from 'playwright-core'

/** How somebody uses a page: both do the same, by other means. */
export interface InputDriver {
  /** A link, a button, a choice in a list. */
  press(target: Locator): Promise<void>
  type(target: Locator, text: string): Promise<void>
}

export const mouseDriver: InputDriver = {
  press: (target) => target.click(),
  type: (target, text) => target.fill(text),
}

/** Elements that Tab may pass before the one that is wanted. */
const max = 250

/** Nothing but keys: what Tab does not reach cannot be used. */
export const createKeyboardDriver = (page: Page): InputDriver => {
  const reach = async (target: Locator): Promise<void> => {
    await target.waitFor()
    const focused = target.and(page.locator(':focus'))
    for (let passed = 0; passed < max; passed += 1) {
      if ((await focused.count()) > 0) {
        return
      }
      await page.keyboard.press('Tab')
    }
    throw new Error(`Tab does not reach ${target}`)
  }
  return {
    press: async (target) => {
      await reach(target)
      await page.keyboard.press('Enter')
    },
    type: async (target, text) => {
      await reach(target)
      await page.keyboard.press('Control+A')
      await page.keyboard.type(text)
    },
  }
}

/** Seconds for a click, and for a key. */
const pace = { click: 0.9, key: 0.15 } as const

/** Hands that count what they do, and how long the page makes them wait. */
export const createTimedDriver = (page: Page) => {
  const done = { clicks: 0, keys: 0, waited: 0 }
  const wait = async (work: Promise<unknown>): Promise<void> => {
    const begun = performance.now()
    await work
    done.waited += (performance.now() - begun) / 1000
  }
  return {
    click: (target: Locator): Promise<void> => {
      done.clicks += 1
      return wait(target.click())
    },
    /** Where the focus is; Tab, Enter and an arrow are keys too. */
    type: async (text: string): Promise<void> => {
      done.keys += text.length
      for (const key of text) {
        await page.keyboard.press({ '\t': 'Tab', '\n': 'Enter', '↓': 'ArrowDown' }[key] ?? key)
      }
    },
    /** Chooses a file of this machine: a click, as for whatever else is chosen. */
    choose: (target: Locator, file: string): Promise<void> => {
      done.clicks += 1
      return wait(target.setInputFiles(file))
    },
    see: (target: Locator): Promise<void> => wait(target.waitFor()),
    spent: () => ({ ...done, seconds: done.clicks * pace.click + done.keys * pace.key }),
  }
}
export type TimedDriver = ReturnType<typeof createTimedDriver>
