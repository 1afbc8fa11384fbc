import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  findRoomAnomalies,
  buildBroadcasts,
  evolveRoom,
  computeRoomFlags,
  foldRoom,
  initialRoom,
  needsReconciliation,
  getRoomOwnerships,
  FullHistoryRequired,
  compactRoom,
  findUnreportedChanges,
  toRoomView,
  type RoomEvent,
  type RoomState,
} from '../src/index.js'
import { created, fact, ownerChanged, updated } from './fixtures.js'
import { longRooms } from './recorded-rooms.js'
import { casesOf } from '../../../test/support/random-cases.js'

const held = { min: 1, max: 2 }

/** What a list has of a room, by keys. */
const rowsOf = (state: RoomState): ReadonlyMap<string, string> =>
  new Map(
    [
      ...getRoomOwnerships('r', state).map((row) => [`ownership ${row.account} ${row.since} ${row.eventId}`, row]),
      ...buildBroadcasts('r', state).map((row) => [`broadcast ${row.life}`, row]),
      ...findUnreportedChanges(state).map((row) => [`unreported ${row.eventId}`, row]),
      ...findRoomAnomalies('r', state, { lateMs: 60_000 }).map((row) => [`anomaly ${row.kind} ${row.eventIds.at(-1)}`, row]),
    ].map(([key, row]) => [key as string, JSON.stringify(row)]),
  )

/** Folds on; a room that was reduced is read whole where that is needed. @returns the room before the events, and after them */
const foldOn = (state: RoomState, events: readonly RoomEvent[], from: number, to: number): readonly [RoomState, RoomState] => {
  try {
    return [state, evolveRoom(state, events.slice(from, to))]
  } catch (error) {
    if (!(error instanceof FullHistoryRequired)) {
      throw error
    }
    return [foldRoom(events.slice(0, from)), foldRoom(events.slice(0, to))]
  }
}

describe('a room of which only the newest facts are held', () => {
  it('given any room that is reduced again and again, then it and its rows are those of the whole room', () => {
    let reduced = 0
    fc.assert(
      fc.property(longRooms, fc.integer({ min: 1, max: 9 }), (events, atOnce) => {
        let room = initialRoom
        const rows = new Map<string, string>()
        for (let from = 0; from < events.length; from += atOnce) {
          const [before, after] = foldOn(room, events, from, from + atOnce)
          const [old, now] = [rowsOf(before), rowsOf(after)]
          for (const [key, row] of old) {
            if (!now.has(key) && rows.get(key) === row) {
              rows.delete(key)
            }
          }
          for (const [key, row] of now) {
            if (old.get(key) !== row) {
              rows.set(key, row)
            }
          }
          const whole = foldRoom(events.slice(0, from + atOnce))
          room = compactRoom(after, held)
          if (room.snapshot && room !== after) {
            reduced += 1
          }
          for (const state of [after, room]) {
            expect(toRoomView('r', state)).toEqual(toRoomView('r', whole))
            // A difference would be taken for damage, and each broadcast is written as it is found.
            expect(state.life).toEqual(whole.life)
            expect(buildBroadcasts('r', whole)).toEqual(expect.arrayContaining([...buildBroadcasts('r', state)]))
            expect(needsReconciliation(state)).toBe(needsReconciliation(whole))
            expect(computeRoomFlags(state)).toEqual(computeRoomFlags(whole))
          }
          expect([...rows].toSorted()).toEqual([...rowsOf(whole)].toSorted())
        }
      }),
      { numRuns: casesOf(300) },
    )
    expect(reduced).toBeGreaterThan(casesOf(300))
  })

  it('given a room of very many facts in one life, when it is reduced, then it says the same', () => {
    const facts = Array.from({ length: 200_000 }, (_, n) =>
      fact(updated({ roomName: `${n}` }), n * 1000, {}, { revision: n + 1, id: `${n}` }),
    )
    const room = foldRoom([created('anna').at(0, {}, { revision: 0 }), ...facts])
    const { facts: sorted, life } = compactRoom(room)
    expect(sorted.length).toBeLessThan(64)
    expect(life).toEqual(room.life)
  })

  it('given two changes of owner in one millisecond, whose order the next one decides, then they are held until newer ones have come', () => {
    const tied = [ownerChanged(undefined, 'ben').at(1_000), ownerChanged(undefined, 'dora').at(1_000)]
    const room = foldRoom([created('anna').at(0), ...tied, updated({ roomName: 'later' }).at(2_000)])
    expect(compactRoom(room, held).snapshot).toBeUndefined()
    const owners = ['ben', 'emil', 'fred', 'gina', 'hugo', 'ida', 'jon']
    const later = owners.slice(1).map((to, n) => ownerChanged(owners[n], to).at(3_000 + n * 1_000))
    const decided = evolveRoom(room, later)
    expect(compactRoom(decided, held).snapshot).toBeDefined()
  })
})
