import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildLoadCallback, createCallbackClient } from '../support/vendors/vendor-load.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'

/** More entries than fit in one API page. */
const entryCount = 600
const startedAt = Date.now() - 3_600_000
const { roomId } = buildLoadCallback(1, 0, startedAt)

withRequiredPrograms(['chromium'], 'a room with a long history', () => {
  describe(`the page of a room with ${entryCount} successive owners`, () => {
    const setup = setUpBrowserAndService()
    let page: Page
    beforeAll(async () => {
      const vendor = createCallbackClient(setup.world.url, 1)
      for (let n = 0; n < entryCount; n += 1) {
        await vendor.send(buildLoadCallback(1, n, startedAt).body)
      }
      await vendor.close()
      page = await openConsoleAs('analyst', setup, `/rooms/${roomId}`)
    })

    const table = (name: string) => page.getByRole('table', { name })
    /** Calls `move` to scroll until the given row or a later one is rendered. A busy browser can skip rows between two frames. */
    const scrollToRow = async (row: number, move: () => Promise<void>): Promise<void> => {
      const lastRow = table('History').locator('[aria-rowindex]').last()
      while (Number(await lastRow.getAttribute('aria-rowindex')) < row) {
        await move()
      }
    }
    const expectFewElements = async () => {
      expect(await page.getByRole('row').count()).toBeLessThan(120)
      expect(await page.locator('*').count()).toBeLessThan(3_000)
    }

    it('groups earlier owners into one timeline lane and initially lists only the most recent owners', async () => {
      await page.getByText(`1–10 of ${entryCount}`).waitFor()
      expect(await page.getByRole('list', { name: 'Owners over time' }).getByRole('listitem').count()).toBe(7)
      await table('Owner trail')
        .getByRole('link', { name: `owner-${entryCount - 1}` })
        .waitFor()
      await expectFewElements()
    })

    it('renders only the visible rows while the user scrolls', async () => {
      await page.mouse.move(600, 500)
      await scrollToRow(entryCount / 2, () => page.mouse.wheel(0, 1_000))
      await expectFewElements()
    })

    it('reaches the oldest entry when the user keeps pressing End', async () => {
      await scrollToRow(entryCount + 1, () => page.keyboard.press('End'))
      await table('History').getByText('Room created').waitFor()
      await expectFewElements()
    })

    it('defers a new event while the list is scrolled down, and shows it when the user scrolls back to the top', async () => {
      await setup.world.callback(buildLoadCallback(1, entryCount, startedAt).body).expect(200)
      await page.getByText(`1–10 of ${entryCount + 1}`).waitFor()
      expect(await table('History').getAttribute('aria-rowcount')).toBe(String(entryCount + 1))
      await page.keyboard.press('Home')
      await table('History').getByText(`owner-${entryCount}`).first().waitFor()
    })
  })
})
