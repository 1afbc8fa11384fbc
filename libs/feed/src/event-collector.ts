import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { Mutex } from '#async'
import { type EventStore, type RecordedEvent } from '#store'
import { toCloudEvent, type CloudEvent } from './cloud-event.js'
import type { CursorResolver, FeedLocation } from './cursor.js'
import { readUnfilteredEventsAfter, createEventMatcher, type FeedFilter } from './filter.js'
import type { RingBuffer } from './ring-buffer.js'

interface CollectorLimits {
  /** The maximum number of events that one read scans. */
  readonly maxScanned: number
  /** The maximum number of events to collect. */
  readonly maxEvents: number
  /** Collecting stops once the serialized events reach this many characters. */
  readonly maxChars: number
}

export interface ScanResult {
  /** Every event up to this location has been scanned. */
  readonly place: FeedLocation
  /** True if the scan reached the end of the available events. */
  readonly isAtEnd: boolean
}

/** Returns a factory for collectors. A collector scans the feed and serializes the matching events until it reaches a limit. */
export const createEventCollectorFactory = (store: EventStore, cursors: CursorResolver, baseUrl: () => string) => {
  const mutex = new Mutex()
  return (filter: FeedFilter, { maxScanned, maxEvents, maxChars }: CollectorLimits, serialize: (event: CloudEvent) => string) => {
    const serializedEvents: string[] = []
    let totalChars = 0
    const isMatch = createEventMatcher(filter)
    const isFull = (): boolean => serializedEvents.length >= maxEvents || totalChars >= maxChars
    const collect = (event: RecordedEvent, cursor: string): void => {
      const serialized = serialize(toCloudEvent(event, cursor, baseUrl()))
      totalChars += serialized.length
      serializedEvents.push(serialized)
    }
    return {
      serializedEvents,
      isFull,
      /** Scans the in-memory buffer of recent events, which all connected readers share. */
      readBuffer: (buffer: RingBuffer, from: FeedLocation): ScanResult => {
        let place = from
        let scanned = 0
        for (const entry of buffer.after(from.position)) {
          if (scanned === maxScanned || isFull()) {
            return { place, isAtEnd: false }
          }
          scanned += 1
          place = entry
          if (isMatch(entry.event)) {
            collect(entry.event, entry.cursor)
          }
        }
        return { place, isAtEnd: true }
      },
      /** @throws StoreUnavailableError */
      readStore: async (buffer: RingBuffer, from: FeedLocation): Promise<ScanResult> => {
        // Start only one scan per event loop iteration, however many readers there are, so that other work can run in between.
        await mutex.runExclusive(yieldToEventLoop)
        // Note where the buffer ends before reading the store. If the read reaches the end of the log, the cursor can safely advance at
        // least to that point.
        const bufferEnd = buffer.last()
        // Skip what the subscription has scanned. On a shared server, that can be very many events of other applications.
        const canSkip = filter.roomId === undefined && from.position >= bufferEnd.position && from.position < buffer.scannedUpTo
        const start = canSkip ? { position: buffer.scannedUpTo } : from
        let encodeCursor: ((event: RecordedEvent) => string) | undefined
        let lastEvent: RecordedEvent | undefined
        let scanned = 0
        for await (const event of await readUnfilteredEventsAfter(store, start, filter, maxScanned)) {
          // Load the cursor encoder only after an event has been read. The encoder depends on the ledger's first event, which may have
          // been written a moment ago.
          encodeCursor ??= await cursors.getEncoder()
          lastEvent = event
          scanned += 1
          if (isMatch(event)) {
            collect(event, encodeCursor(event))
          }
          if (isFull()) {
            break
          }
        }
        const place = lastEvent && encodeCursor ? { position: lastEvent.position, cursor: encodeCursor(lastEvent) } : from
        const isAtEnd = scanned < maxScanned && !isFull()
        return { place: isAtEnd && bufferEnd.position > place.position ? bufferEnd : place, isAtEnd }
      },
    }
  }
}
export type EventCollectorFactory = ReturnType<typeof createEventCollectorFactory>
