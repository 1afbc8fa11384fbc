import type { RecordedEvent } from '../port/event.js'
import type { EventLog } from '../port/event-store.js'

/**
 * Runs a binary search over a stream.
 *
 * @param isBefore Must return true for all events before the target, and false for the target and all later events.
 * @returns The revision of the first event for which `isBefore` is false, or the stream's next revision if there is no such event.
 * @throws StoreUnavailableError
 */
export const bisectStream = async (store: EventLog, stream: string, isBefore: (event: RecordedEvent) => boolean): Promise<number> => {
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
