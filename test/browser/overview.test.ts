import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { eventually } from '../support/runner/eventually.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { createThrottleSteps } from '../support/steps/throttle-steps.js'
import { openConsole, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'the overview, feed, and event pages', () => {
  describe('the console', () => {
    const setup = setUpBrowserAndService()
    const region = (page: Page, name: string) => page.getByRole('region', { name })
    beforeAll(async () => {
      const { create, changeOwner, setFaults, actAtVendor, reconcile } = createRoomSteps(setup.world)
      await create('stage', { roomName: 'Main stage' }).set('Prefer', 'wait=10').expect(200)
      await changeOwner('stage', 'ben').set('Prefer', 'wait=10').expect(200)
      await setFaults({ drop: 1 })
      await actAtVendor('transferOwner', 'stage', { account: 'ben', newOwner: 'carla' })
      await reconcile('stage').expect(200)
      await setFaults({ failWith: 100002, commands: ['change_room_owner'] })
      await changeOwner('stage', 'dora').expect(422)
      await setFaults()
      await eventually(async () => (await setup.world.api('get', '/v1/operations?status=rejected')).body.items.length === 1)
    })

    it('starts on the overview, where every item links to its details', async () => {
      const page = await openConsole(setup.browser, setup.world)
      const links = [
        [region(page, 'Live now').getByRole('link', { name: 'Main stage' }), '/rooms/stage'],
        [region(page, 'Recent owner changes').getByRole('link', { name: 'changed the owner from anna to ben' }), '/events/'],
        [
          region(page, 'Open anomalies').getByRole('link', { name: 'from ben to carla without a callback' }),
          '/audit/anomalies?roomId=stage',
        ],
        [region(page, 'Failed operations').getByRole('link', { name: 'Change owner' }), '/operations?operationId='],
        [page.getByRole('link', { name: /^Callbacks Arriving Last received.*1 callback missing/ }), '/callbacks'],
      ] as const
      for (const [link, path] of links) {
        expect(await link.getAttribute('href')).toContain(path)
      }
      await createRoomSteps(setup.world).create('second').set('Prefer', 'wait=10').expect(200)
      await page.getByRole('link', { name: /^Live now 2 / }).waitFor()
      await page.getByRole('link', { name: /^Failed operations 1 / }).click()
      await page.getByRole('row', { name: /dora.*rejected/ }).waitFor()
    })

    it('loads the bundled font and links to the API documentation from the user menu', async () => {
      const page = await openConsole(setup.browser, setup.world)
      await page.getByRole('button', { name: 'Signed in as all', exact: true }).click()
      expect(await page.getByRole('link', { name: 'API documentation' }).getAttribute('href')).toBe('/docs')
      const loadedFonts = `document.fonts.ready.then((fonts) => [...fonts].filter(({ status }) => status === 'loaded').map(({ family }) => family))`
      expect(await page.evaluate(loadedFonts)).toEqual(['Inter Variable'])
    })

    it('opens the feed with recent events, and buffers new events while the feed is paused', async () => {
      const page = await openConsoleAs('developer', setup, '/feed?types=OwnerChanged')
      await page.getByText('A check with the vendor found that carla had become the owner.').waitFor()
      await page.getByRole('button', { name: 'Pause' }).click()
      await createRoomSteps(setup.world).actAtVendor('transferOwner', 'stage', { account: 'carla', newOwner: 'emil' })
      await page.getByText('Paused, 1 event waiting').waitFor()
      const rows = page.getByRole('table', { name: 'Recent events' }).locator('tbody tr')
      expect(await rows.count()).toBe(2)
      await page.getByRole('button', { name: 'Resume' }).click()
      await rows.first().getByText('carla handed the room over to emil.').waitFor()
      expect(await rows.count()).toBe(3)
    })

    it('follows a menu link while the overview is still loading', async () => {
      const page = await openConsole(setup.browser, setup.world, '/keys')
      const overviewRequested = Promise.withResolvers()
      // Leave the request for the overview's code pending, so that the page never finishes loading.
      await page.route('**/overview-*.js', () => overviewRequested.resolve())
      await page.goto(setup.world.url, { waitUntil: 'commit' })
      await overviewRequested.promise

      await page.getByRole('link', { name: 'Rooms', exact: true }).click()

      expect(await page.evaluate('location.pathname')).toBe('/rooms')
      await page.getByRole('button', { name: 'Create room' }).waitFor()
    })

    it('names the requester of a command in the feed, and emphasizes the names', async () => {
      const page = await openConsoleAs('developer', setup, '/feed?types=OwnerChanged')
      const summary = page.getByText('all changed the owner from anna to ben.')
      await summary.waitFor()
      expect(await summary.locator('strong').allTextContents()).toEqual(['all', 'anna', 'ben'])
    })

    it('shows an event with a summary, links to its room and operation, and its JSON on request', async () => {
      const [event] = (await setup.world.api('get', '/v1/events?types=OwnerChanged')).body.events
      const page = await openConsoleAs('investigator', setup, `/events/${event.id}`)
      await page.getByRole('heading', { name: 'Owner changed', level: 1 }).waitFor()
      const { requestedBy } = (await setup.world.api('get', `/v1/operations/${event.operationid}`)).body
      await page.getByText(`${requestedBy.id} changed the owner from anna to ben.`).waitFor()
      await page.getByText(`Requested by${requestedBy.id} (API key)`).waitFor()
      await page.getByText('Vendor accountadministrator').waitFor()
      expect(await page.getByRole('link', { name: 'stage' }).getAttribute('href')).toMatch(/^\/rooms\/stage\?occurredAt=.*&eventId=/)
      const json = page.getByText('"revision"')
      expect(await json.isVisible()).toBe(false)
      await page.getByText('Show JSON').click()
      await json.waitFor()
      await page.getByRole('link', { name: event.operationid }).click()
      await region(page, 'Selected operation').getByText('confirmed').waitFor()
    })

    it('stops counting a throttled attempt once its retry has succeeded', async () => {
      const { sendRejected, update } = createThrottleSteps(setup.world)
      const retry = await sendRejected(() => update('stage', { roomName: 'Encore' }))
      const page = await openConsoleAs('support', setup)
      await page.getByRole('link', { name: /^Failed operations 2 / }).waitFor()

      await retry().expect(200)

      await page.getByRole('link', { name: /^Failed operations 1 / }).click()
      await page.getByRole('row', { name: /dora.*rejected/ }).waitFor()
      expect(await page.getByRole('row', { name: 'Encore' }).count()).toBe(0)
    })

    // This test comes last, because the clock stays changed for the whole browser.
    it("keeps the chart's period at midnight, and shows the new day", async () => {
      const page = await openConsoleAs('analyst', setup)
      await page.getByLabel('Period').selectOption('Today')
      const nextMidnight = new Date().setUTCHours(24, 0, 0, 0)
      const nextDayRequest = page.waitForRequest(
        (request) => request.url().includes('/series') && Date.parse(new URL(request.url()).searchParams.get('to')) > nextMidnight,
      )

      await page.clock.setSystemTime(nextMidnight + 1_000)

      expect(Date.parse(new URL((await nextDayRequest).url()).searchParams.get('from'))).toBe(nextMidnight)
      expect(await page.getByLabel('Period').inputValue()).toBe('day')
    })
  })
})
