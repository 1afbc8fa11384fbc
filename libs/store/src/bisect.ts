import type { RecordedEvent } from './event.js'
import type { EventStore } from './event-store.js'

/**
 * Finds a place in a stream by halves.
 * @param isBefore true for the first events of the stream, up to the place, and false from there on
 * @returns revision of the first event that is not before it; the one after the last event where all are
 * @throws StoreUnavailable
 */
export const bisectStream = async (store: EventStore, stream: string, isBefore: (event: RecordedEvent) => boolean): Promise<number> => {
  const [last] = await Array.fromAsync(store.readStream(stream, { direction: 'backwards', limit: 1 }))
  let low = 0
  let high = last ? last.revision + 1 : 0
  while (low < high) {
    const middle = (low + high) >> 1
    const [event] = await Array.fromAsync(store.readStream(stream, { from: middle, limit: 1 }))
    if (event && isBefore(event)) {
      low = middle + 1
    } else {
      high = middle
    }
  }
  return low
}
