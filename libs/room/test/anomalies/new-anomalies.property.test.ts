import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { findNewAnomalies, findRoomAnomalies, hasDisownedCallback, evolveRoom, foldRoom, initialRoomState } from '../../src/index.js'
import { at, created, observed, ownerChanged, recorded, requested } from '../support/fixtures.js'
import { arbitraryRecordedRooms } from '../support/recorded-rooms.js'
import { scaleCaseCount } from '../../../../test/support/runner/random-cases.js'

const lateMs = 60_000
describe('findNewAnomalies', () => {
  it("returns the same anomalies as a search of the room's full history", async () => {
    let incrementalSearches = 0
    await fc.assert(
      fc.property(arbitraryRecordedRooms, fc.integer({ min: 1, max: 3 }), (events, batchSize) => {
        let room = initialRoomState
        for (let from = 0; from < events.length; from += batchSize) {
          const next = evolveRoom(room, events.slice(from, from + batchSize))
          const allAnomalies = findRoomAnomalies('r', next, { lateMs })
          const newAnomalies = findNewAnomalies('r', room, next, { lateMs })
          if (newAnomalies) {
            incrementalSearches += 1
          }
          const accumulatedAnomalies = newAnomalies ? [...newAnomalies, ...findRoomAnomalies('r', room, { lateMs })] : allAnomalies
          expect(accumulatedAnomalies.toSorted(compareByJson)).toEqual(allAnomalies.toSorted(compareByJson))
          room = next
        }
      }),
      { numRuns: scaleCaseCount(2000) },
    )
    expect(incrementalSearches).toBeGreaterThan(scaleCaseCount(2000))
  })

  it("asks for a full search if a callback moves its command's OK finding", () => {
    const events = [
      created('anna').at(0),
      ownerChanged(undefined, 'ben').at(1_000, { source: 'reconciliation', timeSource: 'received', operationId: 'op' }),
      requested('OwnerChangeRequested', 'op', { newOwner: 'carla' }, 200_000),
      ownerChanged('ben', 'anna').at(2_000, { operationId: 'op' }),
    ].map((event, revision) => ({ ...event, revision }))
    const room = foldRoom(events.slice(0, -1))

    expect(findNewAnomalies('r', room, evolveRoom(room, events.slice(-1)), { lateMs })).toBeUndefined()
  })
})

describe('hasDisownedCallback', () => {
  it('reports the rejection of a command whose callback arrived after its check, but only once', () => {
    const rejection = { operationId: 'op', vendor: { errorCode: 100002 } }
    const events = [
      created('anna').at(0),
      requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 1_000),
      observed(true, 'ben').at(2_000, { source: 'reconciliation', timeSource: 'observed', operationId: 'op' }),
      ownerChanged('anna', 'ben').at(1_100, { operationId: 'op' }),
      recorded({ type: 'RequestRejected', data: rejection }, { source: 'command', occurredAt: at(3_000), recordedAt: at(3_000) }),
    ].map((event, revision) => ({ ...event, revision }))
    const [before, after] = [foldRoom(events.slice(0, -1)).operations, foldRoom(events).operations]

    expect(hasDisownedCallback(before, after)).toBe(true)
    expect(hasDisownedCallback(after, [...after])).toBe(false)
  })
})

const compareByJson = (a: unknown, b: unknown): number => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)
