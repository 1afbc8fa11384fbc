import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { eventually } from '../support/runner/eventually.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

interface Interval {
  readonly since: string | null
  readonly sinceWithin?: { readonly after: string | null; readonly by: string }
  readonly until: string | null
  readonly untilWithin?: { readonly by: string }
}

withRequiredPrograms(['chromium'], 'the Audit page', () => {
  describe('the Audit page', () => {
    const setup = setUpBrowserAndService({ AUDIT_CHECKPOINT_INTERVAL_MS: '200' })
    const roomId = 'audited'
    beforeAll(async () => {
      const { create, actAtVendor, setFaults, reconcile } = createRoomSteps(setup.world)
      await create(roomId).set('Prefer', 'wait=10').expect(200)
      // anna transfers the room to ben, who transfers it to carla. Only the second callback arrives.
      await setFaults({ drop: 1 })
      await actAtVendor('transferOwner', roomId, { newOwner: 'ben' })
      await setFaults()
      await actAtVendor('transferOwner', roomId, { account: 'ben', newOwner: 'carla' })
      await reconcile(roomId).expect(200)
    })

    const lookUpOwner = async (at: string, room = roomId) => {
      const page = await openConsoleAs('investigator', setup, '/audit')
      const form = page.locator('form').filter({ has: page.getByRole('button', { name: 'Find' }) })
      await form.getByLabel('Room').fill(room)
      await form.getByLabel('Date and time').fill(at)
      await form.getByRole('button', { name: 'Find' }).click()
      return page
    }

    it('shows who owned a room at a given time, along with the supporting events', async () => {
      const page = await lookUpOwner(new Date().toISOString())
      await page.getByText(/The owner of room audited at .+ was carla, who has owned it since .+ and still does\./).waitFor()
      await page.getByRole('row', { name: 'carla' }).first().waitFor()
      await page.getByText('Room name at that time: First').waitFor()

      // The result survives a reload, so the URL can be shared.
      await page.reload()
      await page.getByText(/The owner of room audited at .+ was carla/).waitFor()
      expect(await page.getByLabel('Room', { exact: true }).inputValue()).toBe(roomId)
    })

    it('accepts a room name and a relative time, and shows the answer once, with formatted times', async () => {
      await eventually(async () => (await setup.world.api('get', '/v1/search?q=First')).body.rooms.length === 1)
      const page = await lookUpOwner('just now', 'first')
      const result = page.getByRole('status')
      await result.getByRole('heading', { name: 'carla' }).waitFor()
      expect((await result.innerText()).match(/carla/g)).toHaveLength(1)
      expect(await result.locator('.ago').first().getAttribute('data-ago')).toMatch(/^\d+ \w+ \d{4}, [\d:]{8} UTC$/)
    })

    it('explains that an owner was not yet known if the events were recorded later', async () => {
      const RoomInfo = { RoomId: 'backdated', Owner_Account: 'maya' }
      await setup.world
        .callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: Date.now() - 3_600_000, RoomInfo })
        .expect(200)
      const page = await lookUpOwner('30 min ago', 'backdated')
      await page.getByText('This owner was not yet known at that time. The evidence was recorded later.').waitFor()
    })

    it('warns that the ledger showed a different owner at the time if the change was recorded later', async () => {
      const RoomInfo = { RoomId: 'corrected', Owner_Account: 'maya' }
      await setup.world.callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: Date.now() - 2_000, RoomInfo }).expect(200)
      const at = Date.now()
      await eventually(async () => Date.now() > at)
      const change = { RoomId: 'corrected', Operator_Account: 'maya', OriginalOwner_Account: 'maya', CurrentOwner_Account: 'ben' }
      await setup.world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: at - 1_000, ...change }).expect(200)
      const page = await lookUpOwner(new Date(at).toISOString(), 'corrected')
      await page.getByRole('heading', { name: /room corrected .* was ben/ }).waitFor()
      await page.getByText('At that time, the ledger showed maya as the owner.').waitFor()
    })

    it('offers the files for verifying an export offline', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/integrity')
      const integrity = page.getByRole('region', { name: 'Verify without this service' })
      await integrity.getByText('Separate files').click()
      const files = { 'Download key': 'key.txt', 'Download checkpoint': 'checkpoint.txt', 'Download verifier': 'verify.html' }
      for (const [name, file] of Object.entries(files)) {
        const [download] = await Promise.all([
          page.waitForEvent('download'),
          integrity.locator('a, button').getByText(name, { exact: true }).click(),
        ])
        expect(download.suggestedFilename()).toBe(file)
      }
    })

    it('lists the possible owners and marks the timeline when the owner is unknown', async () => {
      const { items } = (await setup.world.api('get', `/v1/rooms/${roomId}/owners`)).body
      const { after, by } = items.find(({ link }: { link: string }) => link === 'inferred').sinceWithin
      const midpoint = new Date((Date.parse(after) + Date.parse(by)) / 2).toISOString()
      const page = await lookUpOwner(midpoint)
      await page.getByText('is unknown: it was anna or ben, or somebody in between whom nobody reported.').first().waitFor()
      await page.getByRole('link', { name: 'View room details' }).click()
      await page
        .getByRole('list', { name: 'Owners over time' })
        .getByTitle('Unknown: anna, ben, or someone else')
        .waitFor({ state: 'attached' })
    })

    it('filters the anomalies and their counts by kind and by review status', async () => {
      const page = await openConsoleAs('investigator', setup, '/audit/anomalies')
      await page.getByLabel('Type').selectOption('Gap in the owner trail')
      await page.getByText(/^Gap in the owner trail: 1$/).waitFor()
      expect(new URL(page.url()).search).toBe('?kind=owner-gap')
      await page.getByRole('table', { name: 'Anomalies' }).getByText('no later than').first().waitFor()
      await page.getByLabel('Review status').selectOption('Reviewed')
      await page.getByText('No anomalies match these filters.').waitFor()
      await page.getByLabel('Review status').selectOption('Not reviewed')
      await page.getByRole('table', { name: 'Anomalies' }).getByRole('link', { name: roomId }).waitFor()
    })

    it('shows an ownership gap in the owner trail and the history, with the actor marked as not reported', async () => {
      const [{ roomId }] = (await setup.world.api('get', '/v1/audit/anomalies?kind=owner-gap')).body.items
      const page = await openConsoleAs('analyst', setup, `/rooms/${roomId}`)
      const gapRow = page.getByRole('table', { name: 'Owner trail' }).getByRole('row').filter({ hasText: 'Owner gap' })
      expect(await gapRow.textContent()).toMatch(/^ben.*Not reportedOwner gapInferred/)
      await page.getByRole('table', { name: 'History' }).getByText('ben owned the room in between').waitFor()
    })

    it.each(['?kind=owner-gap', '#anomalies'])('opens the anomalies for the URL /audit%s', async (suffix) => {
      const page = await openConsoleAs('auditor', setup, '/keys')
      await page.goto(`${setup.world.url}/audit${suffix}`)
      await page.getByText('The owner changed from anna to ben, but no callback reported the change.').waitFor()
      expect(page.url()).toBe(`${setup.world.url}/audit/anomalies${suffix.replace('#anomalies', '')}`)
    })

    it('summarizes each anomaly, and hides routine ownership transfers by default', async () => {
      const { create, actAtVendor } = createRoomSteps(setup.world)
      await create('handed').set('Prefer', 'wait=10').expect(200)
      await actAtVendor('transferOwner', 'handed', { account: 'anna', newOwner: 'ben' })
      const change = { RoomId: 'handed', Operator_Account: 'mallory', OriginalOwner_Account: 'ben', CurrentOwner_Account: 'eve' }
      await setup.world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: Date.now() + 1, ...change }).expect(200)
      await eventually(async () => (await setup.world.api('get', '/v1/audit/anomalies?roomId=handed')).body.items?.length === 3)
      const page = await openConsoleAs('auditor', setup, '/audit/anomalies?roomId=handed')
      await page.getByText('mallory made eve the owner. This was their first action in this room.').waitFor()
      await page.getByText('mallory made eve the owner, without being the owner and without a command.').waitFor()
      const handover = page.getByText('anna handed their own room over to ben.')
      expect(await handover.count()).toBe(0)
      await page.getByLabel('Show routine handovers').click()
      await handover.waitFor()
      const destroy = { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'handed', Operator_Account: 'eve' }
      await setup.world.callback({ ...destroy, EventTime: Date.now() }).expect(200)
      await page.reload()
      await page.getByText('eve destroyed the room. This was their first action in this room.').waitFor()
    })

    it('adds one review note to several anomalies, and then clears the inbox and the menu badge', async () => {
      const page = await openConsoleAs('investigator', setup, '/rooms')
      await page.getByTitle(/^\d+ anomal(y|ies) to review$/).waitFor()
      await page.getByRole('link', { name: /to review$/ }).click()
      await page.getByRole('checkbox', { name: /^Select all \d+$/ }).check()
      const selectedCount = await page.getByRole('table', { name: 'Anomalies' }).getByRole('checkbox', { checked: true }).count()
      expect(selectedCount).toBeGreaterThan(1)
      await page.getByLabel('Review note').fill('The network was down.')
      await expectAccessible(page)
      await page.getByRole('button', { name: `Mark ${selectedCount} as reviewed` }).click()
      await page.getByText('No anomalies need review.').waitFor()
      await page.getByTitle(/to review$/).waitFor({ state: 'detached' })
      await page.getByLabel('Review status').selectOption('Reviewed')
      await eventually(
        () => page.getByText('The network was down.').count(),
        (count) => count === selectedCount,
      )
    })

    it('shows the same owner as the API and the printable report in 20 lookups, even if callbacks were lost or late', async () => {
      const { world } = setup
      const { create, actAtVendor, setFaults, reconcile, destroy, getOwners } = createRoomSteps(world)
      await create('found').set('Prefer', 'wait=10').expect(200)
      await setFaults({ drop: 1 })
      await actAtVendor('transferOwner', 'found', { newOwner: 'mia' })
      await actAtVendor('transferOwner', 'found', { account: 'mia', newOwner: 'noah' })
      await reconcile('found').expect(200)
      await setFaults()
      await create('late').set('Prefer', 'wait=10').expect(200)
      await setFaults({ delayMs: 300 })
      await actAtVendor('transferOwner', 'late', { newOwner: 'mia' })
      await setFaults()
      // Changes within a millisecond of each other would share a lookup.
      await setTimeout(5)
      await actAtVendor('transferOwner', 'late', { account: 'mia', newOwner: 'noah' })
      await setTimeout(5)
      await destroy('late').set('Prefer', 'wait=10').expect(200)
      await eventually(
        () => getOwners('late'),
        ({ items }) => items.length === 3 && items[2].until !== null,
      )
      const getBoundaryTimes = async (room: string): Promise<string[]> => {
        const { items } = await getOwners(room)
        const boundaries = items.flatMap(({ since, sinceWithin, until, untilWithin }: Interval) =>
          [since, sinceWithin?.after, sinceWithin?.by, until, untilWithin?.by].filter(Boolean),
        )
        const times = boundaries.map((time: string) => Date.parse(time))
        return [...new Set<number>([Math.min(...times) - 5000, ...times, ...times.map((time: number) => time - 1)])].map((time) =>
          new Date(time).toISOString(),
        )
      }
      const rooms = [roomId, 'found', 'late', 'nowhere']
      const allLookups = (
        await Promise.all(rooms.slice(0, 3).map(async (room) => (await getBoundaryTimes(room)).map((at) => ({ room, at }))))
      ).flat()
      const lookups = [...allLookups.slice(0, 19), { room: 'nowhere', at: new Date().toISOString() }]
      expect(lookups).toHaveLength(20)
      let reportCount = 0
      const page = await openConsoleAs('investigator', setup, '/audit')
      const errors: string[] = []
      page.on('console', (message) => void (message.type() === 'error' && errors.push(message.text())))
      const form = page.locator('form').filter({ has: page.getByRole('button', { name: 'Find' }) })
      for (const { room, at } of lookups) {
        await form.getByLabel('Room').fill(room)
        await form.getByLabel('Date and time').fill(at)
        const [response] = await Promise.all([
          page.waitForResponse((response) => response.url().includes('/v1/audit/owner')),
          form.getByRole('button', { name: 'Find' }).click(),
        ])
        const zone = new URL(response.url()).searchParams.get('zone')!
        const { sentence } = (await world.api('get', '/v1/audit/owner').query({ roomId: room, at, zone })).body
        await page.getByRole('status').getByText(sentence, { exact: true }).waitFor()
        const report = await world.api('get', '/v1/audit/report').query({ roomId: room, at, zone })
        // There is no report for a time before the room's first event.
        expect(report.status === 404 || report.text.includes(sentence)).toBe(true)
        reportCount += Number(report.ok)
      }
      expect(reportCount).toBeGreaterThan(0)
      expect(errors).toEqual([])
    })

    it('asks the user to disambiguate a time in the repeated hour at the end of daylight saving time', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit')
      const chromium = await page.context().newCDPSession(page)
      await chromium.send('Emulation.setTimezoneOverride', { timezoneId: 'Europe/Berlin' })
      await page.evaluate(() => localStorage.setItem('preferences', '{"language":"en","zone":"local"}'))
      await page.reload()
      await page.getByLabel('Room', { exact: true }).fill(roomId)
      await page.getByLabel('Date and time').fill('2025-10-26 02:30')
      await page.getByRole('button', { name: '2025-10-26 02:30+01:00' }).click()
      await page.getByRole('button', { name: 'Find' }).click()
      await page.waitForURL((url) => url.searchParams.get('at') === '2025-10-26T01:30:00.000Z')
    })

    it('hides the previous result when the user types a different room', async () => {
      const page = await lookUpOwner(new Date().toISOString())
      const result = page.getByRole('status').filter({ hasText: 'carla' })
      await result.waitFor()
      await page
        .locator('form')
        .filter({ has: page.getByRole('button', { name: 'Find' }) })
        .getByLabel('Room')
        .fill('another')
      await result.waitFor({ state: 'detached' })
    })

    /** Fetches a path with the API key and returns the response body. */
    const fetchText = async (path: string): Promise<string> =>
      (await fetch(`${setup.world.url}${path}`, { headers: { Authorization: `Bearer ${setup.world.secret}` } })).text()
    const writeExports = async () => {
      const text = await fetchText(`/v1/audit/export?roomId=${roomId}`)
      const genuine = join(setup.world.directory, 'genuine.ndjson')
      const forged = join(setup.world.directory, 'forged.ndjson')
      await writeFile(genuine, text)
      await writeFile(forged, text.replace('"to":"carla"', '"to":"mallory"'))
      return { genuine, forged }
    }

    it('verifies a genuine export and reports a forged copy as altered', async () => {
      const { genuine, forged } = await writeExports()
      const page = await openConsoleAs('auditor', setup, '/audit')
      await page.getByLabel('Export to verify').setInputFiles(genuine)
      await page.getByText(/^Verified/).waitFor()
      await page.getByLabel('Export to verify').setInputFiles(forged)
      await page.getByText(/^NOT VERIFIED/).waitFor()
      await page.getByText('was altered: its content does not match its hash').waitFor()
    })

    it('verifies exports in the offline verifier page without network requests, whether it is opened from disk or from the service', async () => {
      const { genuine, forged } = await writeExports()
      const file = join(setup.world.directory, 'verify.html')
      await writeFile(file, await (await fetch(`${setup.world.url}/verify.html`)).text())
      for (const url of [pathToFileURL(file).href, `${setup.world.url}/verify.html`]) {
        const page = await setup.browser.open()
        const requests: string[] = []
        page.on('request', (request) => requests.push(request.url()))
        await page.goto(url)
        await page.getByLabel('Export to verify').setInputFiles(genuine)
        await page.getByLabel('Public key').fill(await fetchText('/v1/audit/public-key?format=vkey'))
        await page.getByText(/^Verified/).waitFor()
        await page.getByLabel('Export to verify').setInputFiles(forged)
        await page.getByText(/^NOT VERIFIED/).waitFor()
        await page.getByText('was altered: its content does not match its hash').waitFor()
        await expectAccessible(page)
        expect(requests.filter((url) => !url.endsWith('/favicon.ico'))).toEqual([url])
        await page.close()
      }
    })

    it('reports on a second visit that the ledger is consistent with the saved checkpoint', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/integrity')
      await page.getByText(/events? and was signed on/).waitFor()
      await page.reload()
      await page.getByText('consistent with the checkpoint from').waitFor()
    })

    it('lists owner lookups in the access log and hides the requests that the page makes automatically', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/access-log')
      const log = page.getByRole('region', { name: 'Access log' })
      await log.getByRole('button', { name: 'Show' }).click()
      await log.getByRole('row').getByText('/v1/audit/owner').first().waitFor()
      await log.getByText('Looked up an owner').first().waitFor()
      // Requests that the page makes automatically are hidden by default.
      expect(await log.getByText('/v1/audit/checkpoints').count()).toBe(0)
      const { items } = (await setup.world.api('get', '/v1/audit/access-log?automatic=true&limit=500')).body
      expect(items.map(({ call }: { call: string }) => call)).toContain('GET /v1/audit/checkpoints')
    })
  })
})
