import { describe, expect, it } from 'vitest'
import { maxPendingStreamsWhenSkipping, skipDelivery } from '../../../src/deliveries/engine/skip.js'
import { createDeliveryState, type DeliveryState } from '../../../src/deliveries/engine/delivery-state.js'

const now = '2026-03-26T17:29:16.000Z'
/** Builds a log with one event for each entry in `rooms`. An event's cursor is its position as a string. */
const createLog = (rooms: readonly string[]) => {
  const events = rooms.map((stream, position) => ({
    stream,
    revision: rooms.slice(0, position).filter((room) => room === stream).length,
    position: BigInt(position),
    cursor: String(position),
  }))
  return {
    skip: (state: DeliveryState, position: number) =>
      skipDelivery(state, events[position]!, {
        now,
        locate: async (cursor) => (cursor === 'start' ? -1n : events[Number(cursor)]?.position),
        after: async function* (position) {
          yield* events.slice(Number(position) + 1)
        },
        rest: async function* () {
          yield* events.slice(position + 1).filter(({ stream }) => stream === events[position]!.stream)
        },
      }),
  }
}
const freshRetryState = { failures: 0, since: now, retryAt: now, why: '' }
const failingRetryState = { failures: 3, since: '2026-03-26T17:00:00.000Z', retryAt: '2026-03-26T18:00:00.000Z', why: '500' }

describe('skipping the delivery of an event', () => {
  const log = createLog(['a', 'b', 'a', 'c', 'a', 'b'])

  it('moves the cursor to the skipped event without dropping undelivered events from other rooms', async () => {
    expect(await log.skip(createDeliveryState('start'), 4)).toEqual({
      ...createDeliveryState('4'),
      lanes: {
        b: { ...freshRetryState, after: 'start', upTo: 0, waiting: 1 },
        c: { ...freshRetryState, after: 'start', upTo: 0, waiting: 1 },
      },
    })
  })

  it("schedules the room's remaining events for immediate delivery", async () => {
    const state = { ...createDeliveryState('5'), lanes: { a: { ...failingRetryState, after: 'start', upTo: 2, waiting: 3 } } }
    expect(await log.skip(state, 2)).toEqual({
      ...createDeliveryState('5'),
      lanes: { a: { ...freshRetryState, after: '2', upTo: 2, waiting: 1 } },
    })
    expect(await log.skip(state, 4)).toEqual(createDeliveryState('5'))
  })

  it('changes nothing if the event was already delivered', async () => {
    const state = { ...createDeliveryState('5'), lanes: { a: { ...failingRetryState, after: '2', upTo: 2, waiting: 1 } } }
    expect(await log.skip(state, 1)).toBe(state)
    expect(await log.skip(state, 0)).toBe(state)
  })

  it('fails if the cursor is invalid, or if too many other rooms have earlier events that are still undelivered', async () => {
    expect(await log.skip(createDeliveryState('99'), 1)).toBe('lost')
    const manyRoomsLog = createLog(Array.from({ length: maxPendingStreamsWhenSkipping + 2 }, (_, n) => `room-${n}`))
    expect(await manyRoomsLog.skip(createDeliveryState('start'), maxPendingStreamsWhenSkipping + 1)).toBe('too-far')
    expect(await manyRoomsLog.skip(createDeliveryState('start'), maxPendingStreamsWhenSkipping)).toMatchObject({
      place: String(maxPendingStreamsWhenSkipping),
    })
  })
})
