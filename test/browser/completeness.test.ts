import { describe, expect, it } from 'vitest'
import { createNonRoomEvent } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { expectAccessible, openConsole, openConsoleAs, setUpBrowserAndService } from './console.js'

const hoursAgo = (hours: number): number => Date.now() - hours * 3_600_000
const toTimestamp = (time: number): string => new Date(time).toISOString()

withRequiredPrograms(['chromium'], 'the notice about incomplete results', () => {
  describe('the console', () => {
    const setup = setUpBrowserAndService()

    it('ignores a brief restart, and reports past gaps that overlap in one line, without a banner', async () => {
      const { world } = setup
      await sendCallbacks(world, buildCreateCallback('hall', 'anna', hoursAgo(90)))
      await world.restart()
      const calmPage = await openConsoleAs('analyst', setup)
      await calmPage.locator('.bar-chart').waitFor()
      expect(await calmPage.locator('.notice, .coverage-gap, .gap-line').count()).toBe(0)

      await world.restart({}, async () => {
        const store = await openSqliteEventStore(world.store.url.slice('sqlite:'.length))
        const gap = { from: hoursAgo(50), to: hoursAgo(44), cause: 'rejecting' }
        await store.append('coverage', [createNonRoomEvent('GapObserved', gap, new Date().toISOString())], 'any')
        await store.close()
      })

      const overlapping = { from: toTimestamp(hoursAgo(45)), to: toTimestamp(hoursAgo(43)), reason: 'The proxy was down' }
      await world.api('post', '/v1/coverage').send(overlapping).expect(201)

      for (const path of ['/overview', '/broadcasts', '/rooms/hall']) {
        const page = await openConsoleAs('analyst', setup, path)
        await page.getByText('Shaded: callbacks may have been missed').waitFor()
        expect(await page.locator('.coverage-gap').count()).toBe(2)
        await page.locator('.gap-line').waitFor()
        expect(await page.locator('.gap-line, .notice').allTextContents()).toEqual([
          expect.stringMatching(/^Callbacks may have been missed: [^–]+ UTC – [^–]+ UTC\. View gaps$/),
        ])
        await expectAccessible(page)
      }
    })

    it('names a store outage on the overview, although its lists first reported a lag', async () => {
      const page = await openConsoleAs('analyst', setup, '/overview')
      let response = { json: { items: [], nextCursor: null, indexLag: 1 } }
      await page.route(/\/v1\/(broadcasts|operations)\?/, (route) => route.fulfill(response))
      await page.getByText('The index is catching up').waitFor()

      response = { status: 503, json: { type: '/problems/store-unavailable', status: 503, title: 'Store unavailable', detail: '' } }

      const notice = page.locator('.notice', { hasText: 'The event store is unavailable' })
      await notice.waitFor()
      await expect.poll(() => page.getByText(/the index/i).count()).toBe(0)
      await page.unrouteAll()
      await notice.waitFor({ state: 'detached' })
    })

    it('marks only the rooms and rows that a gap can affect', async () => {
      const destroy = {
        CallbackCommand: 'Live.CallbackAfterDestroyRoom',
        RoomId: 'ended',
        Operator_Account: 'ben',
        EventTime: hoursAgo(60),
      }
      await sendCallbacks(setup.world, buildCreateCallback('ended', 'ben', hoursAgo(61)), destroy)
      const page = await openConsoleAs('analyst', setup, '/broadcasts')
      const totals = page.getByRole('table', { name: 'By owner' })
      await totals.getByRole('row', { name: /anna.*overlaps a gap/ }).waitFor()
      expect(await totals.getByRole('row', { name: 'ben' }).innerHTML()).not.toContain('gap')
      expect(await page.getByRole('row').filter({ hasText: 'Overlaps a gap' }).textContent()).toContain('hall')

      for (const path of ['/rooms/ended', `/rooms/hall?at=${toTimestamp(hoursAgo(70))}`]) {
        await page.goto(setup.world.url + path)
        await page.getByRole('region', { name: 'Owner trail' }).getByRole('table').waitFor()
        expect(await page.locator('.gap-line').count()).toBe(0)
      }
      // The room ID may have been used again during the gap.
      await page.goto(`${setup.world.url}/rooms/ended?at=${toTimestamp(hoursAgo(10))}`)
      await page.getByRole('region', { name: 'Owner trail' }).locator('.gap-line').waitFor()
    })

    it("links an auditor to the gaps of a lookup's period, including a restart that contains the requested time", async () => {
      await sendCallbacks(setup.world, buildCreateCallback('recent', 'carla', hoursAgo(2)))
      const restart = (await setup.world.api('get', '/v1/coverage')).body.items.findLast(({ briefRestart }) => briefRestart)
      const page = await openConsoleAs('auditor', setup, `/audit?room=recent&at=${restart.from}`)
      const rows = page.getByRole('table', { name: 'Coverage gaps' }).getByRole('row', { name: 'Service' })

      await page.getByRole('link', { name: 'View gaps' }).click()
      expect(await rows.textContent()).toContain('not running')

      await page.getByRole('link', { name: 'Include other periods' }).click()
      await rows.getByText('rejecting callbacks').waitFor()
      expect(await rows.count()).toBe(1)
    })

    it('says once, without a warning, that a period starts before coverage began', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/owner-changes?period=quarter&date=2020-02-01')
      await page.getByText('coverage begins on').waitFor()
      expect(await page.locator('.notice').count()).toBe(0)

      const overview = await openConsoleAs('analyst', setup, '/overview')
      await overview.locator('.gap-line').waitFor()
      expect(await overview.getByText('coverage begins on').count()).toBe(0)
    })

    it('lets only an administrator resolve gaps, and then mentions them beside the trail instead of marking it', async () => {
      const analystPage = await openConsoleAs('analyst', setup, '/coverage')
      await analystPage.getByText('The proxy was down').waitFor()
      expect(await analystPage.getByRole('button', { name: 'Resolve' }).count()).toBe(0)

      const page = await openConsole(setup.browser, setup.world, '/coverage')
      await page.getByRole('button', { name: 'Resolve all 2' }).click()
      await page.getByRole('dialog').getByLabel('Reason').fill('The log was imported')
      await expectAccessible(page)
      await page.getByRole('dialog').getByRole('button', { name: 'Resolve' }).click()
      await expect.poll(() => page.getByRole('row', { name: /Resolved.*The log was imported/ }).count()).toBe(2)

      const roomPage = await openConsoleAs('analyst', setup, '/rooms/hall')
      await roomPage.getByText('An administrator has resolved 2 gaps').waitFor()
      expect(await roomPage.locator('.gap-line, .coverage-gap, .notice').count()).toBe(0)
    })

    it('leads an auditor to the resolved gaps, and names the resolution in the access log', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/owner-changes')
      const tabs = page.locator('.tabs').getByRole('link')
      await tabs.first().waitFor()
      expect(await tabs.allTextContents()).toContain('Coverage')
      await page.getByText('An administrator has resolved 2 gaps').waitFor()

      await tabs.getByText('Coverage').click()
      await expect.poll(() => page.getByRole('row', { name: /Resolved.*The log was imported/ }).count()).toBe(2)
      await expectAccessible(page)

      await tabs.getByText('Access log').click()
      await page.getByRole('button', { name: 'Show', exact: true }).click()
      await page.getByRole('row', { name: /Resolved coverage gaps.*The log was imported/ }).waitFor()
      expect(await page.getByText('Resolved coverage gaps').count()).toBe(1)
    })

    it.each([
      ['auditor', '/audit/access-log', 1],
      ['investigator', '/accounts/anna', 3],
    ])("begins each of the %s's CSV files on %s with a byte order mark", async (role, path, linkCount) => {
      const page = await openConsoleAs(role, setup, path)
      if (role === 'auditor') {
        await page.getByRole('button', { name: 'Show', exact: true }).click()
      }
      const links = page.locator('a[href*="format=csv"]')
      await expect.poll(() => links.count()).toBeGreaterThanOrEqual(linkCount)

      for (const link of await links.all()) {
        const { text } = await setup.world.api('get', await link.getAttribute('href')).expect(200)
        expect(text[0]).toBe('\uFEFF')
      }
    })

    it('waits for totals that the service withholds during a rebuild', async () => {
      const page = await openConsoleAs('analyst', setup, '/keys')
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
