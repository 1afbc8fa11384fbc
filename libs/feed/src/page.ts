import type { CollectorFactory } from './event-collector.js'
import type { FeedLocation } from './cursor.js'
import type { FeedFilter } from './filter.js'
import type { LogTail } from './log-tail.js'

/** One page looks at no more events than this: a filter that few events pass must not delay the answer forever. */
const maxScanned = 50_000
const scannedAtOnce = 1_000
const maxPageSize = 4 * 1024 * 1024

export interface FeedPageOptions {
  readonly from: FeedLocation
  readonly filter: FeedFilter
  readonly limit: number
  /** How long to wait, in milliseconds, where there is nothing yet. */
  readonly waitMs: number
  /** Ends the waiting: the answer is then what there is. */
  readonly signal: AbortSignal
}

export interface FeedPage {
  /** CloudEvents as JSON texts. */
  readonly events: readonly string[]
  /** The place to read on from: after the last event, or further if the events looked at after it were filtered out. */
  readonly place: FeedLocation
}

/** @throws StoreUnavailable */
export const readFeedPage = async (
  tail: LogTail,
  collect: CollectorFactory,
  { from, filter, limit, waitMs, signal }: FeedPageOptions,
): Promise<FeedPage> => {
  const deadline = performance.now() + waitMs
  const { texts: events, isFull, readRing, readStore } = collect(filter, { scan: scannedAtOnce, limit, size: maxPageSize }, JSON.stringify)
  let place = from
  // The ring is a moment behind the store: a client that has just written, and asks, shall find it.
  let confirmed = false
  for (let looked = 0; looked < maxScanned;) {
    const ring = await tail.getBuffer()
    const live = ring.covers(place.position) && (confirmed || ring.last().position > place.position)
    const reached = live ? readRing(ring, place) : await readStore(ring, place)
    place = reached.place
    if (isFull()) {
      break
    }
    if (!reached.end) {
      looked += scannedAtOnce
      continue
    }
    if (live && !confirmed) {
      continue
    }
    confirmed = true
    const leftMs = deadline - performance.now()
    if (events.length > 0 || leftMs <= 0 || signal.aborted) {
      break
    }
    if (ring.last().position <= place.position) {
      await tail.waitForChange(signal, leftMs)
    }
  }
  return { events, place }
}
