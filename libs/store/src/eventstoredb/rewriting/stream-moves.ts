import { LRUCache } from 'lru-cache'
import type { RecordedEvent } from '#store'
import { OverlayFile } from './overlay-file.js'

/**
 * A range of revisions in a server stream, which is a stream as it is physically stored. A rewrite can move events to another stream. The
 * stream that readers see may therefore consist of segments from several server streams.
 */
export interface StreamSegment {
  /** The name of the stream on the server. */
  readonly stream: string
  /** The first revision in the segment (inclusive), as numbered on the server. */
  readonly first: number
  /** The end of the segment (exclusive), or Infinity for the segment that receives new events. */
  readonly end: number
  /** The offset to add to an event's revision on the server to get the revision that readers see. */
  readonly shift: number
}

/** Moves the events before revision `end` from the stream `from` to the start of the stream `to`. */
export type StreamMove = { readonly from: string; readonly to: string; readonly end: number }

type NumberedMove = StreamMove & { readonly number: number }
type EventLocation = Pick<RecordedEvent, 'stream' | 'revision'>

const maxCachedStreams = 2_000

const isNonEmpty = ({ first, end }: StreamSegment): boolean => first < end

const takeEvents = (segments: readonly StreamSegment[], count: number): StreamSegment[] =>
  segments.map((segment) => ({ ...segment, end: Math.min(segment.end, count - segment.shift) })).filter(isNonEmpty)

const dropEvents = (segments: readonly StreamSegment[], count: number): StreamSegment[] =>
  segments.map((segment) => ({ ...segment, first: Math.max(segment.first, count - segment.shift) })).filter(isNonEmpty)

const renumber = (segments: readonly StreamSegment[], offset: number): StreamSegment[] =>
  segments.map((segment) => ({ ...segment, shift: segment.shift + offset }))

/**
 * Translates between the streams on the server and the streams that readers see. Every expired room adds a move and is rarely read again,
 * so only the moves are kept, and each lookup replays those of its stream.
 */
export class StreamMoves {
  readonly #file: OverlayFile
  readonly #cache = new LRUCache<string, readonly NumberedMove[]>({ max: maxCachedStreams, memoMethod: (stream) => this.#load(stream) })

  constructor(file = new OverlayFile()) {
    this.#file = file
  }

  add({ from, to, end }: StreamMove): void {
    const number = this.#file.add({ from, to, end })
    for (const stream of [from, to]) {
      this.#file.link('moveByStream', this.#file.toKey(stream), number)
      this.#cache.delete(stream)
    }
  }

  /** Returns true if events were moved into or out of the stream. */
  has(stream: string): boolean {
    return this.#list(stream).length > 0
  }

  /** Returns where the server stores the events of a stream that readers see, before the move with the number `nextMove`. */
  getSegments(stream: string, nextMove = Infinity): readonly StreamSegment[] {
    let segments: readonly StreamSegment[] = [{ stream, first: 0, end: Infinity, shift: 0 }]
    for (const { from, end, number } of this.#list(stream).filter((move) => move.number < nextMove)) {
      segments =
        from === stream
          ? renumber(dropEvents(segments, end), -end)
          : [...takeEvents(this.getSegments(from, number), end), ...renumber(segments, end)]
    }
    return segments
  }

  /** Returns where readers see an event, given its location before the move `nextMove`. By default, that is on the server. */
  locate({ stream, revision }: EventLocation, nextMove = 0): EventLocation {
    let currentRevision = revision
    for (const { from, to, end, number } of this.#list(stream).filter((move) => move.number >= nextMove)) {
      if (from === stream && currentRevision < end) {
        return this.locate({ stream: to, revision: currentRevision }, number + 1)
      }
      currentRevision += from === stream ? -end : end
    }
    return { stream, revision: currentRevision }
  }

  /** Returns the moves into and out of a stream, oldest first. */
  #list(stream: string): readonly NumberedMove[] {
    if (this.#file.failure) {
      throw this.#file.failure
    }
    return this.#cache.memo(stream)
  }

  #load(stream: string): readonly NumberedMove[] {
    return this.#file
      .find('moveByStream', this.#file.toKey(stream))
      .map((number) => ({ ...(this.#file.get(number) as StreamMove), number }))
      .filter(({ from, to }) => from === stream || to === stream)
  }
}
