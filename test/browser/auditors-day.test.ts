import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, describe, expect, it } from 'vitest'
import { needing } from '../support/needing.js'
import { eventually } from '../support/eventually.js'
import { stepsIn } from '../support/steps.js'
import { expectAccessible, openConsole, setUpBrowserAndService } from './console.js'

interface Interval {
  readonly since: string | null
  readonly sinceWithin?: { readonly after: string | null; readonly by: string }
  readonly until: string | null
  readonly untilWithin?: { readonly by: string }
}

needing(['chromium'], "an auditor's day in a browser", () => {
  describe("an auditor's day", () => {
    const given = setUpBrowserAndService({ AUDIT_CHECKPOINT_INTERVAL_MS: '200' })
    const roomId = 'audited'
    beforeAll(async () => {
      const { create, act, faults, reconcile } = stepsIn(given.world)
      await create(roomId).set('Prefer', 'wait=10').expect(200)
      // anna gives the room to ben, who gives it to carla: only the second callback arrives.
      await faults({ drop: 1 })
      await act('transferOwner', roomId, { newOwner: 'ben' })
      await faults()
      await act('transferOwner', roomId, { account: 'ben', newOwner: 'carla' })
      await reconcile(roomId).expect(200)
    })

    const ask = async (at: string) => {
      const page = await openConsole(given.browser, given.world, '/audit')
      const form = page.locator('form').filter({ has: page.getByRole('button', { name: 'Find' }) })
      await form.getByLabel('Room').fill(roomId)
      await form.getByLabel('Date and time').fill(at)
      await form.getByRole('button', { name: 'Find' }).click()
      return page
    }

    it('given a moment when the owner is known, when it is asked about, then the answer is a sentence with its evidence', async () => {
      const page = await ask(new Date().toISOString())
      await page.getByText(/The owner of room audited at .+ was carla, who has owned it since .+ and still does\./).waitFor()
      await page.getByRole('row', { name: 'carla' }).first().waitFor()
      await page.getByRole('link', { name: 'First', exact: true }).waitFor()

      // The address can be shared.
      await page.reload()
      await page.getByText(/The owner of room audited at .+ was carla/).waitFor()
      expect(await page.getByLabel('Room', { exact: true }).inputValue()).toBe(roomId)

      // What proves it without the service.
      const record = page.getByRole('region', { name: 'The record' })
      const files = { 'Public key': 'key.txt', Checkpoint: 'checkpoint.txt', 'Offline verifier': 'verify.html' }
      for (const [name, file] of Object.entries(files)) {
        const [saved] = await Promise.all([page.waitForEvent('download'), record.getByText(name, { exact: true }).click()])
        expect(saved.suggestedFilename()).toBe(file)
      }
    })

    it('given a moment when nobody knows, then nobody is named as if it were certain, and the trail shows the stretch', async () => {
      const { items } = (await given.world.api('get', `/v1/rooms/${roomId}/owners`)).body
      const { after, by } = items.find(({ link }: { link: string }) => link === 'inferred').sinceWithin
      const between = new Date((Date.parse(after) + Date.parse(by)) / 2).toISOString()
      const page = await ask(between)
      await page.getByText('is not known: anna or ben, or somebody in between whom nobody reported.').first().waitFor()
      await page.getByRole('link', { name: 'Everything about this room' }).click()
      await page
        .getByRole('list', { name: 'Owners over time' })
        .getByText('Not known: anna, ben or somebody else')
        .waitFor({ state: 'attached' })
    })

    it('given a missing change of owner, when anomalies are filtered by kind and by review, then list and counts follow', async () => {
      const page = await openConsole(given.browser, given.world, '/audit')
      await page.getByLabel('Kind').selectOption('Owner missing')
      await page.getByText(/^Owner missing: 1$/).waitFor()
      expect(new URL(page.url()).search).toBe('?kind=owner-gap')
      await page.getByLabel('Looked at by').selectOption('Somebody')
      await page.getByText('No anomaly matches these filters.').waitFor()
      await page.getByLabel('Looked at by').selectOption('Nobody yet')
      await page.getByRole('table', { name: 'Anomalies' }).getByRole('link', { name: roomId }).waitFor()
    })

    it('given several anomalies, when they get one note, then each has it, the inbox is empty, and the menu counts none', async () => {
      const page = await openConsole(given.browser, given.world, '/rooms')
      await page.getByTitle(/^\d+ anomal(y|ies) without a note$/).waitFor()
      await page.getByRole('link', { name: 'Audit', exact: true }).click()
      await page.getByRole('link', { name: /without a note$/ }).click()
      await page.getByRole('checkbox', { name: /^All \d+$/ }).check()
      const chosen = await page.getByRole('table', { name: 'Anomalies' }).getByRole('checkbox', { checked: true }).count()
      expect(chosen).toBeGreaterThan(1)
      await page.getByLabel('What you found').fill('The network was down.')
      await expectAccessible(page)
      await page.getByRole('button', { name: `Keep the note for ${chosen}` }).click()
      await page.getByText('Nothing in the record waits for an explanation.').waitFor()
      await page.getByTitle(/without a note$/).waitFor({ state: 'detached' })
      await page.getByLabel('Looked at by').selectOption('Somebody')
      await eventually(
        () => page.getByText('The network was down.').count(),
        (count) => count === chosen,
      )
    })

    it('given 20 questions about lost, late and found changes, then console, report and API answer with the same sentence', async () => {
      const { world } = given
      const { create, act, faults, reconcile, destroy, owners } = stepsIn(world)
      await create('found').set('Prefer', 'wait=10').expect(200)
      await faults({ drop: 1 })
      await act('transferOwner', 'found', { newOwner: 'mia' })
      await act('transferOwner', 'found', { account: 'mia', newOwner: 'noah' })
      await reconcile('found').expect(200)
      await faults()
      await create('late').set('Prefer', 'wait=10').expect(200)
      await faults({ delayMs: 300 })
      await act('transferOwner', 'late', { newOwner: 'mia' })
      await faults()
      await act('transferOwner', 'late', { account: 'mia', newOwner: 'noah' })
      await destroy('late').set('Prefer', 'wait=10').expect(200)
      await eventually(
        () => owners('late'),
        ({ items }) => items.length === 3 && items[2].until !== null,
      )
      const momentsOf = async (room: string): Promise<string[]> => {
        const { items } = await owners(room)
        const known = items.flatMap(({ since, sinceWithin, until, untilWithin }: Interval) =>
          [since, sinceWithin?.after, sinceWithin?.by, until, untilWithin?.by].filter(Boolean),
        )
        const times = known.map((time: string) => Date.parse(time))
        return [...new Set<number>([Math.min(...times) - 5000, ...times, ...times.map((time: number) => time - 1)])].map((time) =>
          new Date(time).toISOString(),
        )
      }
      const rooms = [roomId, 'found', 'late', 'nowhere']
      const asked = (await Promise.all(rooms.slice(0, 3).map(async (room) => (await momentsOf(room)).map((at) => ({ room, at }))))).flat()
      const questions = [...asked.slice(0, 19), { room: 'nowhere', at: new Date().toISOString() }]
      expect(questions).toHaveLength(20)
      const page = await openConsole(given.browser, world, '/audit')
      const errors: string[] = []
      page.on('console', (message) => void (message.type() === 'error' && errors.push(message.text())))
      const form = page.locator('form').filter({ has: page.getByRole('button', { name: 'Find' }) })
      for (const { room, at } of questions) {
        await form.getByLabel('Room').fill(room)
        await form.getByLabel('Date and time').fill(at)
        const [answer] = await Promise.all([
          page.waitForResponse((response) => response.url().includes('/v1/audit/owner')),
          form.getByRole('button', { name: 'Find' }).click(),
        ])
        const zone = new URL(answer.url()).searchParams.get('zone')!
        const { sentence } = (await world.api('get', '/v1/audit/owner').query({ roomId: room, at, zone })).body
        await page.getByRole('status').getByText(sentence, { exact: true }).waitFor()
        const report = await world.api('get', '/v1/audit/report').query({ roomId: room, at, zone })
        // Before a room's first event there is nothing to print.
        expect(report.status === 404 || report.text.includes(sentence)).toBe(true)
      }
      expect(errors).toEqual([])
    })

    it('given the hour that comes twice when clocks are set back, then the page asks which one is meant', async () => {
      const page = await openConsole(given.browser, given.world, '/audit')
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

    it('given an answer, when another room is typed, then it goes: it was about the room before', async () => {
      const page = await ask(new Date().toISOString())
      const answer = page.getByRole('status').filter({ hasText: 'carla' })
      await answer.waitFor()
      await page
        .locator('form')
        .filter({ has: page.getByRole('button', { name: 'Find' }) })
        .getByLabel('Room')
        .fill('another')
      await answer.waitFor({ state: 'detached' })
    })

    /** The text of an answer with a credential. */
    const textOf = async (path: string): Promise<string> =>
      (await fetch(`${given.world.url}${path}`, { headers: { Authorization: `Bearer ${given.world.secret}` } })).text()
    const writeExports = async () => {
      const text = await textOf(`/v1/audit/export?roomId=${roomId}`)
      const genuine = join(given.world.folder, 'genuine.ndjson')
      const forged = join(given.world.folder, 'forged.ndjson')
      await writeFile(genuine, text)
      await writeFile(forged, text.replace('"to":"carla"', '"to":"mallory"'))
      return { genuine, forged }
    }

    it('given an export and a forged copy, when they are chosen, then the one is verified and the other named as altered', async () => {
      const { genuine, forged } = await writeExports()
      const page = await openConsole(given.browser, given.world, '/audit')
      await page.getByLabel('Export to verify').setInputFiles(genuine)
      await page.getByText(/^Verified/).waitFor()
      await page.getByLabel('Export to verify').setInputFiles(forged)
      await page.getByText(/^Not verified/).waitFor()
      await page.getByText('was altered: its content is not what its leaf commits to').waitFor()
    })

    it('given the page that was saved, when it is opened from the disk, then it verifies by itself, and asks for nothing else', async () => {
      const { genuine, forged } = await writeExports()
      const file = join(given.world.folder, 'verify.html')
      await writeFile(file, await (await fetch(`${given.world.url}/verify.html`)).text())
      for (const address of [pathToFileURL(file).href, `${given.world.url}/verify.html`]) {
        const page = await given.browser.open()
        const requests: string[] = []
        page.on('request', (request) => requests.push(request.url()))
        await page.goto(address)
        await page.getByLabel('Export to verify').setInputFiles(genuine)
        await page.getByLabel('Public key').fill(await textOf('/v1/audit/public-key?format=vkey'))
        await page.getByText(/^Verified/).waitFor()
        await page.getByLabel('Export to verify').setInputFiles(forged)
        await page.getByText(/^Not verified/).waitFor()
        await page.getByText('was altered: its content is not what its leaf commits to').waitFor()
        await expectAccessible(page)
        expect(requests.filter((url) => !url.endsWith('/favicon.ico'))).toEqual([address])
        await page.close()
      }
    })

    it('given a second visit, then the record is shown to continue the checkpoint of the first', async () => {
      const page = await openConsole(given.browser, given.world, '/audit')
      await page.getByText(/events?, signed on/).waitFor()
      await page.reload()
      await page.getByText('consistent with your checkpoint of').waitFor()
    })

    it('given somebody who has looked, when the access log is shown, then they stand in it', async () => {
      const page = await openConsole(given.browser, given.world, '/audit')
      const log = page.getByRole('region', { name: 'Access log' })
      await log.getByRole('button', { name: 'Show' }).click()
      await log.getByRole('row').getByText('/v1/audit/owner').first().waitFor()
      // What the page reads by itself is no question of theirs.
      expect(await log.getByText('/v1/audit/checkpoints').count()).toBe(0)
      const { items } = (await given.world.api('get', '/v1/audit/access-log?automatic=true&limit=500')).body
      expect(items.map(({ call }: { call: string }) => call)).toContain('GET /v1/audit/checkpoints')
    })
  })
})
