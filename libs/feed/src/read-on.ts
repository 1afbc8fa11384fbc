import { setImmediate as nextRound } from 'node:timers/promises'
import { createTurns, type EventStore, type RecordedEvent } from '#store'
import type { Cursors, Place } from './cursor.js'
import { readAfter, wants, type FeedFilter } from './filter.js'
import type { Ring } from './ring.js'

interface CollectorOptions {
  readonly filter: FeedFilter
  /** The most events to look at in one reading. */
  readonly scan: number
  /** The most events to take. */
  readonly limit: number
  /** About as many characters are enough. */
  readonly size: number
  readonly toText: (event: RecordedEvent, cursor: string) => string
}

/** Collects events as text until there is enough. */
export const createCollector = ({ filter, scan, limit, size, toText }: CollectorOptions) => {
  const texts: string[] = []
  let taken = 0
  return {
    texts,
    roomId: filter.roomId,
    scan,
    wants: wants(filter),
    take: (event: RecordedEvent, cursor: string): void => {
      const text = toText(event, cursor)
      taken += text.length
      texts.push(text)
    },
    isFull: (): boolean => texts.length >= limit || taken >= size,
  }
}
export type Collector = ReturnType<typeof createCollector>

export interface Reached {
  /** Everything up to here has been looked at. */
  readonly place: Place
  /** Nothing more stood behind it. */
  readonly end: boolean
}

/** Reads a stretch of the feed out of the memory that live readers share. */
export const readRing = (ring: Ring, from: Place, { wants, scan, take, isFull }: Collector): Reached => {
  let place = from
  let looked = 0
  for (const entry of ring.after(from.position)) {
    if (looked === scan || isFull()) return { place, end: false }
    looked += 1
    place = entry
    if (wants(entry.event)) take(entry.event, entry.cursor)
  }
  return { place, end: true }
}

export const createStoreReading = (store: EventStore, cursors: Cursors) => {
  const { inTurn } = createTurns()
  /** @throws StoreUnavailable */
  return async (ring: Ring, from: Place, collector: Collector): Promise<Reached> => {
    const { wants, scan, take, isFull } = collector
    // One stretch a round of the event loop, however many readers there are: in between, the process gets to its other work.
    await inTurn('read', nextRound)
    // Taken before the read begins: a reader that then reaches the end is past everything that the ring had seen.
    const seen = ring.last()
    let cursorOf: ((event: RecordedEvent) => string) | undefined
    let last: RecordedEvent | undefined
    let looked = 0
    for await (const event of await readAfter(store, from, collector, scan)) {
      // Not before: the ledger's first event may have been written a moment ago.
      cursorOf ??= await cursors.writer()
      last = event
      looked += 1
      if (wants(event)) take(event, cursorOf(event))
      if (isFull()) break
    }
    const place = last && cursorOf ? { position: last.position, cursor: cursorOf(last) } : from
    const end = looked < scan && !isFull()
    return { place: end && seen.position > place.position ? seen : place, end }
  }
}
export type StoreReading = ReturnType<typeof createStoreReading>
