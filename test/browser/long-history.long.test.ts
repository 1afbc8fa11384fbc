import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { needing } from '../support/needing.js'
import { callbackOf, openVendor } from '../support/vendor-load.js'
import { openConsole, setUpBrowserAndService } from './console.js'

/** More than a page of the API. */
const entries = 600
const startedAt = Date.now() - 3_600_000
const { roomId } = callbackOf(1, 0, startedAt)

needing(['chromium'], 'a long history in a browser', () => {
  describe(`a room with ${entries} owners, one after the other`, () => {
    const given = setUpBrowserAndService()
    let page: Page
    beforeAll(async () => {
      const vendor = openVendor(given.world.url, 1)
      for (let n = 0; n < entries; n += 1) {
        await vendor.send(callbackOf(1, n, startedAt).body)
      }
      await vendor.close()
      page = await openConsole(given.browser, given.world, `/rooms/${roomId}`)
    })

    const table = (name: string) => page.getByRole('table', { name })
    /** `move` brings the next rows into view. */
    const reach = async (row: number, move: () => Promise<void>): Promise<void> => {
      const wanted = table('History').locator(`[aria-rowindex="${row}"]`)
      while ((await wanted.count()) === 0) {
        await move()
      }
    }
    const expectFewElements = async () => {
      expect(await page.getByRole('row').count()).toBeLessThan(120)
      expect(await page.locator('*').count()).toBeLessThan(3_000)
    }

    it('then the band over time has parts that can be seen, and the trail its newest owners, until all are asked for', async () => {
      await page.getByRole('button', { name: `Show all ${entries.toLocaleString('en')}` }).waitFor()
      expect(await page.getByRole('list', { name: 'Owners over time' }).getByRole('listitem').count()).toBeLessThan(210)
      await table('Owner trail')
        .getByRole('link', { name: `owner-${entries - 1}` })
        .waitFor()
      await expectFewElements()
    })

    it('when somebody scrolls, then rows far down come into view, and only those in view are in the page', async () => {
      await page.mouse.move(600, 500)
      await reach(entries / 2, () => page.mouse.wheel(0, 1_000))
      await expectFewElements()
    })

    it('when somebody presses End, again and again, then the very first entry is reached', async () => {
      await reach(entries + 1, () => page.keyboard.press('End'))
      await table('History').getByText('Room created').waitFor()
      await expectFewElements()
    })

    it('when something happens meanwhile, then the history stays where it is, and has it when they are back at the top', async () => {
      await given.world.callback(callbackOf(1, entries, startedAt).body).expect(200)
      await page.getByRole('button', { name: `Show all ${(entries + 1).toLocaleString('en')}` }).waitFor()
      expect(await table('History').getAttribute('aria-rowcount')).toBe(String(entries + 1))
      await page.keyboard.press('Home')
      await table('History').getByText(`owner-${entries}`).first().waitFor()
    })
  })
})
