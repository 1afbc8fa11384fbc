import { randomUUID } from 'node:crypto'
import type { Logger } from 'pino'
import { Mutex } from '#async'
import {
  createNonRoomEvent,
  readMatchingFromLog,
  readStreamFromLog,
  StoreUnavailableError,
  StreamAccessDeniedError,
  type RawEventStore,
  type ExpectedRevision,
  type FollowOptions,
  type LogBatch,
  type ReadAllOptions,
  type ReadStreamOptions,
  type RecordedEvent,
} from '#store'
import type { ServerStore } from '../esdb-event-store.js'
import { OverlayLoader, overlayStream } from './overlay-loader.js'
import { splitRewriteIntoChunks } from './overlay.js'
import type { StreamPiece } from './stream-moves.js'

const matchesPrefixes = (stream: string, prefixes: readonly string[] | undefined): boolean =>
  stream !== overlayStream && (!prefixes || prefixes.some((prefix) => stream.startsWith(prefix)))

/**
 * Converts an expected revision from the numbering that readers see to the numbering on the server. Returns undefined if the append is
 * certain to conflict.
 */
const toServerRevision = ({ first, shift }: StreamPiece, expected: ExpectedRevision): ExpectedRevision | undefined => {
  if (expected === 'any' || expected === 'exists') {
    return expected
  }
  const serverRevision = (expected === 'noStream' ? -1 : expected) - shift
  if (serverRevision < first - 1) {
    return undefined
  }
  return serverRevision < 0 ? 'noStream' : serverRevision
}

/**
 * Adds `rewrite` to a store whose events are immutable. Replacement events are stored in a separate stream and applied on every read.
 * Rewrites by other processes become visible after the next `syncRewrites`, or when a subscriber reaches them in the log.
 */
export const createRewritableStore = async (store: ServerStore, logger?: Logger, overlayPath?: string) => {
  const loader = new OverlayLoader(store, logger, overlayPath)
  const mutex = new Mutex()
  const hasRewrites = (): boolean => loader.newestSeenPosition >= 0n
  const syncRewrites = (): Promise<bigint> => loader.sync()

  /**
   * A denial names the stream that the caller reads, because that stream is the one to read again once the ACL is corrected. The name of
   * the server stream may also contain an erased account ID, which must not reach the service's log.
   */
  async function* readPiece(stream: string, piece: StreamPiece, options: ReadStreamOptions): AsyncGenerator<RecordedEvent> {
    try {
      yield* store.readStream(piece.stream, options)
    } catch (error) {
      if (!(error instanceof StreamAccessDeniedError)) {
        throw error
      }
      // The message ends with the stream's name on the server. Replace it with the name that the caller used.
      const message = error.message.endsWith(piece.stream) ? error.message.slice(0, -piece.stream.length) + stream : error.message
      throw new StreamAccessDeniedError(stream, message, { cause: error.cause })
    }
  }

  async function* readStream(
    stream: string,
    { direction = 'forwards', from, limit = Infinity }: ReadStreamOptions,
  ): AsyncGenerator<RecordedEvent> {
    await loader.finishBacklog()
    const isForward = direction === 'forwards'
    const pieces = loader.overlay.getPieces(stream)
    let remaining = limit
    for (const piece of isForward ? pieces : pieces.toReversed()) {
      // Infinity means the end of the server stream.
      const start = isForward ? Math.max(piece.first, (from ?? 0) - piece.shift) : Math.min(piece.end - 1, (from ?? Infinity) - piece.shift)
      const isOutsidePiece = start < piece.first || (start >= piece.end && start < Infinity)
      if (remaining <= 0 || isOutsidePiece) {
        continue
      }
      const options = { direction, from: finiteOrUndefined(start), limit: finiteOrUndefined(remaining) }
      for await (const event of readPiece(stream, piece, options)) {
        if (event.revision < piece.first || event.revision >= piece.end) {
          break
        }
        remaining -= 1
        yield loader.overlay.apply(event)
      }
    }
  }

  async function* readRewrittenLog({ after, prefixes, limit = Infinity }: ReadAllOptions): AsyncGenerator<RecordedEvent> {
    await loader.finishBacklog()
    const options = { after, prefixes: prefixes && loader.overlay.toServerPrefixes(prefixes), limit: finiteOrUndefined(limit) }
    for await (const event of store.readAll(options)) {
      yield loader.overlay.apply(event)
    }
  }

  const readAll = (options: ReadAllOptions): AsyncGenerator<RecordedEvent> =>
    readMatchingFromLog(readRewrittenLog, options, ({ stream }) => matchesPrefixes(stream, options.prefixes))

  const readLastRevision = async (stream: string): Promise<number> => {
    for await (const last of readStream(stream, { direction: 'backwards', limit: 1 })) {
      return last.revision
    }
    return -1
  }

  const append: RawEventStore['append'] = async (stream, events, expected) => {
    const lastPiece = loader.overlay.getPieces(stream).at(-1)!
    const { first, shift } = lastPiece
    if (first === 0 && shift === 0) {
      return store.append(stream, events, expected)
    }
    // The server cannot check the expected revision `exists`. After a move, the stream that readers see may be empty while the stream on
    // the server is not, or vice versa.
    const existsAsExpected = expected === 'exists' && (await readLastRevision(stream)) >= 0
    const serverRevision = existsAsExpected ? 'any' : toServerRevision(lastPiece, expected)
    if (serverRevision === undefined || serverRevision === 'exists') {
      return { ok: false, expected, actual: await readLastRevision(stream) }
    }
    const result = await store.append(stream, events, serverRevision)
    return result.ok ? { ...result, revision: result.revision + shift } : { ok: false, expected, actual: result.actual + shift }
  }

  const hasRevision = async (stream: string, revision: number): Promise<boolean> => {
    try {
      return (await readLastRevision(stream)) >= revision
    } catch (error) {
      // An ACL must not keep a stream from being erased.
      if (error instanceof StreamAccessDeniedError) {
        return false
      }
      throw error
    }
  }

  const rewrite: RawEventStore['rewrite'] = (replacements) =>
    mutex.runExclusive(async () => {
      if (replacements.length === 0) {
        return true
      }
      await store.logReplacements.check()
      for (const chunk of await splitRewriteIntoChunks(randomUUID(), replacements)) {
        const event = createNonRoomEvent('EventsRewritten', chunk, new Date().toISOString())
        let isWritten = false
        while (!isWritten) {
          if (loader.needsReload) {
            // The events were read before a restore, so their positions may belong to other events.
            await syncRewrites()
            return false
          }
          const hasNewerEvents = await Promise.all((chunk.moved ?? []).map(({ from, end }) => hasRevision(from, end)))
          // A rewrite takes effect with its last chunk, so only that chunk can conflict.
          const isOutdated = chunk.streams !== undefined && !replacements.every(({ before }) => loader.overlay.isCurrent(before))
          if (isOutdated || hasNewerEvents.includes(true)) {
            return false
          }
          const expectedRevision = loader.overlay.revision
          isWritten = (await store.append(overlayStream, [event], expectedRevision < 0 ? 'noStream' : expectedRevision)).ok
          await syncRewrites()
          if (loader.overlay.revision === expectedRevision) {
            throw new StoreUnavailableError(
              `EventStoreDB store: the newest events of the stream ${overlayStream} cannot be read. Remove its truncation or expiry settings`,
            )
          }
        }
      }
      return true
    })

  /** Returns false if the stream's events were moved to another stream, in which case its name may contain an erased account ID. */
  const hasOwnName = (stream: string): boolean => loader.overlay.getPieces(stream).at(-1)!.first === 0

  const isVacated = async (stream: string): Promise<boolean> => {
    await loader.finishBacklog()
    const [piece, ...laterPieces] = loader.overlay.getPieces(stream)
    if (piece!.stream !== stream || piece!.first === 0 || laterPieces.length > 0) {
      return false
    }
    for await (const { revision } of readStreamFromLog(store, stream)) {
      if (revision >= piece!.first) {
        return false
      }
    }
    return true
  }

  async function* follow(options: FollowOptions = {}): AsyncGenerator<LogBatch> {
    const { after = -1n, prefixes } = options
    if (loader.needsReload) {
      await syncRewrites()
    }
    // A subscriber that starts at the beginning of the log never saw the original events, so earlier rewrites are not reported to it.
    let reportedUpTo = after < 0n ? loader.overlay.position : after
    const serverFilter = prefixes && { prefixes: [...loader.overlay.toServerPrefixes(prefixes), overlayStream] }
    for await (const batch of store.follow({ ...options, ...serverFilter })) {
      if (batch.events.some(({ stream }) => stream === overlayStream)) {
        await syncRewrites()
      }
      await loader.finishBacklog()
      if (!hasRewrites()) {
        yield batch
        continue
      }
      const rewritten = loader.overlay.summarize(reportedUpTo, batch.position, (stream) => matchesPrefixes(stream, prefixes))
      if (batch.position > reportedUpTo) {
        reportedUpTo = batch.position
      }
      const events = batch.events.map(loader.overlay.apply).filter(({ stream }) => matchesPrefixes(stream, prefixes))
      const deleted = batch.deleted?.filter(hasOwnName) ?? []
      const reconfigured = batch.reconfigured?.filter(hasOwnName) ?? []
      yield { ...batch, events, deleted, reconfigured, ...(rewritten && { rewritten }) }
    }
  }

  await syncRewrites()
  const rewritableStore: RawEventStore = {
    ...store,
    append,
    readStream: (stream, options = {}) => (hasRewrites() ? readStream(stream, options) : store.readStream(stream, options)),
    readAll: (options = {}) => (hasRewrites() || !options.prefixes ? readAll(options) : store.readAll(options)),
    follow,
    listConfiguredStreams: async (prefixes, options) => (await store.listConfiguredStreams(prefixes, options)).filter(hasOwnName),
    isVacated,
    isMasked: (position) => loader.overlay.isReplaced(position),
    last: async (prefixes) => {
      const last = await store.last(prefixes)
      return last && loader.overlay.apply(last)
    },
    rewrite,
    syncRewrites,
    readStreamsVersion: async (streams) => {
      const version = await store.readStreamsVersion([...streams, overlayStream])
      return loader.needsReload ? undefined : version
    },
    getNewestSeenRewrite: () => loader.newestSeenPosition,
    close: () => store.close().finally(() => loader.close()),
  }
  return {
    store: rewritableStore,
    rewritten: {
      isIn: (stream: string) => loader.overlay.isRewritten(stream),
    },
  }
}

const finiteOrUndefined = (value: number): number | undefined => (value < Infinity ? value : undefined)
