/** Estimates the memory of a room's state, so that caches can have a budget in bytes. */
import type { RoomEvent } from '../events/events.js'

/** Covers an event or an operation with ordinary values. */
export const bytesPerItem = 800
const ordinaryValueBytes = 500
const bytesPerValue = 16

/** One character outside Latin-1 makes V8 store the whole string with two bytes for each character. */
const estimateStringBytes = (text: string): number => text.length * (/[\u0100-\uffff]/.test(text) ? 2 : 1)

/** Estimates the size of a JSON value. */
export const estimateValueBytes = (value: unknown): number => {
  if (typeof value !== 'object' || value === null) {
    return bytesPerValue + (typeof value === 'string' ? estimateStringBytes(value) : 0)
  }
  return Object.entries(value).reduce((sum, [key, item]) => sum + key.length + estimateValueBytes(item), bytesPerValue)
}

/** Returns the size of a fact's data, or undefined if it is ordinary. */
export const measureLargeData = (data: object): number | undefined => {
  const bytes = estimateValueBytes(data)
  return bytes > ordinaryValueBytes ? bytes : undefined
}

export const sumLargeDataBytes = (events: readonly Pick<RoomEvent, 'largeDataBytes'>[]): number =>
  events.reduce((sum, { largeDataBytes = 0 }) => sum + largeDataBytes, 0)

export const estimateEventsBytes = (events: readonly Pick<RoomEvent, 'largeDataBytes'>[]): number =>
  events.length * bytesPerItem + sumLargeDataBytes(events)
