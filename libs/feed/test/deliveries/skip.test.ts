import { describe, expect, it } from 'vitest'
import { maxStreamsPassedBySkip, skipDelivery } from '../../src/deliveries/skip.js'
import { createDeliveryState, type DeliveryState } from '../../src/deliveries/delivery-state.js'

const now = '2026-03-26T17:29:16.000Z'
/** A log of rooms; an event's cursor is its position as text. */
const logOf = (rooms: readonly string[]) => {
  const events = rooms.map((stream, position) => ({
    stream,
    revision: rooms.slice(0, position).filter((room) => room === stream).length,
    position: BigInt(position),
    cursor: String(position),
  }))
  return {
    skip: (standing: DeliveryState, position: number) =>
      skipDelivery(standing, events[position]!, {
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
const fresh = { failures: 0, since: now, retryAt: now, why: '' }
const failing = { failures: 3, since: '2026-03-26T17:00:00.000Z', retryAt: '2026-03-26T18:00:00.000Z', why: '500' }

describe('an event that is skipped', () => {
  const log = logOf(['a', 'b', 'a', 'c', 'a', 'b'])

  it('given it lies ahead, then the place moves there, and what is passed of other rooms waits', async () => {
    expect(await log.skip(createDeliveryState('start'), 4)).toEqual({
      ...createDeliveryState('4'),
      lanes: { b: { ...fresh, after: 'start', upTo: 0, waiting: 1 }, c: { ...fresh, after: 'start', upTo: 0, waiting: 1 } },
    })
  })

  it('given its room waits, then what follows in the room is tried at once', async () => {
    const waits = { ...createDeliveryState('5'), lanes: { a: { ...failing, after: 'start', upTo: 2, waiting: 3 } } }
    expect(await log.skip(waits, 2)).toEqual({ ...createDeliveryState('5'), lanes: { a: { ...fresh, after: '2', upTo: 2, waiting: 1 } } })
    expect(await log.skip(waits, 4)).toEqual(createDeliveryState('5'))
  })

  it('given it is delivered, then nothing changes', async () => {
    const standing = { ...createDeliveryState('5'), lanes: { a: { ...failing, after: '2', upTo: 2, waiting: 1 } } }
    expect(await log.skip(standing, 1)).toBe(standing)
    expect(await log.skip(standing, 0)).toBe(standing)
  })

  it('given the place is unknown, or many rooms would be passed, then it is refused', async () => {
    expect(await log.skip(createDeliveryState('99'), 1)).toBe('lost')
    const wide = logOf(Array.from({ length: maxStreamsPassedBySkip + 2 }, (_, n) => `room-${n}`))
    expect(await wide.skip(createDeliveryState('start'), maxStreamsPassedBySkip + 1)).toBe('too-far')
    expect(await wide.skip(createDeliveryState('start'), maxStreamsPassedBySkip)).toMatchObject({ place: String(maxStreamsPassedBySkip) })
  })
})
