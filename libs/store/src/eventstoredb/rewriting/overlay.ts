import { mapWithoutBlocking } from '#async'
import { chunkForAppend, getStreamPrefix, type JsonObject, type RecordedEvent, type RewriteSummary, type EventReplacement } from '#store'
import { packReplacements, unpackReplacement, type PackedReplacement, type StoredReplacement } from './packed-replacements.js'
import { StreamMoves, type StreamMove, type StreamSegment } from './stream-moves.js'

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
  /^\d+$/.test(String(value['position'])) &&
  [value['data'], value['metadata']].every((part) => typeof part === 'object' && part !== null)

const isStreamMove = (value: unknown): boolean =>
  isObject(value) && isString(value['from']) && isString(value['to']) && Number.isSafeInteger(value['end'])

/** Returns false if another program must have written the event. */
export const isRewriteChunk = ({ data: { rewritingId, events, streams = [], moved = [] } }: RecordedEvent): boolean =>
  isString(rewritingId) && isListOf(events, isReplacement) && isListOf(streams, isString) && isListOf(moved, isStreamMove)

/**
 * Keeps all rewrites in memory, and applies them to the events that are read from the server.
 * @param onRewritten Called with the affected streams when a rewrite takes effect.
 */
export const createRewriteOverlay = (onRewritten?: (streams: readonly string[]) => void) => {
  /** Buffers the events of each rewrite until its last chunk has been read. Keyed by rewrite ID. */
  const incompleteRewrites = new Map<string, (readonly PackedReplacement[])[]>()
  const replacementsByPosition = new Map<bigint, PackedReplacement>()
  /** The replacement from which `apply` made each metadata object. */
  const replacementsByMetadata = new WeakMap<JsonObject, PackedReplacement>()
  const moves = new StreamMoves()
  /** Maps the category prefix of the streams that readers see to those of the server streams that may store their moved events. */
  const serverCategories = new Map<string, Set<string>>()
  const streamsRewrittenInPlace = new Set<string>()
  const rewrites: { readonly position: bigint; readonly streams: readonly string[]; readonly events: readonly PackedReplacement[] }[] = []

  const addMove = (move: StreamMove): void => {
    moves.add(move)
    const [source, target] = [getStreamPrefix(move.from), getStreamPrefix(move.to)]
    serverCategories.set(target, new Set([...(serverCategories.get(target) ?? []), source, ...(serverCategories.get(source) ?? [])]))
  }

  return {
    getSegments: (stream: string): readonly StreamSegment[] => moves.getSegments(stream),

    /** Extends a prefix filter to cover moved events, which the server may store under a stream name with a different prefix. */
    toServerPrefixes: (prefixes: readonly string[]): readonly string[] => {
      const sourceCategories = [...serverCategories]
        .filter(([category]) => prefixes.some((prefix) => prefix.startsWith(category) || category.startsWith(prefix)))
        .flatMap(([, categories]) => [...categories])
      return [...new Set([...prefixes, ...sourceCategories])]
    },

    /** Returns true if the stream contains rewritten events, or if its events were moved to another stream. */
    isRewritten: (stream: string): boolean => moves.has(stream) || streamsRewrittenInPlace.has(stream),

    isReplaced: (position: bigint): boolean => replacementsByPosition.has(position),

    /** Returns true if the event is still the latest version, which means that it has not been rewritten since it was read. */
    isCurrent: ({ position, metadata }: RecordedEvent): boolean =>
      !replacementsByPosition.has(position) || replacementsByPosition.get(position) === replacementsByMetadata.get(metadata),

    /** Returns a server event with all rewrites applied. */
    apply: (event: RecordedEvent): RecordedEvent => {
      const location = moves.locate(event)
      const replacement = replacementsByPosition.get(event.position)
      if (!replacement) {
        return { ...event, ...location }
      }
      const { id, type, data, metadata } = unpackReplacement(replacement)
      replacementsByMetadata.set(metadata, replacement)
      return { ...event, ...location, id, type, data, metadata }
    },

    /** Summarizes the rewrites in the position range `(after, upTo]` that affected a matching stream. */
    summarize: (after: bigint, upTo: bigint, isMatch: (stream: string) => boolean): RewriteSummary | undefined => {
      // Subscribers call this for every batch, and are usually past the last rewrite, so search from the end.
      const firstIndex = rewrites.findLastIndex(({ position }) => position <= after) + 1
      const relevant = rewrites.slice(firstIndex).filter(({ position, streams }) => position <= upTo && streams.some(isMatch))
      if (relevant.length === 0) {
        return undefined
      }
      const events = relevant.flatMap((rewrite) => rewrite.events)
      return {
        streams: [...new Set(relevant.flatMap(({ streams }) => streams))],
        ids: events.flatMap((event) => {
          const { idBefore, id } = unpackReplacement(event)
          return idBefore === id ? [] : [[idBefore, id] as const]
        }),
        positions: events.map(({ position }) => position),
      }
    },

    /** Adds an event that satisfies `isRewriteChunk` to the overlay. A rewrite takes effect with its last chunk. */
    addChunk: ({ data, position }: RecordedEvent): void => {
      const { rewritingId, events, streams, moved = [] } = data as unknown as RewriteChunk
      const chunks = incompleteRewrites.get(rewritingId) ?? []
      chunks.push(packReplacements(events))
      incompleteRewrites.set(rewritingId, chunks)
      if (!streams) {
        return
      }
      incompleteRewrites.delete(rewritingId)
      const allEvents = chunks.flat()
      for (const event of allEvents) {
        replacementsByPosition.set(event.position, event)
      }
      moved.forEach(addMove)
      // Reuse the names in the moves, because the parser makes a separate string for each occurrence.
      const names = [...new Set([...moved.flatMap(({ from, to }) => [from, to]), ...streams])]
      for (const stream of names.filter((name) => !moves.has(name))) {
        streamsRewrittenInPlace.add(stream)
      }
      rewrites.push({ position, streams: names, events: allEvents })
      onRewritten?.(streams)
    },
  }
}
