import type { RecordedEvent } from '#store'
import type { FeedLocation } from './cursor.js'

export interface BufferedEvent extends FeedLocation {
  readonly event: RecordedEvent
  /** Bytes that it takes, roughly. */
  readonly weight: number
}

/** Bytes, roughly. */
const maxWeight = 16 * 1024 * 1024

/** The newest events of the log, as many as may be held; the oldest make room. */
export const createRingBuffer = (from: FeedLocation, maxEntries: number) => {
  const entries: BufferedEvent[] = []
  let weight = 0
  /** Everything newer than this is held. */
  let floor = from.position
  let last = from

  const makeRoom = (): void => {
    let gone = 0
    while (entries.length - gone > maxEntries || (weight > maxWeight && gone < entries.length)) {
      floor = entries[gone]!.position
      weight -= entries[gone]!.weight
      gone += 1
    }
    entries.splice(0, gone)
  }

  return {
    add: (entry: BufferedEvent): void => {
      entries.push(entry)
      weight += entry.weight
      last = entry
      // To let them go one by one would move all the others each time.
      if (entries.length > maxEntries * 1.25 || weight > maxWeight * 1.25) {
        makeRoom()
      }
    },
    /** The newest place that was looked at. */
    last: (): FeedLocation => last,
    /** True if every event after the position is held, or has yet to come. */
    covers: (position: bigint): boolean => position >= floor,
    *after(position: bigint): Generator<BufferedEvent> {
      // Most readers are near the end.
      const first = entries.findLastIndex((entry) => entry.position <= position) + 1
      for (let index = first; index < entries.length; index += 1) {
        yield entries[index]!
      }
    },
  }
}
export type RingBuffer = ReturnType<typeof createRingBuffer>
