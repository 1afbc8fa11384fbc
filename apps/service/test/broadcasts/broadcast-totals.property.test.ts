import * as fc from 'fast-check'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { createBroadcastReader } from '../../../../libs/index/src/broadcasts/broadcasts.js'
import { createBroadcastsWriter } from '../../../../libs/index/src/broadcasts/broadcasts-writer.js'
import { roomIndexSchema } from '../../../../libs/index/src/schema/schema.js'
import { arbitraryLedgers, withStatistics } from '../../../../libs/room/test/support/ledgers.js'
import { arbitraryOnAirEvents } from '../../../../libs/room/test/on-air/on-air-events.js'
import { referenceBroadcasts, referenceTotals } from '../../../../libs/room/test/reference/broadcasts.js'
import { scaleCaseCount, isFullTestRun, testSeed } from '../../../../test/support/runner/random-cases.js'
import { createReadModelFile } from '#index/projectors'
import type { BroadcastTotals, RoomIndex } from '#index'
import { replayOnAirEvents, foldRoom, getKnownOnAirInterval, maxVendorClockLeadMs, type RecordedFact } from '#room'
import {
  SummarizeBroadcastsHandler,
  SummarizeBroadcastsQuery,
  type BroadcastSummaryOptions,
} from '../../src/broadcasts/queries/summarize-broadcasts.handler.js'
import { Clock } from '../../src/infrastructure/clock.js'
import { finishCalculation, writeOnAirEvents } from '../support/indexed-broadcasts.js'

const start = Date.UTC(2026, 2, 26, 17)
const hour = 3_600_000
const day = 24 * hour
/** Scales seconds up to days, so that the data spans two daylight saving changes: Europe on March 29 and Lord Howe on April 5. */
const stretchOverDays = (fact: RecordedFact): RecordedFact => {
  const scaleTime = (time: string): string => {
    const ms = Date.parse(time) - start
    return Math.abs(ms) > hour / 2 ? time : new Date(start + ms * 40_000).toISOString()
  }
  const { occurredAt, recordedAt } = fact.metadata
  return { ...fact, metadata: { ...fact.metadata, occurredAt: scaleTime(occurredAt), recordedAt: scaleTime(recordedAt) } } as RecordedFact
}
/** Accepts a distant time only if it came from the vendor, because only the vendor's clock can be wrong by years. */
const hasPossibleTime = ({ metadata: { timeSource, occurredAt } }: RecordedFact): boolean =>
  timeSource.endsWith('Time') || Math.abs(Date.parse(occurredAt) - start) < day

const zones = [
  'UTC',
  'Europe/Berlin',
  'America/New_York',
  'Asia/Kolkata',
  'Asia/Kathmandu',
  'Australia/Lord_Howe',
  'Pacific/Apia',
  '+08:00',
]
const moment = fc.integer({ min: -100, max: 3000 }).map((hours) => start + hours * hour)
const queries = fc.record({
  by: fc.constantFrom('owner', 'room', 'day', 'owner-day'),
  minSeconds: fc.option(fc.constantFrom(0, 1, 40_000), { freq: 2, nil: undefined }),
  zone: fc.constantFrom(...zones),
  period: fc.option(
    fc.tuple(moment, moment).filter(([from, to]) => from < to),
    { nil: undefined },
  ),
  owner: fc.option(fc.subarray(['anna', 'ben', 'eve', 'nobody'], { minLength: 1, maxLength: 2 }), { freq: 2, nil: undefined }),
})

const onAirEvents = arbitraryOnAirEvents(fc.integer({ min: -10, max: 200 }).map((step) => start + (step * hour) / 4))

const coverageGaps = fc.array(
  fc
    .tuple(fc.integer({ min: -20, max: 200 }), fc.constantFrom(1, 10, 50, Infinity))
    .map(([step, length]) => ({ from: start + step * 4_000_000, to: start + (step + length) * 4_000_000 })),
  { maxLength: 4 },
)
const overlaps = ({ startedAt, startedWithin, endedAt, endedWithin }, gap): boolean =>
  gap.to > Date.parse(startedAt ?? startedWithin.after ?? '1970') && gap.from < Date.parse(endedAt ?? endedWithin?.by ?? '9999')

const readAllPages = async (handler: SummarizeBroadcastsHandler, options: BroadcastSummaryOptions): Promise<readonly BroadcastTotals[]> => {
  const page = await handler.execute(new SummarizeBroadcastsQuery(options))
  if (!('items' in page)) {
    throw new Error(`The query was rejected: ${JSON.stringify(page)}`)
  }
  const laterItems = page.nextCursor === null ? [] : await readAllPages(handler, { ...options, cursor: Number(page.nextCursor) })
  return [...page.items, ...laterItems]
}

/** The 2,000 random cases are divided among several tests, so that each test stays far below the timeout on a busy machine. */
const parts = [1, 2, 3, 4, 5, 6, 7, 8]
const casesPerPart = scaleCaseCount(2000) / parts.length

describe('the broadcast summary', () => {
  afterEach(() => void vi.useRealTimers())

  it.each(parts)('matches the reference model on random ledgers, for every grouping and filter (part %i)', async (part) => {
    // Each part needs its own seed, or the parts would repeat the same cases.
    const seed = isFullTestRun ? testSeed + part : part
    const now = start + 100 * day
    vi.useFakeTimers({ now, toFake: ['Date'] })
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(arbitraryLedgers, onAirEvents), { minLength: 1, maxLength: 3 }),
        fc.array(queries, { minLength: 5, maxLength: 5 }),
        coverageGaps,
        async (ledgers, summaryQueries, gaps) => {
          using db = createReadModelFile(':memory:', roomIndexSchema)
          const [writer, reader] = [createBroadcastsWriter(db), createBroadcastReader(db)]
          const rooms = ledgers.map(([facts, onAir], n) => ({
            onAir,
            roomId: `room ${n}`,
            facts: facts.filter(hasPossibleTime).map(stretchOverDays).map(withStatistics),
          }))
          for (const { roomId, facts, onAir } of rooms) {
            const partialState = foldRoom(facts.slice(0, facts.length / 2))
            writer.write({ roomId, state: partialState, previous: undefined })
            writeOnAirEvents(db, writer, roomId, onAir.slice(0, 7))
            reader.loadBroadcasts()
            writer.write({ roomId, state: foldRoom([...facts, ...facts.slice(0, 3)]), previous: partialState })
            writeOnAirEvents(db, writer, roomId, onAir.slice(5))
          }
          const rows = rooms.flatMap(({ roomId, facts, onAir }) =>
            referenceBroadcasts(facts).map((row, index, lives) => {
              const previousEnd = lives[index - 1]?.endedAt ?? lives[index - 1]?.endedWithin?.by
              const { periods, warnings } = replayOnAirEvents(
                { ...row, previousEnd },
                onAir,
                row.owners.flatMap(({ account }) => account ?? []),
              )
              const spans = periods?.map(getKnownOnAirInterval)
              return {
                roomId,
                ...row,
                hasWarnings: warnings.length > 0,
                overlapsGap: gaps.some((gap) => overlaps(row, gap)),
                onAir: spans?.map(({ account, from, to }) => ({ account, since: from, until: to ?? now })) ?? null,
              }
            }),
          )
          const listMarks = (items) => items.map(({ roomId, life, overlapsGap }) => `${roomId} ${life} ${overlapsGap}`).toSorted()
          expect(listMarks(reader.listBroadcasts({ limit: 500, gaps }).items)).toEqual(listMarks(rows))
          const sumBroadcasts = async (...query: Parameters<typeof reader.sumBroadcasts>) =>
            finishCalculation(reader.sumBroadcasts(...query))
          const roomIndex = { ...reader, loadBroadcasts: async () => undefined, sumBroadcasts }
          const handler = new SummarizeBroadcastsHandler(roomIndex as unknown as RoomIndex, new Clock())
          for (const { by, zone, period, owner, minSeconds } of summaryQueries) {
            const [from, to] = period ?? [0, Infinity]
            const options = {
              by,
              zone,
              minSeconds,
              gaps,
              ...(owner && { owner }),
              ...(period && { from: new Date(from).toISOString(), to: new Date(to).toISOString() }),
            }
            const items = await readAllPages(handler, options as BroadcastSummaryOptions)
            const expected = referenceTotals(rows, { by, zone, from, to: Math.min(to, now + maxVendorClockLeadMs), now, owner, minSeconds })
            expect({ options, items: items.toSorted(byKey) }).toEqual({ options, items: expected.toSorted(byKey) })
          }
        },
      ),
      { numRuns: casesPerPart, seed },
    )
  })
})

const byKey = (a: { readonly key: string | null }, b: { readonly key: string | null }): number => (String(a.key) < String(b.key) ? -1 : 1)
