import type { RecordedEvent } from '#store'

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
  /** The moves into and out of each stream, oldest first. */
  readonly #movesByStream = new Map<string, readonly NumberedMove[]>()
  #count = 0

  add({ from, to, end }: StreamMove): void {
    const move = { from, to, end, number: this.#count }
    this.#count += 1
    for (const stream of [from, to]) {
      // `concat` allocates an array of the exact size. `push` reserves spare room, which adds up over many rooms.
      this.#movesByStream.set(stream, this.#list(stream).concat(move))
    }
  }

  /** Returns true if events were moved into or out of the stream. */
  has(stream: string): boolean {
    return this.#movesByStream.has(stream)
  }

  /** Returns where the server stores the events of a stream that readers see, after the first `moveCount` moves. */
  getSegments(stream: string, moveCount = Infinity): readonly StreamSegment[] {
    let segments: readonly StreamSegment[] = [{ stream, first: 0, end: Infinity, shift: 0 }]
    for (const { from, end, number } of this.#list(stream).filter((move) => move.number < moveCount)) {
      segments =
        from === stream
          ? renumber(dropEvents(segments, end), -end)
          : [...takeEvents(this.getSegments(from, number), end), ...renumber(segments, end)]
    }
    return segments
  }

  /** Returns where readers see an event, given its location after the first `moveCount` moves. By default, that is on the server. */
  locate({ stream, revision }: EventLocation, moveCount = 0): EventLocation {
    let currentRevision = revision
    for (const { from, to, end, number } of this.#list(stream).filter((move) => move.number >= moveCount)) {
      if (from === stream && currentRevision < end) {
        return this.locate({ stream: to, revision: currentRevision }, number + 1)
      }
      currentRevision += from === stream ? -end : end
    }
    return { stream, revision: currentRevision }
  }

  #list(stream: string): readonly NumberedMove[] {
    return this.#movesByStream.get(stream) ?? []
  }
}
