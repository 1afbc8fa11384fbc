import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  findRoomAnomalies,
  buildBroadcasts,
  evolveCachedRoom,
  buildRecentBroadcasts,
  computeCachedRoomFlags,
  computeRoomFlags,
  findRecentAnomalies,
  findRecentLifeBounds,
  foldRoom,
  initialRoomState,
  needsReconciliation,
  getRoomOwnerships,
  FullHistoryRequiredError,
  compactRoom,
  findUnreportedChanges,
  toRoomView,
  type RoomEvent,
  type RoomState,
} from '../../src/index.js'
import { created, fact, ownerChanged, requested, updated } from '../support/fixtures.js'
import { arbitraryLongRooms } from '../support/recorded-rooms.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const limits = { min: 1, max: 2 }

/** Returns the rows that the room index would store for a room, by key. */
const getIndexRows = (
  state: RoomState,
  toBroadcasts = buildRecentBroadcasts,
  toAnomalies = findRecentAnomalies,
): ReadonlyMap<string, string> =>
  new Map(
    [
      ...getRoomOwnerships('r', state).map((row) => [`ownership ${row.account} ${row.since} ${row.eventId}`, row]),
      ...toBroadcasts('r', state).map((row) => [`broadcast ${row.life}`, row]),
      ...findUnreportedChanges(state).map((row) => [`unreported ${row.eventId}`, row]),
      ...toAnomalies('r', state, { lateMs: 60_000 }).map((row) => [`anomaly ${row.kind} ${row.eventIds.at(-1)}`, row]),
    ].map(([key, row]) => [key as string, JSON.stringify(row)]),
  )

/** Applies events, falling back to the full history if necessary. Returns the state before and after the events. */
const applyEvents = (state: RoomState, events: readonly RoomEvent[], from: number, to: number): readonly [RoomState, RoomState] => {
  try {
    return [state, evolveCachedRoom(state, events.slice(from, to))]
  } catch (error) {
    if (!(error instanceof FullHistoryRequiredError)) {
      throw error
    }
    return [foldRoom(events.slice(0, from)), foldRoom(events.slice(0, to))]
  }
}

describe('compactRoom', () => {
  it('produces the same state and index rows as the full history, even when applied repeatedly', async () => {
    let compactions = 0
    await fc.assert(
      fc.property(arbitraryLongRooms, fc.integer({ min: 1, max: 9 }), (events, batchSize) => {
        let room = initialRoomState
        const rows = new Map<string, string>()
        for (let from = 0; from < events.length; from += batchSize) {
          const [before, after] = applyEvents(room, events, from, from + batchSize)
          const [oldRows, newRows] = [getIndexRows(before), getIndexRows(after)]
          for (const [key, row] of oldRows) {
            if (!newRows.has(key) && rows.get(key) === row) {
              rows.delete(key)
            }
          }
          for (const [key, row] of newRows) {
            if (oldRows.get(key) !== row) {
              rows.set(key, row)
            }
          }
          const fullState = foldRoom(events.slice(0, from + batchSize))
          room = compactRoom(after, limits)
          if (room.snapshot && room !== after) {
            compactions += 1
          }
          for (const state of [after, room]) {
            expect(toRoomView('r', state)).toEqual(toRoomView('r', fullState))
            // These must match exactly: any difference is treated as corruption, and each broadcast is written to the index unchanged.
            expect(state.life).toEqual(fullState.life)
            expect(buildBroadcasts('r', fullState)).toEqual(expect.arrayContaining([...buildRecentBroadcasts('r', state)]))
            expect(findRecentLifeBounds(state, state.life?.life)).toEqual(findRecentLifeBounds(fullState, state.life?.life))
            expect(needsReconciliation(state)).toBe(needsReconciliation(fullState))
            expect(computeCachedRoomFlags(state)).toEqual(computeRoomFlags(fullState))
          }
          expect([...rows].toSorted()).toEqual([...getIndexRows(fullState, buildBroadcasts, findRoomAnomalies)].toSorted())
        }
      }),
      { numRuns: scaleCaseCount(300) },
    )
    expect(compactions).toBeGreaterThan(scaleCaseCount(300))
  })

  it("does not make a command's callback count as missing by removing it", () => {
    const events = [
      created('anna', { category: [1] }).at(0),
      requested('RoomUpdateRequested', 'edit', { roomName: 'New', category: [] }, 1_000),
      updated({ roomName: 'New' }).at(1_100, { operationId: 'edit' }),
      ...[2, 3, 4, 5].map((second) => updated({ roomName: `Title ${second}` }).at(second * 1_000)),
    ].map((event, revision) => ({ ...event, revision }))
    const finding = updated({ category: [] }).at(20_000, { source: 'reconciliation', operationId: 'edit' }, { revision: events.length })

    const room = evolveCachedRoom(compactRoom(foldRoom(events), limits), [finding])

    expect(room.facts.map(({ id }) => id)).not.toContain(events[2].id)
    expect(findUnreportedChanges(room)).toEqual([])
  })

  it('preserves the state of a room with 200,000 events', () => {
    const facts = Array.from({ length: 200_000 }, (_, n) =>
      fact(updated({ roomName: `${n}` }), n * 1000, {}, { revision: n + 1, id: `${n}` }),
    )
    const room = foldRoom([created('anna').at(0, {}, { revision: 0 }), ...facts])
    const { facts: retainedFacts, life } = compactRoom(room)
    expect(retainedFacts.length).toBeLessThan(64)
    expect(life).toEqual(room.life)
  })

  it('does not compact simultaneous owner changes until a later change determines their order', () => {
    // Compaction retains more events in a room with high revisions, so do not use the fixtures' shared counter.
    const numberFrom = (first: number, events: readonly RoomEvent[]) => events.map((event, n) => ({ ...event, revision: first + n }))
    const tiedChanges = [ownerChanged(undefined, 'ben').at(1_000), ownerChanged(undefined, 'dora').at(1_000)]
    const room = foldRoom(numberFrom(0, [created('anna').at(0), ...tiedChanges, updated({ roomName: 'later' }).at(2_000)]))
    expect(compactRoom(room, limits).snapshot).toBeUndefined()
    const owners = ['ben', 'emil', 'fred', 'gina', 'hugo', 'ida', 'jon']
    const laterChanges = owners.slice(1).map((to, n) => ownerChanged(owners[n], to).at(3_000 + n * 1_000))
    const resolvedRoom = evolveCachedRoom(room, numberFrom(4, laterChanges))
    expect(compactRoom(resolvedRoom, limits).snapshot).toBeDefined()
  })
})
