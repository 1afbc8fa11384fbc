import { expect, it } from 'vitest'
import type { RecordedEvent } from '#store'
import { createRingBuffer, type RingBuffer } from '../src/ring-buffer.js'

const add = (ring: RingBuffer, position: number, weight = 1) =>
  ring.add({ event: {} as RecordedEvent, position: BigInt(position), cursor: String(position), weight })
const listPositions = (ring: RingBuffer) => [...ring.after(-1n)].map(({ cursor }) => Number(cursor))

it('evicts the oldest events when the count limit is exceeded', () => {
  const ring = createRingBuffer({ position: -1n, cursor: '' }, 8)
  for (let n = 0; n < 11; n += 1) {
    add(ring, n)
  }
  expect(listPositions(ring)).toEqual([3, 4, 5, 6, 7, 8, 9, 10])
  expect([ring.covers(1n), ring.covers(2n)]).toEqual([false, true])
})

it('evicts the oldest events when the size limit is exceeded', () => {
  const ring = createRingBuffer({ position: -1n, cursor: '' }, 100)
  for (let n = 0; n < 6; n += 1) {
    add(ring, n, 4 * 1024 * 1024)
  }
  expect(listPositions(ring)).toEqual([2, 3, 4, 5])
  expect([ring.covers(0n), ring.covers(1n)]).toEqual([false, true])
})
