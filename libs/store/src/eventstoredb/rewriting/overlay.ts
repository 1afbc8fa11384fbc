import { chunkForAppend, type EventToAppend, type JsonObject, type RecordedEvent, type RewriteSummary, type EventReplacement } from '#store'

/** A stretch of a stream at the server. */
export interface StreamSegment {
  /** Its name at the server. */
  readonly stream: string
  readonly first: number
  /** Behind its last revision; Infinity: it still grows. */
  readonly end: number
  /** Added to a revision at the server, it gives the one that is shown. */
  readonly shift: number
}

/** Part of a rewriting, as it is stored. */
type RewritingPart = {
  readonly rewritingId: string
  readonly events: readonly {
    readonly position: string
    readonly idBefore: string
    readonly id: string
    readonly type: string
    readonly data: JsonObject
    readonly metadata: JsonObject
  }[]
  /** With the last part, the whole counts. */
  readonly streams?: readonly string[]
  /** Streams whose events up to there are shown in another one. */
  readonly moved?: readonly { readonly from: string; readonly to: string; readonly end: number }[]
}

/** Cuts a rewriting into parts that one append can hold. */
export const chunkRewrite = (rewritingId: string, changes: readonly EventReplacement[]): readonly RewritingPart[] => {
  const events = changes.map(({ before, after: { id, type, data, metadata, position } }) => ({
    position: String(position),
    idBefore: before.id,
    id,
    type,
    data,
    metadata,
  }))
  const ends = new Map<string, { from: string; to: string; end: number }>()
  for (const { before, after: now } of changes) {
    if (before.stream !== now.stream) {
      ends.set(before.stream, { from: before.stream, to: now.stream, end: before.revision + 1 })
    }
  }
  const streams = [...new Set(changes.flatMap(({ before, after: now }) => [before.stream, now.stream]))]
  const parts = chunkForAppend(events, (event) => JSON.stringify(event).length)
  return parts.map((some, index) => ({
    rewritingId,
    events: some,
    ...(index === parts.length - 1 && { streams, moved: [...ends.values()] }),
  }))
}

/** Shows other events in the place of those that the server has. */
export const createRewriteOverlay = () => {
  const unfinished = new Map<string, RewritingPart['events']>()
  const contents = new Map<bigint, EventToAppend>()
  /** Of streams whose events stand, or stood, under another name. */
  const stretches = new Map<string, readonly StreamSegment[]>()
  /** The same by the name at the server. */
  let shownIn = new Map<string, readonly (StreamSegment & { readonly shown: string })[]>()
  const touched = new Set<string>()
  const rewritings: (RewriteSummary & { readonly position: bigint })[] = []

  const stretchesOf = (stream: string): readonly StreamSegment[] => stretches.get(stream) ?? [{ stream, first: 0, end: Infinity, shift: 0 }]

  const move = (from: string, to: string, end: number): void => {
    const old = stretchesOf(from)
    const isLeft = ({ first, end }: StreamSegment): boolean => first < end
    const moved = old.map((one) => ({ ...one, end: Math.min(one.end, end - one.shift) })).filter(isLeft)
    const later = old.map((one) => ({ ...one, first: Math.max(one.first, end - one.shift), shift: one.shift - end })).filter(isLeft)
    stretches.set(to, [...moved, ...stretchesOf(to).map((one) => ({ ...one, shift: one.shift + end }))])
    stretches.set(from, later)
    const all = [...stretches].flatMap(([shown, some]) => some.map((one) => ({ ...one, shown })))
    shownIn = Map.groupBy(all, ({ stream }) => stream)
  }

  return {
    stretchesOf,
    /** Streams at the server that hold events of those that are shown. */
    serverStreamsOf: (isWanted: (shown: string) => boolean): readonly string[] =>
      [...stretches].flatMap(([shown, some]) => (isWanted(shown) ? some.map(({ stream }) => stream) : [])),
    /** True if the stream has, or had, rewritten events. */
    isTouched: (stream: string): boolean => touched.has(stream),
    /** True if nothing has taken the place of the event since it was read through `show`. */
    isCurrent: ({ position, metadata }: RecordedEvent): boolean => (contents.get(position)?.metadata ?? metadata) === metadata,
    /** An event of the server, as it is now. */
    show: (event: RecordedEvent): RecordedEvent => {
      const { stream, revision, position } = event
      const place = shownIn.get(stream)?.find(({ first, end }) => revision >= first && revision < end)
      return { ...event, ...(place && { stream: place.shown, revision: revision + place.shift }), ...contents.get(position) }
    },
    /** Changes between two positions of the log, in any of the wanted streams. */
    changesIn: (after: bigint, upTo: bigint, isWanted: (stream: string) => boolean): RewriteSummary | undefined => {
      const some = rewritings.filter(({ position, streams }) => position > after && position <= upTo && streams.some(isWanted))
      if (some.length === 0) {
        return undefined
      }
      return { streams: [...new Set(some.flatMap(({ streams }) => streams))], ids: some.flatMap(({ ids }) => ids) }
    },
    take: ({ data, position }: RecordedEvent): void => {
      const { rewritingId, events, streams, moved = [] } = data as unknown as RewritingPart
      const all = [...(unfinished.get(rewritingId) ?? []), ...events]
      unfinished.set(rewritingId, all)
      if (!streams) {
        return
      }
      unfinished.delete(rewritingId)
      for (const { position: at, id, type, data, metadata } of all) {
        contents.set(BigInt(at), { id, type, data, metadata })
      }
      for (const { from, to, end } of moved) {
        move(from, to, end)
      }
      for (const stream of streams) {
        touched.add(stream)
      }
      const ids = all.filter(({ idBefore, id }) => idBefore !== id).map(({ idBefore, id }) => [idBefore, id] as const)
      rewritings.push({ position, streams, ids })
    },
  }
}
