import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { RecordedEvent } from '#store'
import {
  getKnownOnAirInterval,
  getKnownOwnerPeriods,
  foldRoom,
  isFact,
  groupByRoomLife,
  findLongestServingOwner,
  summarizeFact,
  wasOwnerAt,
  buildRoomTimeline,
  readOwnerTrail,
  toOwnerTrailEntry,
  type OnAirEvent,
  type TimeInterval,
  type RoomEvent,
  type TimeBounds,
} from '#room'
import { indexBroadcasts } from '../../../apps/service/test/support/indexed-broadcasts.js'
import { generateRandomLedgers } from '../../../apps/service/test/support/random-ledgers.js'
import { splitIntoDays } from '../../../apps/service/src/broadcasts/days.js'
import { toCloudEvent } from '../../../libs/feed/src/cloud-event.js'
import { withStatistics } from '../../../libs/room/test/support/ledgers.js'
import { arbitraryOnAirEvents } from '../../../libs/room/test/on-air/on-air-events.js'
import { reopenedRooms } from '../../../libs/room/test/support/reopened-rooms.js'
import {
  hasEvidenceOfOwner,
  getTimesAroundOwnerChanges,
  getTrueOwnerAt,
  arbitraryVendorHistories,
} from '../../../libs/room/test/support/vendor-history.js'
import { eventually } from '../../support/runner/eventually.js'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startPostgres, type Postgres } from '../../support/servers/postgres.js'
import { testSeed } from '../../support/runner/random-cases.js'

const iso = (ms: number): string => new Date(ms).toISOString()
const page = 'test/released/copied-programs.md'
/** One week after the events in the random ledgers. */
const now = Date.UTC(2026, 3, 2)
const freezeNow = (sql: string): string => sql.replaceAll('now()', `TIMESTAMPTZ '${iso(now)}'`)
const views = freezeNow(readFileSync('docs/warehouse-views.sql', 'utf8'))
const seed = testSeed
const start = Date.UTC(2026, 2, 26, 17)

const withTimes = (event: RoomEvent, occurredAt: string, recordedAt: string): RoomEvent =>
  ({ ...event, metadata: { ...event.metadata, occurredAt, recordedAt } }) as RoomEvent
const hasVendorTime = (event: RoomEvent): boolean => event.metadata.timeSource === 'eventTime'
/** Only the vendor's timestamps can be wrong by years. */
const isPossible = ({ metadata: { timeSource, occurredAt } }: RoomEvent): boolean =>
  timeSource.endsWith('Time') || Math.abs(Date.parse(occurredAt) - start) < 86_400_000
/** Moves the owner changes that have a vendor timestamp into the same few milliseconds. */
const tieOwnerChanges = (event: RoomEvent, n: number): RoomEvent =>
  event.type === 'OwnerChanged' && hasVendorTime(event) ? withTimes(event, iso(start + 300 + (n % 3)), iso(start + 9000)) : event
/** Spreads a ledger's events over days instead of seconds. */
const spreadOverDays = (event: RoomEvent): RoomEvent => {
  const stretch = (time: string) => iso(start + (Date.parse(time) - start) * 40_000)
  const { occurredAt, recordedAt } = event.metadata
  return Math.abs(Date.parse(occurredAt) - start) > 10_000 ? event : withTimes(event, stretch(occurredAt), stretch(recordedAt))
}
/** Simulated rooms, each with its true history and the events that reached the ledger. */
const simulatedRooms = fc.sample(arbitraryVendorHistories, { seed, numRuns: 500 }).map((history, n) => ({
  roomId: `vendor ${n}`,
  history,
  events: history.ledger.facts.map((event): RoomEvent => ({ ...event, id: `${n} ${event.id}` })),
}))
/** Ledgers with lost, late, tied, superseded, reconciled, and future-dated facts, mixed with requests and outcomes. */
const ledgers = [
  ...generateRandomLedgers(900, seed).map(({ roomId, events }, n) => ({
    roomId,
    events: events
      .filter(isPossible)
      .map((event) => (isFact(event) ? withStatistics(event) : event))
      .map((event, index) => (n % 3 === 0 ? event : n % 3 === 1 ? tieOwnerChanges(event, index * 7 + n) : spreadOverDays(event))),
  })),
  ...simulatedRooms,
  ...reopenedRooms.map(({ title, events }) => ({ roomId: title, events })),
].map((ledger, n) => {
  // Seats change at and around the times of the room's own events, so that they fall on the edges of its lives.
  const eventTimes = [start, ...ledger.events.map(({ metadata }) => Date.parse(metadata.occurredAt))].filter(
    (time) => time > start - 10_000 && time < now - 86_400_000,
  )
  const times = fc
    .tuple(fc.constantFrom(...eventTimes), fc.constantFrom(0, 1, -1, -1000, -1001, 200, 500, 150_000, 3_600_000))
    .map(([time, offset]) => time + offset)
  const [onAirEvents] = fc.sample(arbitraryOnAirEvents(times), { seed: seed + n, numRuns: 1 })
  return { ...ledger, onAir: onAirEvents!.map((event) => ({ ...event, id: `${event.id}x${n}` })) }
})

const asStoredEvent = (event: OnAirEvent) => ({
  ...event,
  revision: 0,
  metadata: { ...event.metadata, schema: 1, timeSource: 'eventTime', actor: { kind: 'system', id: 'vendor' }, sdkAppId: 1 },
})
const events = ledgers.flatMap((ledger) =>
  [...ledger.events, ...ledger.onAir.map(asStoredEvent)].map((event) =>
    toCloudEvent({ ...event, stream: `room-${ledger.roomId}`, position: 0n } as unknown as RecordedEvent, 'x', 'http://ledger.test'),
  ),
)
const pageSize = 5000
/** Returns the events as the feed would, repeating the last event of each page. */
const feed = createServer((request, response) => {
  const after = new URL(request.url!, 'http://feed').searchParams.get('after')
  const from = after === 'start' ? 0 : Number(after)
  const pageEvents = from < events.length ? events.slice(Math.max(0, from - 1), from + pageSize) : []
  response.end(JSON.stringify({ events: pageEvents, cursor: String(Math.min(events.length, from + pageSize)) }))
})

/** The earliest and latest possible time of a start or an end, in Unix milliseconds. */
const toBounds = (exact: string | null, within: TimeBounds | undefined): readonly (number | null)[] => {
  if (!within) {
    return [exact, exact].map((time) => time && Date.parse(time)) as (number | null)[]
  }
  const by = Date.parse(within.by)
  return [within.after === null ? null : Math.min(by, Date.parse(within.after) + 1), by]
}
const toSpan = ({ since, sinceWithin, until, untilWithin }: TimeInterval) => [
  ...toBounds(since, sinceWithin),
  ...toBounds(until, untilWithin),
]
const formatRow = (...values: readonly unknown[]): string => values.map((value) => value ?? '').join('|')
const sortRows = (lines: readonly string[]) => ({ seed, lines: lines.toSorted() })

const getFacts = ({ events: roomEvents }: (typeof ledgers)[number]) => foldRoom(roomEvents).facts
const trails = ledgers.map((ledger) => ({ ...ledger, items: readOwnerTrail(getFacts(ledger).map(toOwnerTrailEntry)).items }))
const lives = ledgers.flatMap((ledger) =>
  groupByRoomLife(buildRoomTimeline(getFacts(ledger), summarizeFact)).map(({ life, placed, earliestStart, end }) => {
    const [first] = placed
    const startBounds =
      first!.summary.type === 'RoomCreated' ? { since: first!.at } : { since: null, sinceWithin: { after: earliestStart, by: first!.at } }
    return { roomId: ledger.roomId, life, span: toSpan({ ...startBounds, until: null, ...end }) }
  }),
)

const { broadcasts, csvRows, totalsByOwner, onAirPeriods, summarize } = await indexBroadcasts(ledgers, now)
const toMs = (seconds: number | string | null | undefined): number | null =>
  seconds === null || seconds === undefined || seconds === '' ? null : Math.round(Number(seconds) * 1000)
const parseTime = (time: string | null | undefined): number | null => (time ? Date.parse(time) : null)

/** Returns the SQL expression for a time in Unix milliseconds. */
const epochMs = (time: string): string => `CAST(round(extract(epoch FROM ${time}) * 1000) AS bigint)`
/** Returns the SQL expression for a duration in milliseconds. */
const durationMs = (seconds: string): string => `CAST(round(${seconds} * 1000) AS bigint)`
const spanColumns = ['since_earliest', 'since_latest', 'until_earliest', 'until_latest'].map(epochMs).join()

/** @param query Runs SQL and returns one line per row, with `|` between the values. */
const defineTests = (query: (sql: string) => readonly string[]): void => {
  it("the views return the same owners as the API's owner trail", () => {
    const expected = trails.flatMap(({ roomId, items }) =>
      items.map((item) => formatRow(roomId, item.life, item.to, ...toSpan(item), item.eventId)),
    )
    expect(sortRows(query(`SELECT room, life, account, ${spanColumns}, event FROM ownerships`))).toEqual(sortRows(expected))
  })

  it('the views never report the wrong owner when up to three consecutive owner changes are lost', () => {
    const rows = query(
      `SELECT room, account, ${epochMs('since_latest')}, ${epochMs('until_earliest')} FROM ownerships WHERE room LIKE 'vendor %'`,
    )
    const rowsByRoom = Map.groupBy(
      rows.map((row) => row.split('|')),
      ([room]) => room,
    )
    const claims = simulatedRooms.flatMap(({ roomId, history }) =>
      getTimesAroundOwnerChanges(history)
        .filter((moment) => hasEvidenceOfOwner(history, moment, true))
        .flatMap((moment) =>
          (rowsByRoom.get(roomId) ?? [])
            .filter(([, , since, until]) => Number(since) <= start + moment && (until === '' || start + moment < Number(until)))
            .map(([, account]) => ({
              said: formatRow(roomId, moment, account),
              true: formatRow(roomId, moment, getTrueOwnerAt(history, moment)),
            })),
        ),
    )
    expect(claims.length).toBeGreaterThan(500)
    expect(sortRows(claims.map(({ said: reported }) => reported))).toEqual(sortRows(claims.map((claim) => claim.true)))
  })

  it('the views return the same owner as the API at the time of every event', async () => {
    const sql = (await readCodeBlock(page, 'AS certain'))
      .replace(/SELECT TIMESTAMPTZ '.*?' AS moment/, 'SELECT DISTINCT room AS asked_room, occurred AS moment FROM events')
      .replace(/room = '.*?'/, 'room = asked_room')
      .replace('SELECT account, ', `SELECT room, ${epochMs('moment')}, event, account, `)
    const expected = trails.flatMap(({ roomId, items }) => {
      const times = new Set(events.flatMap(({ subject, time }) => (subject === roomId ? [time] : [])))
      return [...times].flatMap((time) =>
        items
          .map((item) => ({ item, owned: wasOwnerAt(item, time) }))
          .flatMap(({ item, owned: wasOwner }) =>
            wasOwner === 'no'
              ? []
              : [formatRow(roomId, Date.parse(time), item.eventId, item.to, wasOwner === 'yes' ? 'certain' : 'perhaps')],
          ),
      )
    })
    expect(sortRows(query(sql))).toEqual(sortRows(expected))
  })

  it('the views return the same broadcast start and end times as the API, and the same end reason for the latest broadcast', () => {
    expect(sortRows(query(`SELECT room, life, ${spanColumns} FROM room_lives`))).toEqual(
      sortRows(lives.map(({ roomId, life, span: lifeSpan }) => formatRow(roomId, life, ...lifeSpan))),
    )
    const causes = ledgers.flatMap(({ roomId, events: roomEvents }) => {
      const { life } = foldRoom(roomEvents)
      return life ? [formatRow(roomId, life.life, life.destroyCause)] : []
    })
    const newest = query(
      'SELECT room, life, cause FROM room_lives WHERE (room, life) IN (SELECT room, max(life) FROM room_lives GROUP BY room)',
    )
    expect(sortRows(newest)).toEqual(sortRows(causes))
  })

  it("the views return ownership periods that add up to each account's total time as owner", () => {
    const rows = query(`SELECT account, rooms, round(seconds * 1000), round(seconds_at_most * 1000) FROM time_owned`)
    const items = trails.flatMap((trail) => trail.items.map((item) => ({ ...item, roomId: trail.roomId })))
    const expected = [...Map.groupBy(items, ({ to }) => to)].map(([account, periods]) => {
      const spans = periods
        .map(toSpan)
        .map(([from, by, until, end]) => ({ from: from ?? by!, by: by!, until: until ?? now, end: end ?? now }))
      const atLeast = spans.reduce((sum, { by, until }) => sum + Math.max(0, until - by), 0)
      const atMost = spans.reduce((sum, { from, end }) => sum + end - from, 0)
      return formatRow(account, new Set(periods.map(({ roomId }) => roomId)).size, atLeast, atMost)
    })
    expect(sortRows(rows.map((row) => formatRow(...row.split('|').map((value) => value.replace(/\.0$/, '')))))).toEqual(sortRows(expected))
  })

  it('the views list a multi-day room on every day that it was active', () => {
    const rows = query(`SELECT day, rooms, rooms_at_most FROM rooms_by_day WHERE day BETWEEN '2026-03-20' AND '2026-04-01'`)
    const expected = Array.from({ length: 13 }, (_, index) => Date.UTC(2026, 2, 20 + index)).flatMap((from) => {
      const to = from + 86_400_000
      const possibleLives = lives.filter(({ span: [earliest, latest, , end] }) => (earliest ?? latest!) < to && (end ?? Infinity) > from)
      const certainLives = possibleLives.filter(
        ({ span: [, since, until] }) => since! <= (until ?? now) && since! < to && (until ?? now) > from,
      )
      const [certainCount, possibleCount] = [certainLives, possibleLives].map((list) => new Set(list.map(({ roomId }) => roomId)).size)
      return possibleCount === 0 ? [] : [formatRow(iso(from).slice(0, 10), certainCount, possibleCount)]
    })
    expect(sortRows(rows)).toEqual(sortRows(expected))
  })

  it('the views return the same broadcasts as the API and the CSV export', () => {
    const durations = ['seconds', 'seconds_at_least'].map(durationMs).join()
    const rows = query(
      `SELECT room, life, name, status, ${epochMs('started')}, ${epochMs('ended')}, ${durations}, cause, gift_coins FROM broadcasts`,
    )
    const fromApi = broadcasts.map(({ roomId, life, roomName, status, startedAt, endedAt, seconds, secondsAtLeast, cause, statistics }) => {
      const times = [parseTime(startedAt), parseTime(endedAt), toMs(seconds), toMs(secondsAtLeast)]
      return formatRow(roomId, life, roomName, status, ...times, cause, statistics?.totalGiftCoins)
    })
    const fromCsv = csvRows.map(({ roomId, life, roomName, status, startedAt, endedAt, seconds, secondsAtLeast, cause, giftCoins }) => {
      const times = [parseTime(startedAt), parseTime(endedAt), toMs(seconds), toMs(secondsAtLeast)]
      return formatRow(roomId, life, roomName, status, ...times, cause, giftCoins)
    })
    expect(sortRows(rows)).toEqual(sortRows(fromApi))
    expect(sortRows(rows)).toEqual(sortRows(fromCsv))
  })

  it('the views return the same ownership periods as the API', () => {
    const rows = query(
      `SELECT room, life, account, ${epochMs('since')}, ${epochMs('until')}, ${durationMs('seconds')} FROM broadcast_owners`,
    )
    const expected = broadcasts.flatMap(({ roomId, life, owners }) =>
      owners.map(({ account, since, until, seconds }) =>
        formatRow(roomId, life, account, parseTime(since), parseTime(until), toMs(seconds)),
      ),
    )
    expect(sortRows(rows)).toEqual(sortRows(expected))
  })

  it("the views attribute an ended broadcast's statistics to the same owner as the API does", () => {
    // The random facts are unrelated to the random requests, whose responses report viewers.
    const requestedRooms = new Set(events.flatMap(({ type, subject }) => (type === 'room-ledger.RequestAccepted' ? [subject] : [])))
    const rows = query(`SELECT room, life, owner,
      CASE WHEN room NOT IN (SELECT room FROM events WHERE type = 'room-ledger.RequestAccepted') THEN viewers END
      FROM broadcasts WHERE status = 'ended'`)
    const expected = broadcasts
      .filter(({ status }) => status === 'ended')
      .map((row) =>
        formatRow(
          row.roomId,
          row.life,
          findLongestServingOwner(getKnownOwnerPeriods(row)),
          requestedRooms.has(row.roomId) ? null : row.statistics?.totalViewers,
        ),
      )
    expect(sortRows(rows)).toEqual(sortRows(expected))
  })

  it('the views return the same broadcast time and gift coins per owner as the summary endpoint', () => {
    const times = query(
      `SELECT account, ${durationMs('sum(seconds_at_least)')} FROM broadcast_owners GROUP BY account HAVING sum(seconds_at_least) > 0`,
    )
    const coins = query('SELECT owner, sum(gift_coins) FROM broadcasts GROUP BY owner HAVING sum(gift_coins) > 0')
    expect(sortRows(times)).toEqual(
      sortRows(totalsByOwner.flatMap(({ key, seconds }) => (seconds > 0 ? [formatRow(key, toMs(seconds))] : []))),
    )
    expect(sortRows(coins)).toEqual(
      sortRows(totalsByOwner.flatMap(({ key, giftCoins }) => (giftCoins > 0 ? [formatRow(key, giftCoins)] : []))),
    )
  })

  it('the views return the same confirmed on-air periods as the API', () => {
    const rows = query(
      `SELECT room, life, account, seat, ${epochMs('since')}, ${epochMs('until')}, ended_by FROM on_air WHERE since < until`,
    )
    const expected = onAirPeriods.flatMap(({ roomId, life, seat, endedBy, ...period }) => {
      const { account, from, to } = getKnownOnAirInterval({ seat, endedBy, ...period })
      return from < (to ?? now) ? [formatRow(roomId, life, account, seat, from, to ?? now, endedBy)] : []
    })
    expect(expected.length).toBeGreaterThan(1000)
    expect(sortRows(rows)).toEqual(sortRows(expected))
  })

  it('the views return the same on-air warnings as the API and the CSV export', () => {
    const rows = query('SELECT room, life, warning FROM on_air_warnings')
    const fromApi = broadcasts.flatMap(({ roomId, life, onAirWarnings }) =>
      onAirWarnings.map((warning) => formatRow(roomId, life, warning)),
    )
    const fromCsv = csvRows.flatMap(({ roomId, life, onAirWarnings }) =>
      onAirWarnings ? onAirWarnings.split('; ').map((warning) => formatRow(roomId, life, warning)) : [],
    )
    expect(fromApi.length).toBeGreaterThan(200)
    expect(sortRows(rows)).toEqual(sortRows(fromApi))
    expect(sortRows(rows)).toEqual(sortRows(fromCsv))
  })

  it("the views return the same figures for last month as the API's summary by owner", async () => {
    const lastMonth = /WITH month AS[^;]*/.exec(await readCodeBlock(page, 'in the last calendar week'))![0]
    const rows = query(
      freezeNow(`SELECT account, ${durationMs('hours * 3600')}, coins FROM (${lastMonth}) AS totals WHERE hours > 0 OR coins > 0`),
    )
    const march = summarize('owner', [{ key: '', from: Date.UTC(2026, 2), to: Date.UTC(2026, 3) }])
    const expected = march.flatMap(({ key, seconds, giftCoins }) =>
      seconds + giftCoins > 0 ? [formatRow(key, toMs(seconds), giftCoins)] : [],
    )
    expect(sortRows(rows)).toEqual(sortRows(expected))
  })

  it("the views return the same pay statement as the API's summary by owner and day", async () => {
    const statement = (await readCodeBlock(page, 'WITH days AS'))
      .replace('2026-11-01', '2026-03-01')
      .replace('2026-11-30', '2026-03-31')
      .replace(/;\s*$/, '')
    const times = ['seconds', 'distinct_seconds', 'on_air_seconds'].map(durationMs).join()
    const rows = query(`SELECT day, account, ${times}, gift_coins FROM (${statement}) AS statement`)
    const days = splitIntoDays(Date.parse('2026-03-01T00:00+07:00'), Date.parse('2026-04-01T00:00+07:00'), 'Asia/Jakarta', 31)!
    const expected = summarize('owner-day', days, 1800)
      .filter(({ seconds, onAirSeconds, giftCoins }) => seconds + onAirSeconds + giftCoins > 0)
      .map(({ day, account, seconds, distinctSeconds, onAirSeconds, giftCoins }) =>
        formatRow(day, account, ...[seconds, distinctSeconds, onAirSeconds].map(toMs), giftCoins),
      )
    expect(expected.length).toBeGreaterThan(20)
    expect(sortRows(rows)).toEqual(sortRows(expected))
  })

  it('each remaining example query in the warehouse guide returns at least one row', async () => {
    const queries = (await readCodeBlock(page, 'in the last calendar week')).split(/;$/m).filter((sql) => sql.includes('SELECT'))
    expect(queries.filter((sql) => query(freezeNow(sql)).length === 0)).toEqual([])
  })
}

describe('the warehouse views', () => {
  it('are tested against ledgers with lost room creation callbacks', () => {
    const lostCreates = ledgers.flatMap((ledger) =>
      buildRoomTimeline(getFacts(ledger), summarizeFact).filter(
        ({ beginsLife, life, summary }) => beginsLife && life > 1 && !['RoomCreated', 'RoomObserved'].includes(summary.type),
      ),
    )
    expect(lostCreates.length).toBeGreaterThan(20)
  })

  let directory: string
  let env: Record<string, string>
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-views-'))
    await once(feed.listen(0, '127.0.0.1'), 'listening')
    env = { LEDGER_URL: `http://127.0.0.1:${(feed.address() as AddressInfo).port}`, API_KEY: 'key' }
  })
  afterAll(async () => {
    feed.close()
    await rm(directory, { recursive: true, force: true })
  })
  const startLoader = async (file: string, extraEnv: Readonly<Record<string, string>> = {}) => {
    await writeFile(join(directory, file), await readCodeBlock(page, `${file}:`))
    return startExternalProgram('sh', [file], { cwd: directory, env: { ...env, ...extraEnv } })
  }

  withRequiredPrograms(['curl', 'psql', 'initdb', 'postgres'], 'the views in PostgreSQL', () => {
    describe('in PostgreSQL', () => {
      let postgres: Postgres
      beforeAll(async () => {
        postgres = await startPostgres()
        const loader = await startLoader('load-postgres.sh', postgres.env)
        const readCursor = () =>
          postgres.query(`SELECT count(*) FROM pg_class WHERE relname = 'feed'`)[0] === '1' && postgres.query('SELECT cursor FROM feed')[0]
        await eventually(readCursor, (cursor) => cursor === String(events.length))
        await loader.kill()
        postgres.query(views)
      })
      afterAll(() => postgres.close())
      defineTests((sql) => postgres.query(sql))
    })
  })

  withRequiredPrograms(['curl', 'duckdb'], 'the views in DuckDB', () => {
    describe('in DuckDB', () => {
      const query = (sql: string) =>
        execFileSync('duckdb', ['-noheader', '-list', '-nullvalue', '', 'warehouse.duckdb'], {
          cwd: directory,
          input: sql,
          encoding: 'utf8',
          maxBuffer: 2 ** 28,
        })
          .split('\n')
          .slice(0, -1)
      beforeAll(async () => {
        const loader = await startLoader('load-duckdb.sh')
        await loader.ended
        query(views)
      })
      defineTests(query)
    })
  })
})
