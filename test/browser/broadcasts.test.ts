import { readFile } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { createDemoCallbacks } from '../../apps/cli/src/serve/demo-broadcasts.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { eventually } from '../support/runner/eventually.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

const hourMs = 3_600_000

/** Returns the text of every cell in a table's body. */
const readRows = (table: Locator): Promise<string[][]> =>
  table.locator('tbody tr:not(.gap)').evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent)))
/** Returns the exact durations in a table of totals, in seconds. An unknown duration is left out. */
const readSeconds = async (table: Locator): Promise<number[]> => {
  const durations = await table.locator('tbody time').evaluateAll((times) => times.map((time) => time.getAttribute('datetime')!))
  return durations.map((duration) => Number(duration.slice('PT'.length, -1)))
}
const parseNumber = (text: string): number => Number(text.replace('–', '0').replaceAll(',', ''))

withRequiredPrograms(['chromium'], 'broadcasts and room lists in the console', () => {
  describe('the console, when listing broadcasts and rooms', () => {
    const setup = setUpBrowserAndService()
    let page: Page
    beforeAll(async () => {
      const { world } = setup
      const now = Date.now()
      await world.api('post', '/v1/callbacks/import').send({ lines: createDemoCallbacks(now) })
      // The first broadcast's destroy callback is lost. Its last event is an update one hour after the start.
      const buildCreateBody = (daysAgo: number) => ({
        CallbackCommand: 'Live.CallbackAfterCreateRoom',
        EventTime: now - daysAgo * 24 * hourMs,
        RoomInfo: { RoomId: 'lost', Owner_Account: 'emil' },
      })
      await world.callback(buildCreateBody(20)).expect(200)
      await world
        .callback({
          ...buildCreateBody(20),
          CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
          EventTime: now - 20 * 24 * hourMs + hourMs,
        })
        .expect(200)
      await world.callback(buildCreateBody(19)).expect(200)
      await world.callback({
        CallbackCommand: 'Live.CallbackAfterDestroyRoom',
        EventTime: now - 19 * 24 * hourMs + 600_500,
        RoomId: 'lost',
      })
      await eventually(
        async () => (await world.api('get', '/v1/broadcasts?owner=emil&status=ended')).body.items,
        (items) => items?.length === 2,
      )
      page = await openConsoleAs('developer', setup)
    })

    it('shows the same total in every table and never displays an unknown value as 0', async () => {
      await page.getByRole('link', { name: 'Broadcasts', exact: true }).click()
      const owners = page.getByRole('table', { name: 'By owner' })
      await owners.getByText('Total').waitFor()
      await page.getByText('Show as table').click()
      const tables = [owners, page.getByRole('table', { name: 'Open time per day' })]
      await page.setViewportSize({ width: 1440, height: 4000 })
      await tables[1]!.getByText('Total').waitFor()
      for (const table of tables) {
        const rows = await readRows(table)
        const [total, detailRows] = [rows.at(-1)!, rows.slice(0, -1)]
        const toKnownValue = (cell: string) => cell.replace('at least ', '').replace('unknown', '0')
        const sum = (column: number, parse: (text: string) => number) =>
          detailRows.reduce((subtotal, row) => subtotal + parse(toKnownValue(row[column]!)), 0)
        expect(total[1]).toBe('at least 21 h 42 min')
        const seconds = await readSeconds(table)
        expect([seconds.pop(), seconds.reduce((subtotal, part) => subtotal + part)]).toEqual([78_120.5, 78_120.5])
        expect(total[3]).toBe('at least 9,164')
        expect(sum(3, parseNumber)).toBe(9164)
      }
      expect((await readRows(owners)).find(([name]) => name === 'emil')).toEqual([
        'emil',
        'at least 1 h 10 min',
        '2',
        ...Array.from({ length: 4 }, () => 'unknown'),
      ])
      await expectAccessible(page)
    })

    it('keeps the owner filter in the URL and shows the same totals on the account page', async () => {
      await page.getByLabel('Owner', { exact: true }).fill('maya')
      await page.getByRole('tab', { name: 'By room' }).click()
      const roomTable = page.getByRole('table', { name: 'By room' })
      await eventually(
        () => readRows(roomTable),
        (rows) => rows.length === 3,
      )
      const params = new URL(page.url()).searchParams
      expect([params.get('owner'), params.get('by')]).toEqual(['maya', 'room'])
      const totals = await readRows(roomTable)
      expect(totals.map((row) => row.slice(0, 4))).toEqual([
        ['maya-live', '11 h 35 min', '6', '7,322'],
        ['open-stage', '40 min', '1', '–'],
        ['Total', '12 h 15 min', '7', '7,322'],
      ])
      const csvPath = await page
        .getByRole('region', { name: 'Broadcasts' })
        .getByRole('link', { name: 'Export broadcasts' })
        .getAttribute('href')
      expect((await setup.world.api('get', csvPath!)).text.trim().split('\r\n')).toHaveLength(1 + 7)
      await page.goto(`${setup.world.url}/accounts/maya`)
      await page.getByRole('tab', { name: 'By room' }).click()
      const accountTable = page.getByRole('table', { name: 'Last 30 days' })
      await accountTable.getByText('Total').waitFor()
      expect(await readRows(accountTable)).toEqual(totals)
      await page.keyboard.press('ArrowLeft')
      const getDateDaysAgo = (days: number) => new Date(Date.now() - days * 24 * hourMs).toISOString().slice(0, 10)
      await page.getByLabel('From', { exact: true }).fill(getDateDaysAgo(5))
      await page.getByLabel('To', { exact: true }).fill(getDateDaysAgo(2))
      const ownedRows = await eventually(
        () => readRows(page.getByRole('table', { name: 'Broadcasts in this period' })),
        (rows) => rows.length === 3,
      )
      await page.getByRole('region', { name: 'Summary' }).getByText('Rooms2').waitFor()
      expect(ownedRows.map(([room, , , time]) => [room, time])).toEqual([
        ['Maya live maya-live', '1 h 34 min'],
        ['Open stage open-stage', '40 minof\u00A01 h 30 min'],
        ['Maya live maya-live', '2 h 14 min'],
      ])
    })

    it('can show the last 7 days, a calendar month, or a calendar week, each with its own heading', async () => {
      await page.goto(`${setup.world.url}/broadcasts`)
      await page.getByLabel('Period').selectOption('Last 7 days')
      await page.getByRole('region', { name: 'Last 7 days' }).getByText('Show as table').click()
      expect(await readRows(page.getByRole('table', { name: 'Open time per day' }))).toHaveLength(7 + 1)
      await page.getByLabel('Period').selectOption('Calendar month')
      await page.getByLabel('Date', { exact: true }).fill('2025-02-12')
      await page.getByRole('region', { name: 'February 2025' }).getByText('1 Feb 2025 – 28 Feb 2025').waitFor()
      await page.getByLabel('Period').selectOption('Calendar week')
      await page.getByRole('heading', { name: 'Week of 10 Feb 2025' }).waitFor()
    })

    it('steps through quarters, and turns the selected period into a custom range', async () => {
      await page.goto(`${setup.world.url}/broadcasts?period=quarter&date=2025-02-12`)
      await page.getByRole('region', { name: 'Q1 2025' }).getByText('1 Jan 2025 – 31 Mar 2025').waitFor()
      await page.getByRole('button', { name: 'Previous', exact: true }).click()
      await page.getByRole('region', { name: 'Q4 2024' }).waitFor()
      await page.getByLabel('Period').selectOption('Custom range')
      await page.getByLabel('To', { exact: true }).fill('2024-11-15')
      await page.getByRole('heading', { name: '1 Oct 2024 – 15 Nov 2024' }).waitFor()
      expect(new URL(page.url()).search).toBe('?from=2024-10-01&to=2024-11-15')

      await page.getByLabel('Period').selectOption('Last quarter')
      const quarter = new Date().getUTCFullYear() * 4 + Math.floor(new Date().getUTCMonth() / 3) - 1
      await page.getByRole('region', { name: `Q${(quarter % 4) + 1} ${Math.floor(quarter / 4)}` }).waitFor()
    })

    it('accepts dates in the formats that the console displays, and shows an error for an invalid date', async () => {
      await page.goto(`${setup.world.url}/accounts/maya`)
      const [from, to] = [page.getByLabel('From', { exact: true }), page.getByLabel('To', { exact: true })]
      await from.fill('12 Feb 2025, 14:05:00 UTC')
      await page.waitForURL(/from=2025-02-12/)
      await to.fill('2025年3月')
      await page.waitForURL(/to=2025-03-31/)

      // The half-typed date 2025-02-2 is before "From", and must not move it.
      await to.clear()
      await to.pressSequentially('2025-02-20')
      await to.press('Enter')
      await page.getByRole('region', { name: 'Summary' }).getByText('12 Feb 2025 – 20 Feb 2025').waitFor()

      await from.fill('30 Feb 2025')
      await from.blur()
      await page.getByRole('alert').getByText('Enter a date such as').waitFor()
      expect(new URL(page.url()).searchParams.get('from')).toBe('2025-02-12')
      await page.getByRole('combobox', { name: 'Period' }).selectOption('Last 7 days')
      await page.getByRole('alert').waitFor({ state: 'detached' })
    })

    describe('with more than one page of rooms', () => {
      const roomCount = 120
      const getRoomId = (n: number) => `many-${String(n).padStart(3, '0')}`
      const now = Date.now()
      const getFirstRow = () => page.getByRole('table').getByRole('row').nth(1)
      beforeAll(async () => {
        const { world } = setup
        const lines = Array.from({ length: roomCount }, (_, n) => {
          const RoomInfo = { RoomId: getRoomId(n), RoomType: 'Live', Owner_Account: 'many' }
          return JSON.stringify({ CallbackCommand: 'Live.CallbackAfterCreateRoom', EventTime: now - (n + 1) * hourMs, RoomInfo })
        })
        await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
        await eventually(
          async () => (await world.api('get', '/v1/rooms?q=many-&limit=500')).body.items,
          (items) => items?.length === roomCount,
        )
      })

      it('shows a refresh button instead of reordering rows while the mouse is over the list', async () => {
        await page.goto(`${setup.world.url}/rooms?q=many-00`)
        let renameCount = 0
        const rename = (RoomId: string, RoomName: string) =>
          setup.world
            .callback({
              CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
              EventTime: now + (renameCount += 1),
              RoomInfo: { RoomId, RoomName },
            })
            .expect(200)
        // Keep renaming the room until the page has connected to the feed and shows one of the names.
        await eventually(
          async () => {
            await rename(getRoomId(7), `Live ${renameCount}`)
            return getFirstRow().textContent()
          },
          (text) => text?.startsWith('Live') === true,
        )
        await getFirstRow().getByText(getRoomId(7)).hover()
        await rename(getRoomId(5), 'Renamed')
        await page.getByRole('link', { name: `Renamed ${getRoomId(5)}` }).waitFor()
        await page.getByRole('button', { name: 'changed' }).waitFor()
        expect(await getFirstRow().textContent()).toContain(getRoomId(7))
        await page.getByRole('heading', { name: 'Rooms' }).hover()
        await getFirstRow().getByText(getRoomId(5)).waitFor()
      })

      it('sorts all rooms by the clicked column and includes all of them in the CSV download', async () => {
        await page.goto(`${setup.world.url}/rooms?q=many-`)
        const columnHeader = page.getByRole('button', { name: 'Room', exact: true })
        await columnHeader.click()
        await getFirstRow().getByText(getRoomId(0)).waitFor()
        await columnHeader.click()
        await getFirstRow()
          .getByText(getRoomId(roomCount - 1))
          .waitFor()
        expect(await page.getByRole('columnheader', { name: 'Room' }).getAttribute('aria-sort')).toBe('descending')
        const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download CSV' }).click()])
        expect((await readFile(await download.path(), 'utf8')).trim().split('\r\n')).toHaveLength(1 + roomCount)
      })

      it('finds a row that is not currently rendered', async () => {
        await page.goto(`${setup.world.url}/broadcasts?owner=many`)
        await page.getByLabel('Search Broadcasts').fill(getRoomId(roomCount - 1))
        const table = page.getByRole('table', { name: 'Broadcasts' })
        await table.getByRole('link', { name: getRoomId(roomCount - 1) }).waitFor()
        expect(await table.locator('tbody tr:not(.gap)').count()).toBe(1)
      })

      it('prints all loaded rows, with a note if more are available', async () => {
        await page.setViewportSize({ width: 1440, height: 900 })
        await page.goto(`${setup.world.url}/rooms?q=many-`)
        await getFirstRow().getByRole('link').first().waitFor()
        const countRows = `document.querySelectorAll('tbody tr:not(.gap)').length`
        expect(await page.evaluate(countRows)).toBeLessThan(100)
        await page.evaluate(`addEventListener('beforeprint', () => { globalThis.printedRows = ${countRows} })`)
        await page.pdf()
        expect(await page.evaluate('globalThis.printedRows')).toBe(100)
        await page.emulateMedia({ media: 'print' })
        await page.getByText('This printout has only the first 100 rows.').waitFor()
        await page.emulateMedia({ media: null })
      })

      it('reserves scroll space for off-screen rows on a phone-sized screen', async () => {
        await page.setViewportSize({ width: 390, height: 844 })
        await page.goto(`${setup.world.url}/rooms?q=many-`)
        await getFirstRow().getByRole('link').first().waitFor()
        expect(
          await page
            .locator('.gap')
            .last()
            .evaluate((row) => row.getBoundingClientRect().height),
        ).toBeGreaterThan(1_000)
      })
    })
  })
})
