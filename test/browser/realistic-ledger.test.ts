import type { Locator, Page } from 'playwright-core'
import { afterEach, beforeAll, describe, expect, it } from 'vitest'
import { activitySettings, importActivity } from '../support/activity/activity.js'
import { eventually } from '../support/runner/eventually.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const numericAccount = '144115216600000001'
const getBox = async (locator: Locator) => (await locator.boundingBox())!

withRequiredPrograms(['chromium'], 'the console with a realistic ledger', () => {
  describe('the console, with a realistic ledger', () => {
    const setup = setUpBrowserAndService({ ...activitySettings, RECONCILE_RATE: '0' })
    let page: Page
    const open = (path: string) => page.goto(setup.world.url + path)
    const region = (name: string) => page.getByRole('region', { name, exact: true })
    const get = (path: string) =>
      eventually(
        async () => (await setup.world.api('get', path).expect(200)).body,
        ({ indexLag }) => indexLag === undefined,
      )
    /** Adds fields to the service's own responses, as it does during a rebuild or after retention. */
    const markResponses = (url: RegExp, marks: object) =>
      page.route(url, async (route) => route.fulfill({ json: { ...(await (await route.fetch()).json()), ...marks } }))

    beforeAll(async () => {
      const { world, browser } = setup
      await importActivity(world, { hosts: 30, days: 12, includeGifts: false })
      const now = Date.now()
      await sendCallbacks(
        world,
        ...Array.from({ length: 105 }, (_, index) => buildCreateCallback(`open-${index}`, 'agency', now - 3_600_000)),
        buildCreateCallback('through-a-bot', numericAccount, now - 600_000),
        buildSeatsCallback('through-a-bot', { 0: `live_obs_${numericAccount}` }, now - 590_000),
        buildDestroyCallback('through-a-bot', now - 1_000),
      )
      await createRoomSteps(world).create('stage').set('On-Behalf-Of', 'staff@example.org').set('Prefer', 'wait=10').expect(200)
      page = await openConsole(browser, world, '/keys')
      await page.setViewportSize({ width: 1440, height: 900 })
    })
    afterEach(() => page.unrouteAll({ behavior: 'ignoreErrors' }))

    it('shows the exact number of live rooms, their peak, the top hosts, and owner changes in time order', async () => {
      const { total } = await get('/v1/rooms?status=active&count=true')
      const { items: hosts } = await get('/v1/broadcasts/summary?sort=-giftCoins&limit=6')
      const { items: changes } = await get('/v1/owner-changes?limit=5')
      await open('/overview')
      await page.getByRole('link', { name: `Live now ${total} ` }).waitFor()
      await region('Open rooms')
        .getByText(/^Peak: 1\d\d rooms/)
        .waitFor()
      await expect
        .poll(() => region('Top hosts').getByRole('listitem').getByRole('link').allTextContents())
        .toEqual(hosts.map(({ key }) => key))
      const readTimes = () =>
        region('Recent owner changes')
          .locator('time')
          .evaluateAll((times) => times.map((time) => time.title))
      await expect.poll(readTimes).toEqual(changes.map(({ at }) => at))
    })

    it('pages and sorts the totals, so that the list of broadcasts starts within two screens', async () => {
      const owners = (await get('/v1/broadcasts/summary?sort=-giftCoins')).items.map(({ key }) => key)
      const readOwners = () => region('By owner').getByRole('table').getByRole('link').allTextContents()
      await open('/broadcasts')
      await region('By owner').getByRole('button', { name: 'Next page' }).click()
      await region('By owner').getByRole('button', { name: 'Gift coins' }).click()
      await expect.poll(readOwners).toEqual(owners.slice(0, 10))
      await region('By owner').getByRole('button', { name: 'Next page' }).click()
      await expect.poll(readOwners).toEqual(owners.slice(10, 20))
      await page.getByText('Includes broadcasts that are still open').waitFor()
      expect(await region('Broadcasts').evaluate((section: HTMLElement) => section.offsetTop)).toBeLessThan(1_800)
    })

    it('pages past the first response of the API', async () => {
      await open('/broadcasts?owner=agency')
      for (const range of ['21–40', '41–60', '61–80', '81–100', '101–105']) {
        await region('Broadcasts').getByRole('button', { name: 'Next page' }).click()
        await page.getByText(`${range} of 105`).waitFor()
      }
      expect(await region('Broadcasts').getByRole('button', { name: 'Next page' }).isDisabled()).toBe(true)
    })

    it('shows an 18-digit account in full on one line, copies it, and warns that it was never seated', async () => {
      await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
      await open('/broadcasts?roomId=through-a-bot')
      const cell = region('Broadcasts').getByRole('cell', { name: numericAccount })
      expect((await getBox(cell.getByRole('link'))).height).toBeLessThan(24)
      expect(await cell.getByRole('link').evaluate((link) => link.scrollWidth - link.clientWidth)).toBe(0)
      await cell.getByRole('button', { name: 'Copy ID' }).click()
      await expect.poll(() => page.evaluate('navigator.clipboard.readText()')).toBe(numericAccount)
      await region('Broadcasts').getByText('owner not seated').waitFor()
    })

    it("dates a room's broadcasts, marks handovers and imports, and offers its evidence", async () => {
      const { roomId, life } = (await get('/v1/owner-changes')).items.find((change) => change.life > 1)
      await open(`/rooms/${encodeURIComponent(roomId)}`)
      await region('Owner trail').getByText('Imported').first().waitFor()
      const picker = page.getByLabel('Broadcast', { exact: true })
      expect(await picker.locator(`[value="${life}"]`).textContent()).toMatch(/^Broadcast \d+ · \d+ \w+ \d{4}, \d\d:\d\d · \d+ handover/)
      const getHref = async (name: string) => (await page.getByRole('link', { name }).getAttribute('href'))!
      expect(await getHref('Prepare evidence')).toContain('/audit/evidence?roomId=')
      await picker.selectOption('All broadcasts')
      const { items } = await get(`/v1/rooms/${encodeURIComponent(roomId)}/owners`)
      await expect.poll(() => region('Owner trail').getByRole('table').getAttribute('aria-rowcount')).toBe(String(items.length + 1))
    })

    it("finds a staff member's commands through the search box and the filters", async () => {
      const command = page.getByRole('row', { name: /Create room.*stage.*staff@example.org/ })
      for (const filter of ['onBehalfOf', 'requestedBy']) {
        await open(`/operations?${filter}=staff@example.org`)
        await command.waitFor()
      }
      await page.getByLabel('Find anything').fill('staff@example.org')
      await page.keyboard.press('Enter')
      await page.getByRole('heading', { name: 'staff@example.org', level: 1 }).waitFor()
      expect(await command.textContent()).toContain('confirmed')
    })

    it('withholds totals while the index is behind, and shows them once it has caught up', async () => {
      await markResponses(/\/v1\/broadcasts/, { indexLag: 500 })
      await open('/broadcasts')
      await page.getByRole('alert').getByText('results are incomplete').waitFor()
      await expect.poll(() => page.getByText('Waiting for the index').count()).toBe(3)
      expect(await page.getByRole('table').count()).toBe(0)
      await page.unrouteAll({ behavior: 'wait' })
      await page.getByRole('alert').waitFor({ state: 'detached' })
      await page.getByRole('table', { name: 'By owner' }).waitFor()
    })

    it('says in words that a period reaches into expired time', async () => {
      await markResponses(/\/v1\/broadcasts/, { expiredBefore: '2026-03-01T00:00:00.000Z' })
      await open('/broadcasts')
      expect(await page.getByText('have expired').textContent()).toContain('before 1 Mar 2026')
    })

    it("treats a gateway's sign-in page as an error instead of a successful command", async () => {
      await open('/rooms/stage')
      await page.route('**/v1/rooms/stage/owner', (route) => route.fulfill({ contentType: 'text/html', body: '<h1>Sign in</h1>' }))
      await page.getByRole('button', { name: 'Change owner' }).click()
      await page.getByLabel('New owner').fill('ben')
      await page.getByLabel('Reason').fill('A test')
      await page.keyboard.press('Enter')
      expect(await page.getByRole('dialog').getByRole('alert').textContent()).toContain('did not come from Room Ledger')
    })

    it('reports callbacks that wait in the inbox', async () => {
      await markResponses(/\/v1\/callbacks$/, { inbox: { waiting: 1_200, oldestReceivedAt: new Date().toISOString() } })
      await open('/callbacks')
      expect(await page.getByRole('alert').textContent()).toContain('1,200 callbacks are waiting in the inbox')
    })

    it('reports one lost callback without declaring an outage', async () => {
      const { setFaults, actAtVendor, reconcile } = createRoomSteps(setup.world)
      await setFaults({ drop: 1 })
      await actAtVendor('transferOwner', 'stage', { newOwner: 'carla' })
      await reconcile('stage').expect(200)
      await open('/overview')
      await page.getByRole('link', { name: /^Callbacks Arriving .* 1 callback missing/ }).waitFor()
      await expect.poll(() => page.locator('.health-indicator').textContent()).toBe('Healthy')
    })

    it("shows a room's owner before its commands and time controls on a phone", async () => {
      await page.setViewportSize({ width: 390, height: 844 })
      await open('/rooms/stage')
      const owner = await getBox(page.getByText('The owner is'))
      for (const name of ['Change owner', 'Show']) {
        expect((await getBox(page.getByRole('button', { name, exact: true }))).y).toBeGreaterThan(owner.y)
      }
    })
  })
})
