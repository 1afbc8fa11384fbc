import type { Locator, Page } from 'playwright-core'

/** Operates a page with either the mouse or the keyboard, so that one test can cover both. */
export interface InputDriver {
  /** Activates a link, a button, or a list item. */
  press(target: Locator): Promise<void>
  type(target: Locator, text: string): Promise<void>
}

export const mouseDriver: InputDriver = {
  press: (target) => target.click(),
  type: (target, text) => target.fill(text),
}

/** The maximum number of times to press Tab while looking for an element. */
const maxTabStops = 250

/** Uses only the keyboard, so any element that Tab cannot reach fails the test. */
export const createKeyboardDriver = (page: Page): InputDriver => {
  const tabTo = async (target: Locator): Promise<void> => {
    await target.waitFor()
    const focusedTarget = target.and(page.locator(':focus'))
    for (let tabStops = 0; tabStops < maxTabStops; tabStops += 1) {
      if ((await focusedTarget.count()) > 0) {
        return
      }
      await page.keyboard.press('Tab')
    }
    throw new Error(`Cannot reach ${target} with the Tab key.`)
  }
  return {
    press: async (target) => {
      await tabTo(target)
      await page.keyboard.press('Enter')
    },
    type: async (target, text) => {
      await tabTo(target)
      await page.keyboard.press('Control+A')
      await page.keyboard.type(text)
    },
  }
}

/** The estimated time that a person needs for one click and for one keystroke, in seconds. */
const secondsPer = { click: 0.9, key: 0.15 } as const

/** Creates a driver that counts clicks and keystrokes, and measures the time spent waiting for the page. */
export const createTimedDriver = (page: Page) => {
  const counts = { clicks: 0, keys: 0, waited: 0 }
  const wait = async (action: Promise<unknown>): Promise<void> => {
    const startedAt = performance.now()
    await action
    counts.waited += (performance.now() - startedAt) / 1000
  }
  return {
    click: (target: Locator): Promise<void> => {
      counts.clicks += 1
      return wait(target.click())
    },
    /** Types into the focused element. Tab, Enter, and the down arrow each count as a keystroke. */
    type: async (text: string): Promise<void> => {
      counts.keys += text.length
      for (const key of text) {
        await page.keyboard.press({ '\t': 'Tab', '\n': 'Enter', '↓': 'ArrowDown' }[key] ?? key)
      }
    },
    /** Selects a local file, which counts as one click. */
    chooseFile: (target: Locator, file: string): Promise<void> => {
      counts.clicks += 1
      return wait(target.setInputFiles(file))
    },
    waitFor: (target: Locator): Promise<void> => wait(target.waitFor()),
    getTotals: () => ({ ...counts, seconds: counts.clicks * secondsPer.click + counts.keys * secondsPer.key }),
  }
}
export type TimedDriver = ReturnType<typeof createTimedDriver>
