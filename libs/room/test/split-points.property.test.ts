import fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  findSplitPoints,
  foldRoom,
  isFact,
  readHistory,
  readOwnerTrail,
  compactRoom,
  getLifecycleAtSplit,
  toOwnerTrailEntry,
  type SplitPoint,
  type RoomEvent,
} from '../src/index.js'
import { historyFact } from './fixtures.js'
import { longRooms } from './recorded-rooms.js'
import { casesOf } from '../../../test/support/random-cases.js'

/** Reads the history and owner trail of each part of a room separately. */
const readParts = (events: readonly RoomEvent[], splitPoints: readonly SplitPoint[]) =>
  [undefined, ...splitPoints].map((splitPoint, index) => {
    const to = splitPoints[index]?.revision ?? Infinity
    const { facts } = foldRoom(events.filter(({ revision }) => revision >= (splitPoint?.revision ?? 0) && revision < to))
    const from = splitPoint && getLifecycleAtSplit(splitPoint)
    return { history: readHistory(facts.map(historyFact), {}, from), owners: readOwnerTrail(facts.map(toOwnerTrailEntry), {}, from) }
  })

it('returns the same history, owners, and gaps whether a stream is read whole or in segments', () => {
  let found = 0
  fc.assert(
    fc.property(longRooms, fc.nat(60), fc.boolean(), (events, known, isCompacted) => {
      let before = foldRoom(events.slice(0, known))
      if (isCompacted) {
        before = compactRoom(before, { min: 1, max: 2 })
      }
      const recorded = events.slice(known).filter(isFact)
      const after = foldRoom(events)
      const since = new Set(recorded.map(({ id }) => id))
      const late = after.facts.find(({ id }) => since.has(id))?.metadata.occurredAt ?? '~'
      const splitPoints = findSplitPoints(before).filter(({ createdAt }) => createdAt < late)
      found += splitPoints.length
      const parts = readParts(events, splitPoints)
      const whole = { history: readHistory(after.facts.map(historyFact)), owners: readOwnerTrail(after.facts.map(toOwnerTrailEntry)) }
      expect(parts.flatMap(({ history }) => history)).toEqual(whole.history)
      expect(parts.flatMap(({ owners }) => owners.items)).toEqual(whole.owners.items)
      expect(parts.flatMap(({ owners }) => owners.gaps)).toEqual(whole.owners.gaps)
    }),
    { numRuns: casesOf(2400) },
  )
  expect(found).toBeGreaterThan(20)
})
