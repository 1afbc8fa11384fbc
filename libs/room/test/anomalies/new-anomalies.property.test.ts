import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { findNewAnomalies, findRoomAnomalies, evolveRoom, initialRoom } from '../../src/index.js'
import { recordedRooms } from '../recorded-rooms.js'
import { casesOf } from '../../../../test/support/random-cases.js'

const lateMs = 60_000
describe('anomalies of a room that grows', () => {
  it('given any events that come in, when they are looked at alone, then with those before they are what the whole room shows', () => {
    let alone = 0
    fc.assert(
      fc.property(recordedRooms, fc.integer({ min: 1, max: 3 }), (events, atOnce) => {
        let room = initialRoom
        for (let from = 0; from < events.length; from += atOnce) {
          const next = evolveRoom(room, events.slice(from, from + atOnce))
          const whole = findRoomAnomalies('r', next, { lateMs })
          const added = findNewAnomalies('r', room, next, { lateMs })
          if (added) {
            alone += 1
          }
          const kept = added ? [...added, ...findRoomAnomalies('r', room, { lateMs })] : whole
          expect(kept.toSorted(byText)).toEqual(whole.toSorted(byText))
          room = next
        }
      }),
      { numRuns: casesOf(2000) },
    )
    expect(alone).toBeGreaterThan(casesOf(2000))
  })
})

const byText = (a: unknown, b: unknown): number => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)
