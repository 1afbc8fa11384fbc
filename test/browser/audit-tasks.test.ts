import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { activitySettings, importActivity } from '../support/activity/activity.js'
import { createAuditSteps } from '../support/steps/audit-steps.js'
import { readCodeBlock } from '../support/programs/documented-programs.js'
import { buildKeyEntry } from '../support/service/keys-file.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { eventually } from '../support/service/world.js'
import { expectAccessible, getSubmitButton, openConsole, setUpBrowserAndService } from './console.js'
import { download, downloadCsv } from './download.js'

const staff = 'staff@example.org'
const today = new Date()
const getQuarterStart = (offset: number): Date =>
  new Date(Date.UTC(today.getUTCFullYear(), (Math.floor(today.getUTCMonth() / 3) + offset) * 3))
const lastQuarter = `from=${getQuarterStart(-1).toISOString()}&to=${getQuarterStart(0).toISOString()}`

withRequiredPrograms(['chromium', 'python3'], 'the tasks of an audit', () => {
  describe('a compliance officer with the keys of the audit tutorial, on a realistic ledger', () => {
    const setup = setUpBrowserAndService({ ...activitySettings, RECONCILE_RATE: '0' })
    const secrets = { compliance: randomUUID(), privacy: randomUUID() }
    let earlierCheckpoint: string
    let changes
    const get = (path: string) =>
      eventually(
        async () => (await setup.world.api('get', path).expect(200)).body,
        ({ indexLag }) => indexLag === undefined,
      )
    const open = (path: string, key: keyof typeof secrets = 'compliance') =>
      openConsole(setup.browser, { url: setup.world.url, secret: secrets[key] }, path)
    const openTab = async (name: string): Promise<Page> => {
      const page = await open('/audit')
      await page.getByRole('link', { name, exact: true }).click()
      return page
    }

    beforeAll(async () => {
      const { world } = setup
      const commands = await readCodeBlock('docs/tutorial/audit-a-room.md', 'keys add')
      const keys = [...commands.matchAll(/add (\w+) --scopes (\S+)/g)].map(([, id, scopes]) =>
        buildKeyEntry(secrets[id], scopes!.split(','), id),
      )
      const keysFile = join(world.directory, 'keys.json')
      await world.restart({}, () => writeFileSync(keysFile, JSON.stringify([...JSON.parse(readFileSync(keysFile, 'utf8')), ...keys])))

      const steps = createRoomSteps(world)
      await steps.create('stage').set('On-Behalf-Of', staff).set('Prefer', 'wait=10').expect(200)
      earlierCheckpoint = (await createAuditSteps(world).signCheckpoint()).note
      await steps.changeOwner('stage', 'ben').send({ reason: 'T-4711' }).set('On-Behalf-Of', staff).set('Prefer', 'wait=10').expect(200)
      await steps.destroy('absent').set('On-Behalf-Of', staff).expect(404)
      await steps.setFaults({ drop: 1 })
      await steps.actAtVendor('transferOwner', 'stage', { account: 'ben', newOwner: 'mallory' })
      await steps.reconcile('stage').expect(200)
      await importActivity(world, { hosts: 30, days: 12, includeGifts: false, until: getQuarterStart(0).getTime() })
      changes = (await get(`/v1/owner-changes?${lastQuarter}&order=asc&limit=500`)).items
    })

    it('finds who owned a room, under the title of that broadcast', async () => {
      const { roomId, at, to } = changes[0]
      const { roomName } = (await get(`/v1/rooms/${roomId}?at=${at}`)).info
      expect(roomName).not.toBe((await get(`/v1/rooms/${roomId}`)).info.roomName)
      const page = await open('/audit')
      await page.getByLabel('Room', { exact: true }).fill(roomId)
      await page.getByLabel('Date and time').fill(at)
      await page.getByRole('button', { name: 'Find' }).click()
      expect(await page.getByRole('heading', { name: 'The owner of room' }).textContent()).toContain(`was ${to},`)
      await page.getByText(`Room name at that time: ${roomName}`).waitFor()
      await page.getByText('only as trustworthy as that import').waitFor()
    })

    it('lists and downloads every owner change of the last quarter, and filters by who made it', async () => {
      const page = await openTab('Owner changes')
      await page.getByText(`${changes.length + 2} owner changes`).waitFor()
      await page.getByRole('row', { name: /Last known owner.*mallory.*Not reported/ }).waitFor()
      await expectAccessible(page)
      await page.getByLabel('Period').selectOption('Last quarter')
      await page.getByText(`${changes.length} owner changes`).waitFor()
      expect((await downloadCsv(page)).map(({ at }) => at)).toEqual(changes.map(({ at }) => at).toReversed())
      await page.getByLabel('Period').selectOption('All time')
      await page.getByLabel('Changed by').fill(staff)
      await page.getByText('1 owner change', { exact: true }).waitFor()
      expect(await downloadCsv(page)).toMatchObject([{ to: 'ben', onBehalfOf: staff, reason: 'T-4711' }])
    })

    it('lists everything that one staff member did', async () => {
      const page = await openTab('People')
      await page.getByLabel('Person').fill('staff')
      await page.getByRole('button', { name: staff }).click()
      await page.getByRole('row', { name: /Owner change requested.*New owner: .*T-4711.*all.*confirmed/i }).waitFor()
      await expectAccessible(page)
      expect((await downloadCsv(page)).map(({ status }) => status)).toEqual(['rejected', 'confirmed', 'confirmed'])
    })

    it('downloads evidence that an outside auditor verifies from disk', async () => {
      const page = await openTab('Evidence')
      const button = page.getByRole('button', { name: 'Download evidence' })
      await page.getByLabel('Period').selectOption('Last quarter')
      await page.getByLabel('Earlier checkpoint (optional)').fill('12')
      await button.click()
      await page.getByText('must be the full text of a checkpoint').waitFor()
      await expectAccessible(page)
      await page.getByLabel('Earlier checkpoint (optional)').fill(earlierCheckpoint)
      const directory = join(setup.world.directory, 'evidence')
      execFileSync('python3', ['-m', 'zipfile', '-e', await download(button), directory])
      const fingerprint = await page.getByText(/^([\da-f]{8} ?){8}$/).textContent()

      await page.goto(pathToFileURL(join(directory, 'verify.html')).href)
      await page.getByLabel('Export to verify').setInputFiles(readdirSync(directory).map((name) => join(directory, name)))
      const result = (await page
        .getByRole('alert')
        .filter({ hasText: /verified/i })
        .textContent())!
      expect(result).toMatch(/^Verified.*consistent with the older checkpoint/)
      expect(result).toContain(`${fingerprint}Compare the fingerprint`)
      expect(await page.locator('tbody tr').count()).toBe(changes.length)
      expect(readdirSync(directory)).not.toContain('verify.mjs')
      await expectAccessible(page)
    })

    it.each(['checkpoint.txt', 'key-rotations.json'])('learns that the %s of an evidence file was altered', async (name) => {
      const page = await openTab('Evidence')
      const directory = join(setup.world.directory, `altered-${name}`)
      execFileSync('python3', ['-m', 'zipfile', '-e', await download(page.getByRole('button', { name: 'Download evidence' })), directory])
      const text = readFileSync(join(directory, name), 'utf8')
      // This is a character of the root hash, or of the key.
      const index = text.search(/(?<=[+\n][\w+/]{20})[\w+/]{12}/)
      writeFileSync(join(directory, name), text.slice(0, index) + (text[index] === 'A' ? 'B' : 'A') + text.slice(index + 1))

      await page.goto(pathToFileURL(join(directory, 'verify.html')).href)
      await page.getByLabel('Export to verify').setInputFiles(readdirSync(directory).map((file) => join(directory, file)))

      expect(await page.getByRole('article').textContent()).toMatch(new RegExp(`^Not verified.*${name} was altered`, 'is'))
    })

    it("verifies a room's evidence against the checkpoint from the Integrity page", async () => {
      const page = await openTab('Integrity')
      await page.getByText('Separate files').click()
      const checkpoint = readFileSync(await download(page.getByRole('button', { name: 'Download checkpoint' })), 'utf8')
      await page.goto(`${setup.world.url}/audit?room=stage&at=${new Date().toISOString()}`)
      await page.getByRole('link', { name: 'Prepare evidence' }).click()
      await page.getByText('gift totals').waitFor()
      await page.getByLabel('Earlier checkpoint (optional)').fill(checkpoint)
      const file = await download(page.getByRole('button', { name: 'Download evidence' }))
      await page.getByRole('link', { name: 'Look up and verify' }).click()
      await page.getByText('Options').click()
      await page.getByLabel('Earlier checkpoint').fill(checkpoint)
      await page.getByLabel('Export to verify').setInputFiles(file)
      expect(await page.getByRole('alert').textContent()).toMatch(/^Verified.*consistent with the older checkpoint/)
    })

    it('prints the period and the ledger instead of the filter fields', async () => {
      const page = await openTab('Owner changes')
      await page.getByLabel('Period').selectOption('Last quarter')
      await page.emulateMedia({ media: 'print' })
      await page.getByText(/^From .+ until .+/).waitFor()
      await page.getByText(/^Times are in/).waitFor()
      await page.getByText(/^Ledger room-ledger.+ The latest checkpoint covers/).waitFor()
      expect(await page.getByLabel('Period').isVisible()).toBe(false)
    })

    it('limits the anomalies and the access log to a period', async () => {
      const page = await openTab('Anomalies')
      await page.getByRole('table').waitFor()
      await page.getByLabel('Period').selectOption('Last quarter')
      await page.getByText('No anomalies match these filters.').waitFor()
      await page.getByRole('link', { name: 'Access log' }).click()
      await page.getByRole('button', { name: 'Show' }).click()
      await page.getByRole('table').waitFor()
      await page.getByLabel('Period').selectOption('Last quarter')
      await page.getByText('No requests match these filters.').waitFor()
      await expectAccessible(page)
    })

    it("preserves a case's records against an erasure", async () => {
      const { roomId, to: account } = changes[0]
      const page = await openTab('Legal holds')
      await page.getByRole('button', { name: 'Place hold' }).click()
      await page.getByRole('dialog').getByLabel('Room', { exact: true }).fill(roomId)
      await page.getByLabel(/^Reason/).fill('Case 17')
      await getSubmitButton(page).click()
      await page.getByRole('row', { name: /Case 17.*Active/ }).waitFor()
      const accountPage = await open(`/accounts/${account}`, 'privacy')
      await accountPage.getByRole('button', { name: 'Erase this account' }).click()
      await accountPage.getByText('A legal hold prevents this erasure').waitFor()
      expect(await getSubmitButton(accountPage).count()).toBe(0)
    })

    it('erases a person after the hold is released, and gets a receipt', async () => {
      const account = changes[0].to
      const holds = await openTab('Legal holds')
      await holds.getByRole('button', { name: 'Release' }).click()
      await holds.getByLabel(/^Reason/).fill('Settled')
      await getSubmitButton(holds).click()
      await holds.getByRole('row', { name: /Settled/ }).waitFor()

      const page = await open(`/accounts/${account}`, 'privacy')
      await page.getByRole('button', { name: 'Erase this account' }).click()
      await page.getByLabel(/^Reason/).fill('Request 42')
      await page.getByLabel(`Type ${account} to confirm`).fill(account)
      await getSubmitButton(page).click()
      await page.getByText('Account erased').waitFor()
      const receipt = readFileSync(await download(page.getByRole('button', { name: 'Download receipt' })), 'utf8')
      expect(receipt).toContain((await get('/v1/erasures')).items[0].erasureId)
      await (await openTab('Erasures')).getByText('Request 42').waitFor()
      await (await open(`/audit/owner-changes?account=${account}`)).getByText('No owner changes match').waitFor()
    })

    it('sees an unreported owner change before a hundred newer, minor anomalies', async () => {
      const body = { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', RoomInfo: { RoomId: 'slow', RoomName: 'Slow' } }
      await Promise.all(
        Array.from({ length: 110 }, (_, n) => setup.world.callback({ ...body, EventTime: today.getTime() - 600_000 + n }).expect(200)),
      )
      const page = await openTab('Anomalies')
      expect(await page.getByRole('table', { name: 'Anomalies' }).getByRole('row').nth(1).textContent()).toContain(
        'from ben to mallory without a callback',
      )
    })
  })
})
