import fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  cutsIn,
  foldRoom,
  isFact,
  readHistory,
  readOwnerTrail,
  reduceRoom,
  standingAt,
  trailEntryOf,
  type Cut,
  type RoomEvent,
} from '../src/index.js'
import { historyFact } from './given.js'
import { longRooms } from './recorded-rooms.js'
import { casesOf } from '../../../test/support/random-cases.js'

/** What is read of each part of a room, one after another. */
const readParts = (events: readonly RoomEvent[], cuts: readonly Cut[]) =>
  [undefined, ...cuts].map((cut, index) => {
    const to = cuts[index]?.revision ?? Infinity
    const { sorted } = foldRoom(events.filter(({ revision }) => revision >= (cut?.revision ?? 0) && revision < to))
    const from = cut && standingAt(cut)
    return { history: readHistory(sorted.map(historyFact), {}, from), owners: readOwnerTrail(sorted.map(trailEntryOf), {}, from) }
  })

it('given any room that is cut between its lives, then the parts have the history, the owners and the gaps of the whole', () => {
  let found = 0
  fc.assert(
    fc.property(longRooms, fc.nat(60), fc.boolean(), (events, known, isReduced) => {
      let before = foldRoom(events.slice(0, known))
      if (isReduced) before = reduceRoom(before, { min: 1, max: 2 })
      const recorded = events.slice(known).filter(isFact)
      const after = foldRoom(events)
      const since = new Set(recorded.map(({ id }) => id))
      const late = after.sorted.find(({ id }) => since.has(id))?.metadata.occurredAt ?? '~'
      const cuts = cutsIn(before).filter(({ createdAt }) => createdAt < late)
      found += cuts.length
      const parts = readParts(events, cuts)
      const whole = { history: readHistory(after.sorted.map(historyFact)), owners: readOwnerTrail(after.sorted.map(trailEntryOf)) }
      expect(parts.flatMap(({ history }) => history)).toEqual(whole.history)
      expect(parts.flatMap(({ owners }) => owners.items)).toEqual(whole.owners.items)
      expect(parts.flatMap(({ owners }) => owners.gaps)).toEqual(whole.owners.gaps)
    }),
    { numRuns: casesOf(2400) },
  )
  expect(found).toBeGreaterThan(20)
})
