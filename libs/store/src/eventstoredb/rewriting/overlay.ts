import { mapWithoutBlocking } from '#async'
import { chunkForAppend, getStreamPrefix, type JsonObject, type RecordedEvent, type RewriteSummary, type EventReplacement } from '#store'
import { OverlayFile } from './overlay-file.js'
import { ReplacementPages, type StoredReplacement } from './replacement-pages.js'
import { StreamMoves, type StreamMove, type StreamPiece } from './stream-moves.js'

/** A rewrite, or one part of a rewrite, as it is stored. A large rewrite is split into several chunks, which are appended separately. */
type RewriteChunk = {
  readonly rewritingId: string
  readonly events: readonly StoredReplacement[]
  /** Only the last chunk lists the affected streams. The rewrite takes effect when that chunk is stored. */
  readonly streams?: readonly string[]
  readonly moved?: readonly StreamMove[]
}

/** Splits a rewrite into chunks that each fit in one append. */
export const splitRewriteIntoChunks = async (
  rewritingId: string,
  replacements: readonly EventReplacement[],
): Promise<readonly RewriteChunk[]> => {
  const events = replacements.map(({ before, after: { id, type, data, metadata, position } }) => ({
    position: String(position),
    idBefore: before.id,
    id,
    type,
    data,
    metadata,
  }))
  const movesBySource = new Map<string, StreamMove>()
  for (const { before, after } of replacements) {
    if (before.stream !== after.stream) {
      movesBySource.set(before.stream, { from: before.stream, to: after.stream, end: before.revision + 1 })
    }
  }
  const streams = [...new Set(replacements.flatMap(({ before, after }) => [before.stream, after.stream]))]
  const sizes = new Map(await mapWithoutBlocking(events, (event) => [event, JSON.stringify(event).length] as const))
  const chunks = chunkForAppend(events, (event) => sizes.get(event)!)
  return chunks.map((chunk, index) => ({
    rewritingId,
    events: chunk,
    ...(index === chunks.length - 1 && { streams, moved: [...movesBySource.values()] }),
  }))
}

const isObject = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null && !Array.isArray(value)
const isString = (value: unknown): value is string => typeof value === 'string'
const isListOf = (value: unknown, isItem: (item: unknown) => boolean): boolean => Array.isArray(value) && value.every(isItem)

const isReplacement = (value: unknown): boolean =>
  isObject(value) &&
  [value['position'], value['idBefore'], value['id'], value['type']].every(isString) &&
  /^\d{1,15}$/.test(String(value['position'])) &&
  [value['data'], value['metadata']].every((part) => typeof part === 'object' && part !== null)

const isStreamMove = (value: unknown): boolean =>
  isObject(value) && isString(value['from']) && isString(value['to']) && Number.isSafeInteger(value['end'])

/** Returns false if another program must have written the event. */
export const isRewriteChunk = ({ data: { rewritingId, events, streams = [], moved = [] } }: RecordedEvent): boolean =>
  isString(rewritingId) && isListOf(events, isReplacement) && isListOf(streams, isString) && isListOf(moved, isStreamMove)

/** A rewrite that has taken effect. */
interface RewriteRecord {
  readonly streams: readonly string[]
  readonly pageIds: readonly number[]
}

/** The part of the overlay that stays in memory, as it is saved. */
interface OverlayState {
  readonly lastEvent: { readonly id: string; readonly revision: number; readonly position: string }
  readonly incompleteRewrites: readonly (readonly [string, readonly number[]])[]
  readonly serverCategories: readonly (readonly [string, readonly string[]])[]
}

export type RewriteOverlay = ReturnType<typeof createRewriteOverlay>

/**
 * Indexes all rewrites in a file, and applies them to the events that are read from the server. Its functions throw `OverlayFileError`.
 * @param onRewritten Called with the affected streams when a rewrite takes effect.
 */
export const createRewriteOverlay = (onRewritten?: (streams: readonly string[]) => void, file = new OverlayFile()) => {
  const saved = file.state as OverlayState | undefined
  let lastEvent = saved?.lastEvent ?? { id: '', revision: -1, position: '-1' }
  /** The pages of each rewrite whose last chunk has not been read. Keyed by rewrite ID. */
  const incompleteRewrites = new Map(saved?.incompleteRewrites)
  /** Maps the category prefix of the streams that readers see to those of the server streams that may store their moved events. */
  const serverCategories = new Map(saved?.serverCategories)
  const pages = new ReplacementPages(file)
  /** The page from which `apply` made each metadata object. */
  const pageIdsByMetadata = new WeakMap<JsonObject, number>()
  const moves = new StreamMoves(file)

  const addMove = (move: StreamMove): void => {
    moves.add(move)
    const [source, target] = [getStreamPrefix(move.from), getStreamPrefix(move.to)]
    serverCategories.set(target, [...new Set([...(serverCategories.get(target) ?? []), source, ...(serverCategories.get(source) ?? [])])])
  }

  return {
    file,

    /** The revision of the last event that was read into the overlay, or -1 if there is none. */
    get revision(): number {
      return lastEvent.revision
    },

    /** The position of that event, or -1n. */
    get position(): bigint {
      return BigInt(lastEvent.position)
    },

    endsWith: ({ id, position }: RecordedEvent): boolean => id === lastEvent.id && String(position) === lastEvent.position,

    advanceTo: ({ id, revision, position }: RecordedEvent): void => {
      lastEvent = { id, revision, position: String(position) }
    },

    save: (): void =>
      file.commit({
        lastEvent,
        incompleteRewrites: [...incompleteRewrites],
        serverCategories: [...serverCategories],
      } satisfies OverlayState),

    getPieces: (stream: string): readonly StreamPiece[] => moves.getPieces(stream),

    /** Extends a prefix filter to cover moved events, which the server may store under a stream name with a different prefix. */
    toServerPrefixes: (prefixes: readonly string[]): readonly string[] => {
      const sourceCategories = [...serverCategories]
        .filter(([category]) => prefixes.some((prefix) => prefix.startsWith(category) || category.startsWith(prefix)))
        .flatMap(([, categories]) => categories)
      return [...new Set([...prefixes, ...sourceCategories])]
    },

    /** Returns true if the stream contains rewritten events, or if its events were moved to another stream. */
    isRewritten: (stream: string): boolean => moves.has(stream) || file.find('rewriteByStream', file.toKey(stream)).length > 0,

    isReplaced: (position: bigint): boolean => pages.find(position) !== undefined,

    /** Returns true if the event is still the latest version, which means that it has not been rewritten since it was read. */
    isCurrent: ({ position, metadata }: RecordedEvent): boolean => {
      const pageId = pages.find(position)
      return pageId === undefined || pageId === pageIdsByMetadata.get(metadata)
    },

    /** Returns a server event with all rewrites applied. */
    apply: (event: RecordedEvent): RecordedEvent => {
      const location = moves.locate(event)
      const pageId = pages.find(event.position)
      if (pageId === undefined) {
        return { ...event, ...location }
      }
      const { id, type, data, metadata } = pages.read(pageId, event.position)
      pageIdsByMetadata.set(metadata, pageId)
      return { ...event, ...location, id, type, data, metadata }
    },

    /** Summarizes the rewrites in the position range `(after, upTo]` that affected a matching stream. */
    summarize: (after: bigint, upTo: bigint, isMatch: (stream: string) => boolean): RewriteSummary | undefined => {
      const relevant = file
        .find('rewriteByPosition', Number(after) + 1, Number(upTo))
        .map((id) => file.get(id) as RewriteRecord)
        .filter(({ streams }) => streams.some(isMatch))
      if (relevant.length === 0) {
        return undefined
      }
      const events = relevant
        .flatMap(({ pageIds }) => pageIds)
        .flatMap((pageId) => pages.readAll(pageId).map(({ idBefore, id, position }) => ({ idBefore, id, position })))
      return {
        streams: [...new Set(relevant.flatMap(({ streams }) => streams))],
        ids: events.filter(({ idBefore, id }) => idBefore !== id).map(({ idBefore, id }) => [idBefore, id] as const),
        positions: events.map(({ position }) => BigInt(position)),
      }
    },

    /** Adds an event that satisfies `isRewriteChunk` to the overlay. A rewrite takes effect with its last chunk. */
    addChunk: ({ data, position }: RecordedEvent): void => {
      const { rewritingId, events, streams, moved = [] } = data as unknown as RewriteChunk
      const pageIds = [...(incompleteRewrites.get(rewritingId) ?? []), ...pages.add(events)]
      if (!streams) {
        incompleteRewrites.set(rewritingId, pageIds)
        return
      }
      incompleteRewrites.delete(rewritingId)
      pageIds.forEach((pageId) => pages.activate(pageId))
      moved.forEach(addMove)
      const movedStreams = new Set(moved.flatMap(({ from, to }) => [from, to]))
      const id = file.add({ streams: [...new Set([...movedStreams, ...streams])], pageIds } satisfies RewriteRecord)
      file.link('rewriteByPosition', Number(position), id)
      for (const stream of streams.filter((name) => !movedStreams.has(name))) {
        file.link('rewriteByStream', file.toKey(stream), id)
      }
      onRewritten?.(streams)
    },
  }
}
