import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createReadModelFile } from '#index/projectors'
import { foldRoom, type RecordedFact } from '#room'
import { BroadcastCalendar } from '../../../../libs/index/src/broadcasts/broadcast-calendar.js'
import { createBroadcastsWriter } from '../../../../libs/index/src/broadcasts/broadcasts-writer.js'
import { createBroadcastReader } from '../../../../libs/index/src/broadcasts/broadcasts.js'
import { roomIndexSchema } from '../../../../libs/index/src/schema/schema.js'
import { arbitraryLedgers } from '../../../../libs/room/test/support/ledgers.js'
import { referenceBroadcasts } from '../../../../libs/room/test/reference/broadcasts.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'
import { splitIntoSteps } from '../../src/broadcasts/steps.js'
import { finishCalculation } from '../support/indexed-broadcasts.js'

const [minute, quarterHour, day] = [60_000, 900_000, 86_400_000]
/** The time around which `arbitraryLedgers` generates a few seconds of facts. */
const ledgerStart = Date.UTC(2026, 2, 26, 17)

/** Each zone with a time about a day before its clocks change, or any time if they never do. */
const zones = [
  ['Europe/Berlin', '2026-03-28'],
  ['Europe/Berlin', '2026-10-24'],
  ['Australia/Lord_Howe', '2026-04-04'],
  ['Australia/Lord_Howe', '2026-10-03'],
  ['America/Santiago', '2026-09-05'],
  ['America/Havana', '2026-10-31'],
  ['Asia/Kathmandu', '2026-01-01'],
] as const

/** Spreads the facts over days, on a grid of quarter hours, so that many fall on the boundary of a step. */
const spreadFacts = (facts: readonly RecordedFact[], start: number): RecordedFact[] => {
  const move = (time: string) => new Date(start + Math.round((Date.parse(time) - ledgerStart) / 25) * quarterHour).toISOString()
  return facts
    .filter(({ metadata }) => Math.abs(Date.parse(metadata.occurredAt) - ledgerStart) < 10_000)
    .map((fact) => {
      const { occurredAt, occurredAfter, recordedAt } = fact.metadata
      const times = { occurredAt: move(occurredAt), occurredAfter: occurredAfter && move(occurredAfter), recordedAt: move(recordedAt) }
      return { ...fact, metadata: { ...fact.metadata, ...times } } as RecordedFact
    })
}

/** Finds the boundaries by reading the zone's clock at every possible one. */
const findBoundaries = (from: number, to: number, step: string, timeZone: string): number[] => {
  const { format } = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' })
  const unit = step === 'minute' ? minute : quarterHour
  const boundaries = [from]
  for (let time = from - (from % unit) + unit; time < to; time += unit) {
    const isNewDay = step === 'day' && format(time).slice(0, 10) !== format(time - 1).slice(0, 10)
    if (step === 'minute' || isNewDay || (step === 'hour' && format(time).endsWith(':00'))) {
      boundaries.push(time)
    }
  }
  return boundaries
}

const sumMs = (items: readonly { seconds: number }[]) => items.reduce((sum, { seconds }) => sum + Math.round(seconds * 1000), 0)

describe('the broadcast series', () => {
  it('equals a brute-force model and adds up to the summary, also across clock changes', async () => {
    const cases = fc.record({
      ledgers: fc.array(arbitraryLedgers, { minLength: 1, maxLength: 5 }),
      place: fc.constantFrom(...zones),
      step: fc.constantFrom('minute', 'hour', 'day'),
      offset: fc.integer({ min: -20, max: 60 }),
      shiftMs: fc.constantFrom(0, 0, 1, 77_777),
      length: fc.integer({ min: 1, max: 300 }),
    })
    await fc.assert(
      fc.property(cases, ({ ledgers, place: [zone, date], step, offset, shiftMs, length }) => {
        const start = Date.parse(date)
        const now = start + 2 * day
        const from = start + offset * quarterHour + shiftMs
        const to = from + length * (step === 'minute' ? minute : quarterHour)
        const rooms = ledgers.map((facts) => spreadFacts(facts, start))
        using db = createReadModelFile(':memory:', roomIndexSchema)
        const [writer, reader] = [createBroadcastsWriter(db), createBroadcastReader(db)]
        for (const [index, facts] of rooms.entries()) {
          // The second half of the facts moves and removes broadcasts that the reader has already loaded.
          const previous = foldRoom(facts.slice(0, facts.length / 2))
          writer.write({ roomId: `room ${index}`, state: previous, previous: undefined })
          reader.loadBroadcasts()
          writer.write({ roomId: `room ${index}`, state: foldRoom(facts), previous })
        }

        const spans = rooms
          .flatMap((facts) => referenceBroadcasts(facts))
          .map(({ status, startedAt, startedWithin, endedAt, endedWithin }) => {
            const since = Date.parse(startedAt ?? startedWithin!.by)
            const end = status === 'live' ? now : Date.parse(endedAt ?? endedWithin!.after ?? '1970')
            return { since, until: Math.max(since, end), hasEnded: status === 'ended' }
          })
        const countOpen = (time: number) => spans.filter(({ since, until }) => since <= time && time < until).length
        const expected = findBoundaries(from, to, step, zone).map((first, index, boundaries) => {
          const next = boundaries[index + 1] ?? to
          const starts = spans.map(({ since }) => since).filter((since) => first <= since && since < next)
          return {
            start: new Date(first).toISOString(),
            started: starts.length,
            ended: spans.filter(({ until, hasEnded }) => hasEnded && first < until && until <= next).length,
            peakOpen: Math.max(...[first, ...starts].map(countOpen)),
            seconds: spans.reduce((ms, { since, until }) => ms + Math.max(0, Math.min(until, next) - Math.max(since, first)), 0) / 1000,
            // This test fills no table of owner changes.
            ownerChanges: 0,
          }
        })

        const steps = splitIntoSteps(from, to, step, zone)!
        expect(finishCalculation(reader.calculateBroadcastSeries(steps, now))).toEqual(expected)
        // A summary by owner counts a finished ownership in full, so it can be compared only once every owner change has occurred.
        const afterLastFact = Math.max(now, ...rooms.flat().map(({ metadata }) => Date.parse(metadata.occurredAt)))
        for (const filter of [{}, { owner: ['anna', 'eve'] }, { roomId: ['room 0', 'room 2'] }]) {
          const summary = finishCalculation(reader.sumBroadcasts('owner', [{ key: '', from, to }], afterLastFact, filter))
          expect(sumMs(finishCalculation(reader.calculateBroadcastSeries(steps, afterLastFact, filter)))).toBe(sumMs(summary))
        }
      }),
      { numRuns: scaleCaseCount(1500), seed: 62 },
    )
  })
})

describe('the broadcast calendar', () => {
  it.each([30, 300])('scans the same number of broadcasts for a week of a ledger that is %i days old', (days) => {
    const calendar = new BroadcastCalendar()
    for (let broadcast = 0; broadcast < days * 10; broadcast += 1) {
      const start = (broadcast % days) * day
      calendar.add(broadcast, start, start + minute)
    }
    calendar.add(days * 10, 0, NaN)

    expect(calendar.findCandidates(10 * day, 17 * day - 1)).toHaveLength(71)
    expect([...calendar.findCandidates(Infinity, Infinity)]).toEqual([days * 10])
  })
})
