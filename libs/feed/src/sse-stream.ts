import type { CloudEvent } from './cloud-event.js'
import type { CollectorFactory, ScanResult } from './event-collector.js'
import type { FeedLocation } from './cursor.js'
import type { FeedFilter } from './filter.js'
import type { RingBuffer } from './ring-buffer.js'
import type { LogTail } from './log-tail.js'

/** Milliseconds that a client waits before it reconnects. */
const retryMs = 2_000

/** JSON leaves them as they are, and readers that split text into lines by Unicode's rules would cut an event in two. */
const separators = /[\u0085\u2028\u2029]/g
const escape = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`

/** One event as `text/event-stream` has it (WHATWG HTML, 9.2). Cursors hold no line breaks. */
const sseEvent = (event: CloudEvent): string =>
  `id: ${event.cursor}\nevent: ${event.type}\ndata: ${JSON.stringify(event).replace(separators, escape)}\n\n`

/**
 * Keeps a connection from looking dead.
 * @param cursor how far the log has been looked at. Clients keep an id that comes without data, so one that wants little is
 *   resumed where it was, not at the last event it wanted.
 */
const sseHeartbeat = (cursor: string | undefined): string => (cursor === undefined ? ': still here\n\n' : `: still here\nid: ${cursor}\n\n`)

/** Limits of one stretch. A follower that does not read costs no more than this, beside the buffers of its connection. */
const stretch = { scan: 256, limit: 256, size: 256 * 1024 }

interface Stretch extends ScanResult {
  /** None where no event was wanted. */
  readonly parts: readonly Buffer[]
}

export interface SseStreamOptions {
  readonly from: FeedLocation
  readonly filter: FeedFilter
  readonly signal: AbortSignal
}

/**
 * Follows the feed for one subscriber, as the text of an event stream, without end. Reads at the pace it is asked at: it
 * holds a place in the log and one stretch of text, nothing else. Followers near the end of the log share one memory, and one
 * text where they want the same; one that is behind reads the store by itself.
 * @param heartbeatMs milliseconds between signs of life on a silent stream
 */
export const createSseStreamer = (tail: LogTail, collect: CollectorFactory, heartbeatMs: number) => {
  /** Texts of what the ring holds after a place: as long as it has not grown. */
  let shared = { ring: undefined as RingBuffer | undefined, upTo: -1n, texts: new Map<string, Stretch>() }
  const fromRing = (ring: RingBuffer, place: FeedLocation, filter: FeedFilter, wanted: string): Stretch => {
    const upTo = ring.last().position
    if (shared.ring !== ring || shared.upTo !== upTo) {
      shared = { ring, upTo, texts: new Map() }
    }
    const key = `${place.position} ${wanted}`
    const known = shared.texts.get(key)
    if (known) {
      return known
    }
    const { readRing, texts } = collect(filter, stretch, sseEvent)
    const read = { ...readRing(ring, place), parts: partsOf(texts) }
    shared.texts.set(key, read)
    return read
  }
  const fromStore = async (ring: RingBuffer, place: FeedLocation, filter: FeedFilter): Promise<Stretch> => {
    const { readStore, texts } = collect(filter, stretch, sseEvent)
    return { ...(await readStore(ring, place)), parts: partsOf(texts) }
  }

  return async function* follow({ from, filter, signal }: SseStreamOptions): AsyncGenerator<Buffer> {
    // The same for filters that want the same.
    const wanted = JSON.stringify([filter.types?.toSorted() ?? null, filter.roomId ?? null])
    let place = from
    let reported = from
    let sentAt = performance.now()
    // With the id, a client that asked for `now` and is cut before the first event comes back to this place, not to what is then `now`.
    yield Buffer.from(`retry: ${retryMs}\nid: ${from.cursor}\n\n`)
    while (!signal.aborted) {
      const ring = await tail.getBuffer()
      const live = ring.covers(place.position)
      const { parts, place: reached, end } = live ? fromRing(ring, place, filter, wanted) : await fromStore(ring, place, filter)
      place = reached
      const silentMs = performance.now() - sentAt
      if (parts.length > 0) {
        yield* parts
      } else if (silentMs >= heartbeatMs) {
        yield Buffer.from(sseHeartbeat(reported.cursor === place.cursor ? undefined : place.cursor))
      } else {
        if (end && live) {
          await tail.waitForChange(signal, heartbeatMs - silentMs)
        }
        continue
      }
      reported = place
      sentAt = performance.now()
    }
  }
}

const textsAPart = 64

/** In parts: V8 keeps a text of more than 128 KiB apart from others, and making one takes it ten times as long. */
const partsOf = (texts: readonly string[]): readonly Buffer[] =>
  Array.from({ length: Math.ceil(texts.length / textsAPart) }, (_, part) =>
    Buffer.from(texts.slice(part * textsAPart, (part + 1) * textsAPart).join('')),
  )
