import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { createDemoCallbacks } from '../../apps/cli/src/serve/demo-broadcasts.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'

type CsvRow = Readonly<Record<string, string>>
type Grouping = 'owner' | 'room' | 'day'
/** The columns of a totals table, after the first. */
const figures = ['seconds', 'onAirSeconds', 'broadcasts', 'viewers', 'giftsSent', 'giftCoins', 'likes'] as const
type Figure = (typeof figures)[number]

interface AnalyticsCase {
  readonly text: string
  /** The grouping, row, and column that hold the result. Without a key, the result is in the total row. */
  readonly by: Grouping
  readonly key?: string
  readonly figure: Figure
  /** Calculates the result from the rows of the CSV export. */
  readonly csv: (lines: readonly CsvRow[]) => number
}

const now = Date.now()
/**
 * Simulates unreliable delivery: every callback arrives twice, and every second one arrives late. The first broadcast's destroy
 * callback is lost, and its last event is an update one hour after the start.
 */
const withUnreliableDelivery = ([firstLine, ...rest]: readonly string[]): readonly string[] => {
  const deliveredLines = rest.toSpliced(
    rest.findIndex((line) => line.includes('Live.CallbackAfterDestroyRoom')),
    1,
  )
  const { body } = JSON.parse(firstLine!) as { readonly body: { readonly EventTime: number } }
  const update = { ...body, CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', EventTime: body.EventTime + 3_600_000 }
  const [late, onTime] = [1, 0].map((parity) => deliveredLines.filter((_, index) => index % 2 === parity))
  return [firstLine!, JSON.stringify({ body: update }), ...onTime!, ...late!].flatMap((line) => [line, line])
}
const fourDaysAgo = new Date(now - 4 * 86_400_000).toISOString().slice(0, 10)
const sum = (lines: readonly CsvRow[], getValue: (line: CsvRow) => unknown): number =>
  lines.reduce((total, line) => total + Number(getValue(line) ?? 0), 0)
/** Extracts the seconds for which an account owned a broadcast from a column such as `maya: 3600; ben: 60`. */
const secondsOwnedBy = (account: string) => (line: CsvRow) => new RegExp(`(?:^|; )${account}: (\\d+)`).exec(line['owners']!)?.[1]
/** A broadcast's statistics count toward the account that owned it the longest. */
const isMostlyOwnedBy = (account: string) => (line: CsvRow) => Number(secondsOwnedBy(account)(line) ?? 0) > Number(line['seconds']) / 2

const countSecondsOnDay = (day: string, since: string, until: string): number => {
  const dayStart = Date.parse(day)
  return Math.max(0, Math.min(dayStart + 86_400_000, Date.parse(until)) - Math.max(dayStart, Date.parse(since))) / 1000
}

const analyticsCases: readonly AnalyticsCase[] = [
  {
    text: "How long were maya's rooms open?",
    by: 'owner',
    key: 'maya',
    figure: 'seconds',
    csv: (lines) => sum(lines, secondsOwnedBy('maya')),
  },
  {
    text: 'How long was dora on air, as a host or a co-host?',
    by: 'owner',
    key: 'dora',
    figure: 'onAirSeconds',
    csv: (lines) => sum(lines, ({ onAir }) => /(?:^|; )dora: (\d+)/.exec(onAir!)?.[1]),
  },
  {
    text: 'How many broadcasts did ben own at some point?',
    by: 'owner',
    key: 'ben',
    figure: 'broadcasts',
    csv: (lines) => lines.filter(secondsOwnedBy('ben')).length,
  },
  {
    text: "How many people watched maya's broadcasts?",
    by: 'owner',
    key: 'maya',
    figure: 'viewers',
    csv: (lines) => sum(lines.filter(isMostlyOwnedBy('maya')), ({ viewers }) => viewers),
  },
  {
    text: 'How many gift coins did dora receive?',
    by: 'owner',
    key: 'dora',
    figure: 'giftCoins',
    csv: (lines) => sum(lines.filter(isMostlyOwnedBy('dora')), ({ giftCoins }) => giftCoins),
  },
  {
    text: 'How long was open-stage open?',
    by: 'room',
    key: 'open-stage',
    figure: 'seconds',
    csv: (lines) =>
      sum(
        lines.filter(({ roomId }) => roomId === 'open-stage'),
        ({ seconds }) => seconds,
      ),
  },
  {
    text: 'How many likes did night-radio get?',
    by: 'room',
    key: 'night-radio',
    figure: 'likes',
    csv: (lines) =>
      sum(
        lines.filter(({ roomId }) => roomId === 'night-radio'),
        ({ likes }) => likes,
      ),
  },
  {
    text: 'How many gifts were sent across all rooms?',
    by: 'room',
    figure: 'giftsSent',
    csv: (lines) => sum(lines, ({ giftsSent }) => giftsSent),
  },
  {
    text: 'How many broadcasts were there?',
    by: 'room',
    figure: 'broadcasts',
    csv: (lines) => lines.length,
  },
  {
    text: 'What was the total broadcast time four days ago?',
    by: 'day',
    key: fourDaysAgo,
    figure: 'seconds',
    // One of the broadcasts started the evening before.
    csv: (lines) => sum(lines, ({ startedAt, endedAt, endedAfter }) => countSecondsOnDay(fourDaysAgo, startedAt!, endedAt! || endedAfter!)),
  },
  {
    text: 'How many people watched four days ago?',
    by: 'day',
    key: fourDaysAgo,
    figure: 'viewers',
    csv: (lines) =>
      sum(
        lines.filter(({ endedAt }) => endedAt!.startsWith(fourDaysAgo)),
        ({ viewers }) => viewers,
      ),
  },
]

withRequiredPrograms(['chromium'], 'broadcast analytics', () => {
  const setup = setUpBrowserAndService({ LIVE_RECORD_ON_AIR: 'true' })
  let csvRows: readonly CsvRow[]
  let page: Page
  /** The rows of each totals table, keyed by their first cell. */
  const tables = new Map<Grouping, ReadonlyMap<string, readonly string[]>>()

  const readTable = async (by: Grouping, label: string): Promise<void> => {
    const table = page.getByRole('table', { name: label })
    await table.getByText('Total').waitFor()
    const rows = await table
      .locator('tbody tr')
      .evaluateAll((rowElements) =>
        rowElements.map((row) => [...row.children].map((cell) => cell.querySelector('time')?.getAttribute('datetime') ?? cell.textContent)),
      )
    tables.set(by, new Map(rows.map((cells) => [cells[0]!, cells])))
  }

  beforeAll(async () => {
    const { world } = setup
    await world
      .api('post', '/v1/callbacks/import')
      .send({ lines: withUnreliableDelivery(createDemoCallbacks(now)) })
      .expect(200)
    const { text } = await world.api('get', '/v1/broadcasts?format=csv').expect(200)
    const [header, ...rows] = text
      .trim()
      .split('\r\n')
      .map((line) => line.split(','))
    csvRows = rows.map((cells) => Object.fromEntries(header!.map((name, index) => [name, cells[index]!])))

    page = await openConsoleAs('analyst', setup, '/broadcasts')
    await page.getByText('Show as table').click()
    // Tables render only the visible rows, so make the viewport tall enough for all of them.
    await page.setViewportSize({ width: 1440, height: 4000 })
    await readTable('owner', 'By owner')
    await readTable('day', 'Open time per day')
    await page.getByRole('tab', { name: 'By room' }).click()
    await readTable('room', 'By room')
  })

  it.each(analyticsCases)(
    'returns the same result in the API, the CSV export, and the console for "$text"',
    async ({ by, key, figure, csv }) => {
      const { body } = await setup.world.api('get', `/v1/broadcasts/summary?by=${by}`).expect(200)
      const totals = (body.items as Readonly<Record<string, number | string>>[]).filter((item) => key === undefined || item['key'] === key)
      const result = totals.reduce((total, item) => total + Number(item[figure]), 0)
      expect(result).toBeGreaterThan(0)

      const rowLabel =
        key === undefined
          ? 'Total'
          : by === 'day'
            ? new Intl.DateTimeFormat('en-GB', { dateStyle: 'full', timeZone: 'UTC' }).format(new Date(key))
            : key
      const cell = tables.get(by)!.get(rowLabel)![1 + figures.indexOf(figure)]!.replace('at least ', '')
      // A duration is displayed in whole minutes, so use its exact value, such as `PT5400S`.
      const consoleValue = Number(cell.replaceAll(/^PT|S$|,/g, ''))
      expect({ csv: csv(csvRows), console: consoleValue }).toEqual({ csv: result, console: result })
    },
  )
})
