import type { RecordedEvent } from '#store'
import type { FeedLocation } from './cursor.js'

export interface BufferedEvent extends FeedLocation {
  readonly event: RecordedEvent
  /** The approximate size in bytes. */
  readonly weight: number
}

/** The approximate memory limit in bytes. */
const maxWeight = 16 * 1024 * 1024

/** Buffers the newest events in the log. When the buffer exceeds its count or size limit, it evicts the oldest events. */
export const createRingBuffer = (from: FeedLocation, maxEntries: number) => {
  const entries: BufferedEvent[] = []
  let weight = 0
  /** The buffer contains every event after this position. */
  let startPosition = from.position
  let last = from

  const evictOldest = (): void => {
    let evicted = 0
    while (entries.length - evicted > maxEntries || (weight > maxWeight && evicted < entries.length)) {
      startPosition = entries[evicted]!.position
      weight -= entries[evicted]!.weight
      evicted += 1
    }
    entries.splice(0, evicted)
  }

  return {
    /** The subscription found no room event between the last entry and this log position. */
    scannedUpTo: -1n,
    add: (entry: BufferedEvent): void => {
      entries.push(entry)
      weight += entry.weight
      last = entry
      // Evict in batches. Removing entries one at a time would shift the whole array on every call.
      if (entries.length > maxEntries * 1.25 || weight > maxWeight * 1.25) {
        evictOldest()
      }
    },
    /** Returns the location of the newest event added, or the initial location if none has been added. */
    last: (): FeedLocation => last,
    /** Returns true if every event after the position is in the buffer or has yet to arrive. */
    covers: (position: bigint): boolean => position >= startPosition,
    *after(position: bigint): Generator<BufferedEvent> {
      // Search from the end, because most readers are nearly caught up.
      const first = entries.findLastIndex((entry) => entry.position <= position) + 1
      for (let index = first; index < entries.length; index += 1) {
        yield entries[index]!
      }
    },
  }
}
export type RingBuffer = ReturnType<typeof createRingBuffer>
