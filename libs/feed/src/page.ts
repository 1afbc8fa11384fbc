import type { FeedLocation } from './cursor.js'
import type { EventCollectorFactory } from './event-collector.js'
import type { FeedFilter } from './filter.js'
import type { LogTail } from './log-tail.js'

/** Limits the events scanned for one page, so that a filter with few matches cannot delay the response indefinitely. */
const maxScannedPerPage = 50_000
const maxScannedPerRead = 1_000
const maxPageChars = 4 * 1024 * 1024

export interface FeedPageOptions {
  readonly from: FeedLocation
  readonly filter: FeedFilter
  readonly limit: number
  /** The page ends with the event that reaches this many characters. Default: 4 MiB. */
  readonly maxChars?: number
  /** How long to wait if there are no matching events yet. */
  readonly waitMs: number
  /** Ends the wait early. The page then contains the events found so far. */
  readonly signal: AbortSignal
}

export interface FeedPage {
  /** CloudEvents, serialized as JSON. */
  readonly events: readonly string[]
  /** Where the next page starts: after the last event, or further ahead if later events were scanned and filtered out. */
  readonly place: FeedLocation
  /** True if the page ended at one of its limits, rather than at the end of the feed. */
  readonly isCutShort?: true
}

/** @throws StoreUnavailableError */
export const readFeedPage = async (
  tail: LogTail,
  createCollector: EventCollectorFactory,
  { from, filter, limit, maxChars = maxPageChars, waitMs, signal }: FeedPageOptions,
): Promise<FeedPage> => {
  const deadline = performance.now() + waitMs
  const limits = { maxScanned: maxScannedPerRead, maxEvents: limit, maxChars }
  const { serializedEvents: events, isFull, readBuffer, readStore } = createCollector(filter, limits, JSON.stringify)
  let place = from
  // The buffer lags slightly behind the store. Check the store once for newer events, so that clients can read their own writes.
  let isEndConfirmed = false
  for (let scanned = 0; scanned < maxScannedPerPage;) {
    const buffer = await tail.getBuffer()
    const canUseBuffer = buffer.covers(place.position) && (isEndConfirmed || buffer.last().position > place.position)
    const result = canUseBuffer ? readBuffer(buffer, place) : await readStore(buffer, place)
    place = result.place
    if (isFull()) {
      break
    }
    if (!result.isAtEnd) {
      scanned += maxScannedPerRead
      continue
    }
    if (canUseBuffer && !isEndConfirmed) {
      continue
    }
    isEndConfirmed = true
    const remainingMs = deadline - performance.now()
    if (events.length > 0 || remainingMs <= 0 || signal.aborted) {
      return { events, place }
    }
    if (buffer.last().position <= place.position) {
      await tail.waitForChange(signal, remainingMs)
    }
  }
  return { events, place, isCutShort: true }
}
