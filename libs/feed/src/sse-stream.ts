import type { CloudEvent } from './cloud-event.js'
import type { FeedLocation } from './cursor.js'
import type { EventCollectorFactory, ScanResult } from './event-collector.js'
import type { FeedFilter } from './filter.js'
import type { LogTail } from './log-tail.js'
import type { RingBuffer } from './ring-buffer.js'

/** How long a client should wait before it reconnects. */
const retryMs = 2_000

/** Unicode line separators that `JSON.stringify` does not escape. Some clients treat them as line breaks, which would split an event. */
const unicodeLineSeparators = /[\u0085\u2028\u2029]/g
const escapeChar = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`

/** Formats an event for `text/event-stream` (WHATWG HTML, section 9.2). Cursors never contain line breaks. */
const formatSseEvent = (event: CloudEvent): string =>
  `id: ${event.cursor}\nevent: ${event.type}\ndata: ${JSON.stringify(event).replace(unicodeLineSeparators, escapeChar)}\n\n`

/**
 * Formats a heartbeat, which keeps an idle connection open.
 * @param cursor How far the log has been scanned, sent as the SSE `id`. Clients store the ID even if the message has no data. A client
 *   whose filter matches few events therefore resumes from this cursor instead of from its last matching event.
 */
const formatHeartbeat = (cursor: string | undefined): string =>
  cursor === undefined ? ': still here\n\n' : `: still here\nid: ${cursor}\n\n`

/** Limits the size of a batch. A stalled subscriber holds at most one batch in memory, plus its connection's buffers. */
const batchLimits = { maxScanned: 256, maxEvents: 256, maxChars: 256 * 1024 }

interface Batch extends ScanResult {
  /** Empty if no event matched the filter. */
  readonly chunks: readonly Buffer[]
}

export interface SseStreamOptions {
  readonly from: FeedLocation
  readonly filter: FeedFilter
  readonly signal: AbortSignal
}

/**
 * Returns a function that streams the feed to one subscriber as server-sent events. The stream reads only as fast as the subscriber
 * does, and keeps only its location and the current batch in memory.
 *
 * Subscribers near the end of the log share the ring buffer. If they have the same filter, they also share the serialized batches. A
 * subscriber that has fallen behind reads from the store.
 * @param heartbeatMs The interval between heartbeats on an idle stream.
 */
export const createSseStreamer = (tail: LogTail, createCollector: EventCollectorFactory, heartbeatMs: number) => {
  /**
   * Caches the batches read from the ring buffer, keyed by start position and filter. The cache is valid until a new event is buffered.
   */
  let cache = { buffer: undefined as RingBuffer | undefined, upTo: -1n, batches: new Map<string, Batch>() }
  const readFromBuffer = (buffer: RingBuffer, place: FeedLocation, filter: FeedFilter, filterKey: string): Batch => {
    const upTo = buffer.last().position
    if (cache.buffer !== buffer || cache.upTo !== upTo) {
      cache = { buffer, upTo, batches: new Map() }
    }
    const key = `${place.position} ${filterKey}`
    const cached = cache.batches.get(key)
    if (cached) {
      return cached
    }
    const { readBuffer, serializedEvents } = createCollector(filter, batchLimits, formatSseEvent)
    const batch = { ...readBuffer(buffer, place), chunks: toChunks(serializedEvents) }
    cache.batches.set(key, batch)
    return batch
  }
  const readFromStore = async (buffer: RingBuffer, place: FeedLocation, filter: FeedFilter): Promise<Batch> => {
    const { readStore, serializedEvents } = createCollector(filter, batchLimits, formatSseEvent)
    return { ...(await readStore(buffer, place)), chunks: toChunks(serializedEvents) }
  }

  return async function* streamEvents({ from, filter, signal }: SseStreamOptions): AsyncGenerator<Buffer> {
    // Equivalent filters have the same key.
    const filterKey = JSON.stringify([filter.types?.toSorted() ?? null, filter.roomId ?? null])
    let place = from
    let lastSentPlace = from
    let lastSentAt = performance.now()
    // Send an ID right away. If a client starts at `now` and is disconnected before its first event, it resumes here without a gap.
    yield Buffer.from(`retry: ${retryMs}\nid: ${from.cursor}\n\n`)
    while (!signal.aborted) {
      const buffer = await tail.getBuffer()
      const isLive = buffer.covers(place.position)
      const batch = isLive ? readFromBuffer(buffer, place, filter, filterKey) : await readFromStore(buffer, place, filter)
      place = batch.place
      const idleMs = performance.now() - lastSentAt
      if (batch.chunks.length > 0) {
        yield* batch.chunks
      } else if (idleMs >= heartbeatMs) {
        yield Buffer.from(formatHeartbeat(lastSentPlace.cursor === place.cursor ? undefined : place.cursor))
      } else {
        if (batch.isAtEnd && isLive) {
          await tail.waitForChange(signal, heartbeatMs - idleMs)
        }
        continue
      }
      lastSentPlace = place
      lastSentAt = performance.now()
    }
  }
}

const eventsPerChunk = 64

/** Joins events into small chunks. V8 stores strings over 128 KiB in its large object space, where creating them is ten times slower. */
const toChunks = (events: readonly string[]): readonly Buffer[] =>
  Array.from({ length: Math.ceil(events.length / eventsPerChunk) }, (_, index) =>
    Buffer.from(events.slice(index * eventsPerChunk, (index + 1) * eventsPerChunk).join('')),
  )
