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

/** What is read of each part of a room, one after another. */
const readParts = (events: readonly RoomEvent[], cuts: readonly SplitPoint[]) =>
  [undefined, ...cuts].map((cut, index) => {
    const to = cuts[index]?.revision ?? Infinity
    const { facts: sorted } = foldRoom(events.filter(({ revision }) => revision >= (cut?.revision ?? 0) && revision < to))
    const from = cut && getLifecycleAtSplit(cut)
    return { history: readHistory(sorted.map(historyFact), {}, from), owners: readOwnerTrail(sorted.map(toOwnerTrailEntry), {}, from) }
  })

it('given any room that is cut between its lives, then the parts have the history, the owners and the gaps of the whole', () => {
  let found = 0
  fc.assert(
    fc.property(longRooms, fc.nat(60), fc.boolean(), (events, known, isReduced) => {
      let before = foldRoom(events.slice(0, known))
      if (isReduced) {
        before = compactRoom(before, { min: 1, max: 2 })
      }
      const recorded = events.slice(known).filter(isFact)
      const after = foldRoom(events)
      const since = new Set(recorded.map(({ id }) => id))
      const late = after.facts.find(({ id }) => since.has(id))?.metadata.occurredAt ?? '~'
      const cuts = findSplitPoints(before).filter(({ createdAt }) => createdAt < late)
      found += cuts.length
      const parts = readParts(events, cuts)
      const whole = { history: readHistory(after.facts.map(historyFact)), owners: readOwnerTrail(after.facts.map(toOwnerTrailEntry)) }
      expect(parts.flatMap(({ history }) => history)).toEqual(whole.history)
      expect(parts.flatMap(({ owners }) => owners.items)).toEqual(whole.owners.items)
      expect(parts.flatMap(({ owners }) => owners.gaps)).toEqual(whole.owners.gaps)
    }),
    { numRuns: casesOf(2400) },
  )
  expect(found).toBeGreaterThan(20)
})
