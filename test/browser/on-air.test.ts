import { readFile } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import {
  buildCreateCallback,
  buildDestroyCallback,
  buildMemberCallback,
  buildSeatsCallback,
  sendCallbacks,
} from '../support/steps/on-air-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

const today = Date.now() - (Date.now() % 86_400_000)
const midnight = today - 3 * 86_400_000
const atMinute = (minutes: number): number => midnight + minutes * 60_000
const [day, nextDay] = [0, 24 * 60].map((minutes) => new Date(atMinute(minutes)).toISOString().slice(0, 10))

const readRows = async (table: Locator): Promise<string[][]> => {
  await table.waitFor()
  return table.locator('tbody tr').evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent)))
}

withRequiredPrograms(['chromium'], 'time on air in the console', () => {
  describe('the console, when showing time on air', () => {
    const setup = setUpBrowserAndService({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
    let page: Page
    const open = (path: string) => page.goto(setup.world.url + path)
    const getLanes = () => page.getByRole('list', { name: 'Accounts on air over time' }).getByRole('listitem')

    beforeAll(async () => {
      await sendCallbacks(
        setup.world,
        // The first broadcast runs past midnight. The co-host loses his connection, and the host leaves 30 minutes before the room closes.
        buildCreateCallback('show', 'anna', atMinute(-20)),
        buildSeatsCallback('show', { 0: 'anna' }, atMinute(-20)),
        buildSeatsCallback('show', { 1: 'ben' }, atMinute(10)),
        buildMemberCallback('show', 'HeartbeatInterrupt', ['ben'], atMinute(30)),
        buildSeatsCallback('show', { 0: null }, atMinute(40)),
        { ...buildDestroyCallback('show', atMinute(70)), EventType: 'DestroyBySystem' },
        buildCreateCallback('show', 'anna', atMinute(100)),
        buildSeatsCallback('show', { 0: 'anna' }, atMinute(100)),
        buildDestroyCallback('show', atMinute(110)),
        buildCreateCallback('no-seats', 'carl', atMinute(200)),
        buildDestroyCallback('no-seats', atMinute(245)),
      )
      page = await openConsoleAs('analyst', setup)
    })

    it('shows a timeline of who was on air in the selected broadcast, and marks an uncertain end time', async () => {
      await open('/rooms/show')
      await expect.poll(() => getLanes().allTextContents()).toEqual(['anna10 min'])

      await page.getByLabel('Broadcast', { exact: true }).selectOption('1')
      await expect.poll(() => getLanes().allTextContents()).toEqual(['anna1 h 0 min', 'ben18 min'])
      expect(await getLanes().evaluateAll((lanes) => lanes.map((lane) => lane.querySelectorAll('.unsure').length))).toEqual([0, 1])
      await page.getByRole('region', { name: 'On air' }).getByText('Show as table').click()
      const [, ben] = await readRows(page.getByRole('table', { name: 'On air' }))
      expect(ben!.slice(2)).toEqual([expect.stringMatching(/^between .*00:28:10 UTC and .*00:30:00 UTC$/), 'Going offline', '1'])
      await expectAccessible(page)
    })

    it.each([
      [20, 'annaben'],
      [29, 'annapossibly ben'],
      [50, 'nobody'],
    ])('lists the accounts that were on air %i minutes after midnight', async (minutes, accounts) => {
      await open(`/rooms/show?at=${new Date(atMinute(minutes)).toISOString()}`)
      await expect.poll(() => page.getByText('On air on').textContent()).toMatch(new RegExp(`UTC:${accounts}$`))
    })

    it("shows time on air next to each room's open time, and flags broadcasts with idle time", async () => {
      await open(`/broadcasts?period=day&date=${day}`)
      const broadcasts = await readRows(page.getByRole('table', { name: 'Broadcasts' }))
      expect(broadcasts.map((row) => row.slice(3, 5))).toEqual([
        ['45 min', 'unknown'],
        ['10 min', '10 min'],
        ['1 h 10 minof\u00A01 h 30 minincludes idle time', '1 h 0 minwhole broadcast'],
      ])
      const owners = await readRows(page.getByRole('table', { name: 'By owner' }))
      expect(owners.map((row) => row.slice(0, 3))).toEqual([
        ['anna', '1 h 20 min', '50 min'],
        ['carl', '45 min', 'unknown'],
        ['ben', '0 s', '18 min'],
        ['Total', '2 h 5 min', ''],
      ])
      await page.getByText('Time on airat least 50 min').waitFor()
      await page.getByText('a viewer who returns is counted again').waitFor()
      await expectAccessible(page)
    })

    it('downloads the same pay statement as the API', async () => {
      await open(`/broadcasts?period=day&date=${day}`)
      await page.getByLabel('Minimum length').fill('30')
      await page.getByText('Time on airat least 40 min').waitFor()
      const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Pay statement' }).click()])

      const query = `by=owner-day&from=${day}&to=${nextDay}&zone=UTC&minSeconds=1800&format=csv&wholeSeconds=true`
      const { text } = await setup.world.api('get', `/v1/broadcasts/summary?${query}`).expect(200)
      expect(text.trim().split('\r\n')).toHaveLength(1 + 3)
      expect(await readFile(await download.path(), 'utf8')).toBe(`\uFEFF${text}`)
    })

    it("shows a co-host's time on air on their account page", async () => {
      await open('/accounts/ben')
      await page.getByRole('region', { name: 'Summary' }).getByText('Time on air18 min').waitFor()
      await page.getByRole('region', { name: 'Summary' }).getByText('includes co-hosting').waitFor()
    })

    it('hides time on air for accounts and rooms that have no on-air data', async () => {
      await open('/accounts/carl')
      await page.getByText('Open time45 min').waitFor()
      await page.getByRole('table', { name: 'Broadcasts in this period' }).waitFor()
      expect(await page.getByText('Time on air').count()).toBe(0)
      await page.getByRole('tab', { name: 'By room' }).click()
      await page.getByRole('table', { name: 'Last 30 days' }).waitFor()
      expect(await page.getByText('Time on air').count()).toBe(0)

      await Promise.all([page.waitForResponse(/\/on-air/), open('/rooms/no-seats')])
      await page.getByRole('table', { name: 'History' }).waitFor()
      expect(await page.getByRole('region', { name: 'On air' }).count()).toBe(0)
    })

    it('shows the on-air timeline in Chinese', async () => {
      await page.evaluate(`localStorage.preferences = '{"language":"zh","zone":"utc"}'`)
      await open('/rooms/show?life=1')
      await page.getByRole('region', { name: '在麦记录' }).getByText('18 分').waitFor()
    })
  })
})
