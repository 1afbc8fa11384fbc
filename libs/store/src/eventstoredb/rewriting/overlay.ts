import { mapWithoutBlocking } from '#async'
import { chunkForAppend, getStreamPrefix, type JsonObject, type RecordedEvent, type RewriteSummary, type EventReplacement } from '#store'
import { packReplacements, unpackReplacement, type PackedReplacement, type StoredReplacement } from './packed-replacements.js'

/**
 * A range of revisions in a server stream, which is a stream as it is physically stored. A rewrite can move events to another stream. The
 * stream that readers see (the logical stream) may therefore consist of segments from several server streams.
 */
export interface StreamSegment {
  /** The name of the stream on the server. */
  readonly stream: string
  readonly logicalStream: string
  /** The first revision in the segment (inclusive), as numbered on the server. */
  readonly first: number
  /** The end of the segment (exclusive), or Infinity for the segment that receives new events. */
  readonly end: number
  /** The offset to add to an event's revision on the server to get the revision that readers see. */
  readonly shift: number
}

/** Moves the events before revision `end` from the stream `from` to the stream `to`. */
type StreamMove = { readonly from: string; readonly to: string; readonly end: number }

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

const isNonEmpty = ({ first, end }: StreamSegment): boolean => first < end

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
  /** Maps a logical stream (the name that readers see) to its segments. Lists only streams that events were moved into or out of. */
  const segmentsByLogicalStream = new Map<string, readonly StreamSegment[]>()
  /** The segments of moved streams, keyed by the name of the stream that physically stores them on the server. */
  const segmentsByServerStream = new Map<string, readonly StreamSegment[]>()
  /** Maps the category prefix of logical streams to the category prefixes of the server streams that store their moved events. */
  const serverCategories = new Map<string, Set<string>>()
  const rewrittenStreams = new Set<string>()
  const rewrites: { readonly position: bigint; readonly streams: readonly string[]; readonly events: readonly PackedReplacement[] }[] = []

  const getSegments = (stream: string): readonly StreamSegment[] =>
    segmentsByLogicalStream.get(stream) ?? [{ stream, logicalStream: stream, first: 0, end: Infinity, shift: 0 }]

  /** Updates only the affected entries, because each startup replays one move per expired room. */
  const setSegments = (logicalStream: string, segments: readonly StreamSegment[]): void => {
    for (const { stream } of getSegments(logicalStream)) {
      const otherSegments = segmentsByServerStream.get(stream)?.filter((segment) => segment.logicalStream !== logicalStream)
      segmentsByServerStream.set(stream, otherSegments ?? [])
    }
    // `slice` and `concat` allocate arrays of the exact size. Spreading and `filter` reserve spare room, which adds up over many rooms.
    segmentsByLogicalStream.set(logicalStream, segments.slice())
    for (const segment of segments) {
      segmentsByServerStream.set(segment.stream, (segmentsByServerStream.get(segment.stream) ?? []).concat(segment))
    }
  }

  const applyMove = ({ from, to, end }: StreamMove): void => {
    const sourceSegments = getSegments(from)
    const moved = sourceSegments
      .map((segment) => ({ ...segment, logicalStream: to, end: Math.min(segment.end, end - segment.shift) }))
      .filter(isNonEmpty)
    const remaining = sourceSegments
      .map((segment) => ({ ...segment, first: Math.max(segment.first, end - segment.shift), shift: segment.shift - end }))
      .filter(isNonEmpty)
    setSegments(to, [...moved, ...getSegments(to).map((segment) => ({ ...segment, shift: segment.shift + end }))])
    setSegments(from, remaining)
    const category = getStreamPrefix(to)
    for (const { stream } of moved) {
      serverCategories.set(category, (serverCategories.get(category) ?? new Set<string>()).add(getStreamPrefix(stream)))
    }
  }

  return {
    getSegments,

    /** Extends a prefix filter to cover moved events, which the server may store under a stream name with a different prefix. */
    toServerPrefixes: (prefixes: readonly string[]): readonly string[] => {
      const sourceCategories = [...serverCategories]
        .filter(([category]) => prefixes.some((prefix) => prefix.startsWith(category) || category.startsWith(prefix)))
        .flatMap(([, categories]) => [...categories])
      return [...new Set([...prefixes, ...sourceCategories])]
    },

    /** Returns true if the stream contains rewritten events, or if its events were moved to another stream. */
    isRewritten: (stream: string): boolean => rewrittenStreams.has(stream),

    isReplaced: (position: bigint): boolean => replacementsByPosition.has(position),

    /** Returns true if the event is still the latest version, which means that it has not been rewritten since it was read. */
    isCurrent: ({ position, metadata }: RecordedEvent): boolean =>
      !replacementsByPosition.has(position) || replacementsByPosition.get(position) === replacementsByMetadata.get(metadata),

    /** Returns a server event with all rewrites applied. */
    apply: (event: RecordedEvent): RecordedEvent => {
      const { stream, revision, position } = event
      const segment = segmentsByServerStream.get(stream)?.find(({ first, end }) => revision >= first && revision < end)
      const location = segment && { stream: segment.logicalStream, revision: revision + segment.shift }
      const replacement = replacementsByPosition.get(position)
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
      for (const move of moved) {
        applyMove(move)
      }
      for (const stream of streams) {
        rewrittenStreams.add(stream)
      }
      rewrites.push({ position, streams, events: allEvents })
      onRewritten?.(streams)
    },
  }
}
