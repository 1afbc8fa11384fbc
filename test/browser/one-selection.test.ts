import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { host, playTakedowns } from '../support/steps/takedown-steps.js'
import { expectAccessible, openConsole, openConsoleAs, setUpBrowserAndService } from './console.js'
import { getButton } from './dialog-table.js'
import { download, downloadCsv } from './download.js'
import { readCsv } from './page-files.js'

const midnight = Date.now() - (Date.now() % 86_400_000) - 3 * 86_400_000
const atMinute = (minutes: number): number => midnight + minutes * 60_000
const day = `period=day&date=${new Date(midnight).toISOString().slice(0, 10)}`

const downloadEvidence = async (page: Page) => {
  const request = page.waitForRequest(/\/v1\/audit\/evidence/)
  await download(getButton(page, 'Download evidence'))
  return Object.fromEntries(new URL((await request).url()).searchParams)
}

withRequiredPrograms(['chromium'], 'one selection', () => {
  describe('a page, its figures, and its files', () => {
    const setup = setUpBrowserAndService({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
    beforeAll(async () => {
      await playTakedowns(setup.world)
      await sendCallbacks(
        setup.world,
        // The longest broadcast has the shortest part within the day, and a guest who stays on after the host.
        buildCreateCallback('night', 'nora', atMinute(-300)),
        buildSeatsCallback('night', { 0: 'nora', 1: 'guest' }, atMinute(-300)),
        buildSeatsCallback('night', { 0: null }, atMinute(10)),
        buildDestroyCallback('night', atMinute(30)),
        buildCreateCallback('night', 'nora', atMinute(100)),
        buildSeatsCallback('night', { 0: 'nora' }, atMinute(100)),
        buildDestroyCallback('night', atMinute(145)),
      )
    })

    it("prepares one host's evidence from that host's owner changes, and names a filter that it cannot follow", async () => {
      const page = await openConsoleAs('auditor', setup, `/audit/owner-changes?account=${host}&period=7d`)
      await page.getByLabel('Initiator').selectOption('A command')
      await page.waitForURL(/initiator=command/)
      expect(await downloadCsv(page)).toMatchObject([{ roomId: 'seized', initiator: 'command' }])

      await page.getByRole('link', { name: 'Prepare evidence' }).click()

      await page.getByText('Evidence cannot follow the filter “Initiator: A command”').waitFor()
      await page.getByText('including its changes between other accounts').waitFor()
      expect(await downloadEvidence(page)).toMatchObject({ account: host, content: 'owner-changes', from: expect.any(String) })
      await expectAccessible(page)
    })

    it('includes the takedowns of a typed owner, and warns if that owner matches nothing', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/evidence')
      await page.getByLabel('Owner', { exact: true }).fill('Prize_king')

      expect(await downloadEvidence(page)).toMatchObject({ account: 'Prize_king', content: 'all' })

      await page.getByRole('alert').getByText('Prize_king matches no broadcast').waitFor()
    })

    it('counts the cases of takedowns apart, and keeps the host and the period in the owner changes', async () => {
      const page = await openConsoleAs('auditor', setup, `/audit/takedowns?owner=${host}&period=7d`)
      await page.getByText('By a command: 3. By another account: 1. By the owner after a takeover: 0.').waitFor()

      await page.getByRole('link', { name: 'Owner changes', exact: true }).click()

      expect(await page.getByLabel('Previous or new owner').inputValue()).toBe(host)
      expect(await page.getByLabel('Period').inputValue()).toBe('7d')
    })

    it("has one time on air for a host, and sorts that host's list by the open time that it shows", async () => {
      const page = await openConsoleAs('analyst', setup, `/broadcasts?${day}&owner=nora&sort=-seconds`)
      await page.getByText('Time on air55 min').waitFor()
      const readColumn = (index: number) =>
        page.getByRole('table', { name: 'Broadcasts' }).locator(`td:nth-child(${index})`).allTextContents()
      await expect.poll(() => readColumn(5)).toEqual(['45 min', '10 min'])
      expect(await readColumn(4)).toEqual(['45 min', expect.stringMatching(/^30 min/)])
      for (const name of ['Export daily totals', 'Export owner totals', 'Pay statement']) {
        const rows = await readCsv(page.getByRole('link', { name }))
        expect(rows).toMatchObject([{ onAirSeconds: String(55 * 60) }])
      }
    })

    it("lists a host's time in other people's rooms, so that the list and its file add up to the host's time on air", async () => {
      await sendCallbacks(
        setup.world,
        buildCreateCallback('own-show', 'guest', atMinute(200)),
        buildSeatsCallback('own-show', { 0: 'guest' }, atMinute(200)),
        buildDestroyCallback('own-show', atMinute(220)),
      )
      const page = await openConsoleAs('analyst', setup, `/broadcasts?${day}&owner=guest`)

      await page.getByText('Time on air50 min').waitFor()
      const table = page.getByRole('table', { name: 'Broadcasts' })
      await expect.poll(() => table.locator('td:nth-child(5)').allTextContents()).toEqual(['20 min', '30 min'])
      expect(await table.getByRole('row', { name: /guest was a co-host/ }).textContent()).toContain('night')
      expect(await readCsv(page.getByRole('link', { name: 'Export broadcasts' }))).toMatchObject([
        { roomId: 'own-show', ownerSeconds: '1200', ownerOnAirSeconds: '1200', isCoHosted: 'false' },
        { roomId: 'night', ownerSeconds: '0', ownerOnAirSeconds: '1800', isCoHosted: 'true' },
      ])
    })

    it("shows a selected broadcast's totals, and prepares its evidence and its report", async () => {
      const page = await openConsoleAs('investigator', setup, '/rooms/night?life=1')
      const totals = page.getByRole('region', { name: 'Totals of broadcast 1' })
      await totals.getByText('Open time5 h 30 min').waitFor()
      expect(await totals.getByRole('link', { name: 'Printable report' }).getAttribute('href')).toContain('roomId=night&life=1')
      await expectAccessible(page)

      await page.getByRole('link', { name: 'Prepare evidence' }).click()

      expect(await downloadEvidence(page)).toMatchObject({ roomId: 'night', life: '1' })
    })

    it('leads from the overview through an outside action to its review', async () => {
      const steps = createRoomSteps(setup.world)
      await steps.create('hijacked').set('Prefer', 'wait=10').expect(200)
      // The sandbox lets only an owner transfer a room, so the test replaces that callback.
      await steps.setFaults({ drop: 1 })
      await steps.actAtVendor('transferOwner', 'hijacked', { newOwner: 'mallory' })
      await steps.setFaults()
      await setup.world
        .callback({
          CallbackCommand: 'Live.CallbackAfterChangeOwner',
          RoomId: 'hijacked',
          Operator_Account: 'mallory',
          OriginalOwner_Account: 'anna',
          CurrentOwner_Account: 'mallory',
          EventTime: Date.now(),
        })
        .expect(200)
      const page = await openConsole(setup.browser, setup.world, '/overview')
      await page.getByText('2 outside actions need a review').waitFor()
      await page.getByRole('link', { name: 'See what happened' }).click()
      await page.getByRole('table').getByRole('link', { name: 'hijacked', exact: true }).click()
      await getButton(page, 'Transfer back to anna').click()
      await page.getByLabel('Reason').fill('Hijacked')
      await page.getByRole('dialog').locator('[type=submit]').click()
      await page.getByText('The owner is anna.').waitFor()
      await page.goBack()
      await page.getByRole('checkbox', { name: /^hijacked/ }).check()
      await page.getByLabel('Review note').fill('Given back')
      await getButton(page, 'Mark as reviewed').click()

      await expect.poll(() => page.locator('#main').textContent()).toContain('Your review of 1 anomaly was saved')
    })

    it('keeps a review after a late callback has explained its anomaly', async () => {
      const listAnomalies = async () => (await setup.world.api('get', '/v1/audit/anomalies?roomId=late&kind=owner-gap')).body.items
      const reportTransfer = (from: string, to: string, EventTime: number) =>
        sendCallbacks(setup.world, {
          CallbackCommand: 'Live.CallbackAfterChangeOwner',
          RoomId: 'late',
          Operator_Account: from,
          OriginalOwner_Account: from,
          CurrentOwner_Account: to,
          EventTime,
        })
      await sendCallbacks(setup.world, buildCreateCallback('late', 'anna', atMinute(0)))
      await reportTransfer('ben', 'carla', atMinute(2))
      await expect.poll(listAnomalies).toHaveLength(1)
      const eventIds = (await listAnomalies())[0].eventIds.slice(-1)
      await setup.world.api('post', '/v1/audit/anomalies/reviews').send({ note: 'Asked the host', eventIds, kinds: ['owner-gap'] })
      await reportTransfer('anna', 'ben', atMinute(1))
      await expect.poll(listAnomalies).toEqual([])
      const page = await openConsoleAs('auditor', setup, '/audit/anomalies?reviewed=true&roomId=late')

      await page.getByText('Every review of late').click()

      await expect.poll(() => page.getByRole('table', { name: 'Reviews' }).textContent()).toContain('Asked the host')
    })

    it('reports the takedowns of broadcasts that began before the period, with their owner', async () => {
      const takeDown = (roomId: string) => ({ ...buildDestroyCallback(roomId, atMinute(5)), Operator_Account: 'other-program' })
      await sendCallbacks(setup.world, buildCreateCallback('overnight', 'olga', atMinute(-60)), takeDown('overnight'))
      const page = await openConsoleAs('auditor', setup, `/audit/takedowns?${day}&owner=olga`)
      await page.getByRole('status').getByText('1 takedown', { exact: true }).waitFor()
      await page.getByRole('link', { name: 'Evidence for this owner' }).click()
      const evidence = await download(getButton(page, 'Download evidence'))

      await page.getByRole('link', { name: 'Look up and verify' }).click()
      await page.getByLabel('Export to verify').setInputFiles(evidence)

      const report = page.getByRole('article')
      expect(await report.textContent()).toMatch(/^Verified.*Takedowns: 1/s)
      const cells = await report
        .getByRole('row', { name: /overnight/ })
        .getByRole('cell')
        .allTextContents()
      expect(cells.slice(1)).toEqual(['overnight', 'olga', 'other-program', expect.stringContaining('signed statement')])
    })

    it("shows each month's own coverage beside its takedowns, and marks an imported one", async () => {
      const [june, december] = [Date.parse('2025-06-10T10:00:00Z'), Date.parse('2025-12-10T10:00:00Z')]
      const destroy = { ...buildDestroyCallback('imported', june + 60_000), Operator_Account: 'other-program' }
      const lines = [buildCreateCallback('imported', 'ida', june), destroy].map((body) => JSON.stringify({ body }))
      await setup.world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
      const [from, to] = [december, december + 60_000].map((time) => new Date(time).toISOString())
      await setup.world.api('post', '/v1/coverage').send({ from, to, reason: 'Incident' }).expect(201)

      const page = await openConsoleAs('auditor', setup, '/audit/takedowns?period=month&date=2025-06-01')

      await page.getByRole('row', { name: /ida.*Imported/ }).waitFor()
      await page.getByText('The ledger’s coverage begins on').waitFor()
      expect(await page.locator('.gap-line').count()).toBe(0)
      expect(await downloadCsv(page)).toMatchObject([{ roomId: 'imported', endingImported: 'true' }])
      await page.goto(`${setup.world.url}/audit/takedowns?period=month&date=2025-12-01`)
      await page.locator('.gap-line').waitFor()
    })
  })
})
