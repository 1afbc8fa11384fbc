import { LRUCache } from 'lru-cache'
import type { RecordedEvent } from '#store'
import { OverlayFile } from './overlay-file.js'

/**
 * A range of revisions in a server stream, which is a stream as it is physically stored. A rewrite can move events to another stream. The
 * stream that readers see may therefore consist of pieces from several server streams.
 */
export interface StreamPiece {
  /** The name of the stream on the server. */
  readonly stream: string
  /** The first revision in the piece (inclusive), as numbered on the server. */
  readonly first: number
  /** The end of the piece (exclusive), or Infinity for the piece that receives new events. */
  readonly end: number
  /** The offset to add to an event's revision on the server to get the revision that readers see. */
  readonly shift: number
}

/** Moves the events before revision `end` from the stream `from` to the start of the stream `to`. */
export type StreamMove = { readonly from: string; readonly to: string; readonly end: number }

type NumberedMove = StreamMove & { readonly number: number }
type EventLocation = Pick<RecordedEvent, 'stream' | 'revision'>

const maxCachedStreams = 2_000

const isNonEmpty = ({ first, end }: StreamPiece): boolean => first < end

const takeEvents = (pieces: readonly StreamPiece[], count: number): StreamPiece[] =>
  pieces.map((piece) => ({ ...piece, end: Math.min(piece.end, count - piece.shift) })).filter(isNonEmpty)

const dropEvents = (pieces: readonly StreamPiece[], count: number): StreamPiece[] =>
  pieces.map((piece) => ({ ...piece, first: Math.max(piece.first, count - piece.shift) })).filter(isNonEmpty)

const renumber = (pieces: readonly StreamPiece[], offset: number): StreamPiece[] =>
  pieces.map((piece) => ({ ...piece, shift: piece.shift + offset }))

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
  getPieces(stream: string, nextMove = Infinity): readonly StreamPiece[] {
    let pieces: readonly StreamPiece[] = [{ stream, first: 0, end: Infinity, shift: 0 }]
    for (const { from, end, number } of this.#list(stream).filter((move) => move.number < nextMove)) {
      pieces =
        from === stream
          ? renumber(dropEvents(pieces, end), -end)
          : [...takeEvents(this.getPieces(from, number), end), ...renumber(pieces, end)]
    }
    return pieces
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
