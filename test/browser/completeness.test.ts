import { describe, expect, it } from 'vitest'
import { createNonRoomEvent } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { buildCreateCallback, sendCallbacks } from '../support/on-air-steps.js'
import { withRequiredPrograms } from '../support/required-programs.js'
import { expectAccessible, openConsole, setUpBrowserAndService } from './console.js'

const hoursAgo = (hours: number): number => Date.now() - hours * 3_600_000

withRequiredPrograms(['chromium'], 'the notice about incomplete results', () => {
  describe('the console', () => {
    const setup = setUpBrowserAndService()

    it('ignores a brief restart, and reports a longer gap in one notice and in its charts', async () => {
      const { browser, world } = setup
      await sendCallbacks(world, buildCreateCallback('hall', 'anna', hoursAgo(90)))
      await world.restart()
      const calmPage = await openConsole(browser, world)
      await calmPage.locator('.bar-chart').waitFor()
      expect(await calmPage.locator('.notice, .coverage-gap').count()).toBe(0)

      await world.restart({}, async () => {
        const store = await openSqliteEventStore(world.store.url.slice('sqlite:'.length))
        const gap = { from: hoursAgo(50), to: hoursAgo(44), cause: 'rejecting' }
        await store.append('coverage', [createNonRoomEvent('GapObserved', gap, new Date().toISOString())], 'any')
        await store.close()
      })

      for (const path of ['/overview', '/broadcasts', '/rooms/hall']) {
        const page = await openConsole(browser, world, path)
        await page.getByText('Shaded: callbacks may have been missed').waitFor()
        expect(await page.locator('.coverage-gap').count()).toBe(1)
        expect(await page.locator('.notice').allTextContents()).toEqual([expect.stringMatching(/For 6.+may have missed callbacks/)])
        await expectAccessible(page)
      }
    })

    it('waits for totals that the service withholds during a rebuild', async () => {
      const page = await openConsole(setup.browser, setup.world, '/keys')
      await page.route(/\/v1\/broadcasts/, (route) =>
        route.fulfill({ status: 503, json: { type: '/problems/not-caught-up', status: 503 } }),
      )
      await page.goto(`${setup.world.url}/broadcasts`)

      await expect.poll(() => page.getByText('Waiting for the index').count()).toBe(3)
      expect(await page.locator('.notice').allTextContents()).toEqual([expect.stringContaining('The index is catching up')])

      await page.unrouteAll({ behavior: 'wait' })
      await page.getByText('The index is catching up').waitFor({ state: 'detached' })
    })
  })
})
