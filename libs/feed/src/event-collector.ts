import { setImmediate as nextRound } from 'node:timers/promises'
import { KeyedMutex } from '#async'
import { type EventStore, type RecordedEvent } from '#store'
import { toCloudEvent, type CloudEvent } from './cloud-event.js'
import type { CursorResolver, FeedLocation } from './cursor.js'
import { readUnfilteredEventsAfter, createEventMatcher, type FeedFilter } from './filter.js'
import type { RingBuffer } from './ring-buffer.js'

interface Limits {
  /** The most events to look at in one reading. */
  readonly scan: number
  /** The most events to take. */
  readonly limit: number
  /** About as many characters are enough. */
  readonly size: number
}

export interface ScanResult {
  /** Everything up to here has been looked at. */
  readonly place: FeedLocation
  /** Nothing more stood behind it. */
  readonly end: boolean
}

/** @returns makes a collector, which reads stretches of the feed and keeps the wanted events as text until there is enough */
export const createCollectorFactory = (store: EventStore, cursors: CursorResolver, address: () => string) => {
  const mutex = new KeyedMutex()
  return (filter: FeedFilter, { scan, limit, size }: Limits, toText: (event: CloudEvent) => string) => {
    const texts: string[] = []
    let taken = 0
    const isWanted = createEventMatcher(filter)
    const isFull = (): boolean => texts.length >= limit || taken >= size
    const take = (event: RecordedEvent, cursor: string): void => {
      const text = toText(toCloudEvent(event, cursor, address()))
      taken += text.length
      texts.push(text)
    }
    return {
      texts,
      isFull,
      /** Reads out of the memory that live readers share. */
      readRing: (ring: RingBuffer, from: FeedLocation): ScanResult => {
        let place = from
        let looked = 0
        for (const entry of ring.after(from.position)) {
          if (looked === scan || isFull()) {
            return { place, end: false }
          }
          looked += 1
          place = entry
          if (isWanted(entry.event)) {
            take(entry.event, entry.cursor)
          }
        }
        return { place, end: true }
      },
      /** @throws StoreUnavailable */
      readStore: async (ring: RingBuffer, from: FeedLocation): Promise<ScanResult> => {
        // One stretch a round of the event loop, however many readers there are: in between, the process gets to its other work.
        await mutex.runExclusive('read', nextRound)
        // Taken before the read begins: a reader that then reaches the end is past everything that the ring had seen.
        const seen = ring.last()
        let cursorOf: ((event: RecordedEvent) => string) | undefined
        let last: RecordedEvent | undefined
        let looked = 0
        for await (const event of await readUnfilteredEventsAfter(store, from, filter, scan)) {
          // Not before: the ledger's first event may have been written a moment ago.
          cursorOf ??= await cursors.getEncoder()
          last = event
          looked += 1
          if (isWanted(event)) {
            take(event, cursorOf(event))
          }
          if (isFull()) {
            break
          }
        }
        const place = last && cursorOf ? { position: last.position, cursor: cursorOf(last) } : from
        const end = looked < scan && !isFull()
        return { place: end && seen.position > place.position ? seen : place, end }
      },
    }
  }
}
export type CollectorFactory = ReturnType<typeof createCollectorFactory>
