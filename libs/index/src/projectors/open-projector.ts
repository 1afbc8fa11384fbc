import { randomUUID } from 'node:crypto'
import type { DatabaseSync } from 'node:sqlite'
import { setImmediate as yieldToEventLoop, setTimeout as sleep } from 'node:timers/promises'
import { Backoff, Mutex } from '#async'
import {
  markErrorAsSensitive,
  LogReplacedError,
  pauseFor,
  getStreamPrefix,
  isForeignEvent,
  type LogBatch,
  type RecordedEvent,
  type RewriteSummary,
} from '#store'
import { assertFreeSpace, isSqliteCorruptionError, measureUsedBytes, syncDatabaseDuring } from '#store/sqlite-file'
import { BatchCoalescer, isPlainCallback } from './batch-coalescer.js'
import { openReadModelFile, type ReadModelFileOptions, type ReadModelSchema } from './derived-file.js'
import type { ProjectorStatus, Projector } from './projector.js'
import { forgetCheckpointStream, readLogCheckpoint } from './log-checkpoint.js'
import { createPositionTracker } from './position-tracker.js'

/** How long a compaction waits for the projector to reach the end of the log. */
const compactionCatchUpTimeoutMs = 10_000

/**
 * The number of write-ahead log pages that triggers a SQLite checkpoint. The number is small once the projector has caught up, because
 * reads that wait for the projector also wait for the checkpoint. It is large while the projector is catching up, so that a page that
 * changes repeatedly is copied only once.
 */
const walCheckpointPages = { following: 1_000, catchingUp: 15_000 }

/** How often an idle projector checks whether `ReadModelWriter.refresh` is due. */
const refreshIntervalMs = 1_000

/** How often a projector checks whether `ProjectorOptions.buildAfter` has caught up. */
const buildOrderIntervalMs = 20

/** Applies events to the tables of a read-model database. */
export interface ReadModelWriter {
  /** Applies the events and saves the last one as the checkpoint, in one transaction. */
  writeBatch(events: readonly RecordedEvent[]): void | Promise<void>
  /** Implements `Projector.rewrite`. It is called only after every event up to the checkpoint has been applied. */
  rewrite(change: RewriteSummary): void | Promise<void>
  /** Receives the foreign events in the streams of `ProjectorOptions.monitoredPrefixes`. */
  reportForeignEvents?(events: readonly RecordedEvent[]): void
  /** Removes the rows of streams that were permanently deleted. Without this method, the rows are kept. */
  remove?(streams: readonly string[]): void
  /**
   * Called with streams that were deleted or reconfigured on the server, so that `refresh` can reindex them. Without this method, the read
   * model keeps their events.
   */
  watch?(streams: readonly string[]): void
  /** Returns true if `refresh` has work to do. */
  isRefreshDue?(): boolean
  /** Reindexes the streams that were passed to `watch`. Resolves to the streams whose cached data is now outdated. */
  refresh?(): Promise<readonly string[]>
}

export interface ProjectorOptions extends ReadModelFileOptions {
  /** The maximum number of events per transaction. Default: 2,000. Larger batches use more memory and are barely faster. */
  readonly batchSize?: number
  /** The name prefixes of other streams to check for foreign events. Their events are not passed to `ReadModelWriter.writeBatch`. */
  readonly monitoredPrefixes?: readonly string[]
  /**
   * A monitored stream that receives an event after each rewrite. Its events are passed to `ReadModelWriter.writeBatch` to serve as
   * checkpoints, because a rewrite may leave none of the read model's own events at the end of the log.
   */
  readonly rewriteRecordStream?: string
  /** A more urgent projector on the same thread. An empty file is built only after that projector has caught up, or has failed. */
  readonly buildAfter?: Pick<Projector, 'status'>
  /** Called after each status change. */
  readonly onStatusChange?: () => void
}

const isCatchingUp = (status: ProjectorStatus | undefined): boolean => status?.caughtUp === false && status.failures === 0

/** Returns the deletions, changes of settings, and rewrites that concern the matching streams. */
const selectStreamChanges = (batch: LogBatch, isMatch: (stream: string) => boolean) => ({
  deleted: batch.deleted?.filter(isMatch) ?? [],
  reconfigured: batch.reconfigured?.filter(isMatch) ?? [],
  rewritten: batch.rewritten?.streams.some(isMatch) ? batch.rewritten : undefined,
})

/** A read of the log is limited in bytes, so this limits the memory of a batch of large events. */
const maxBufferedReads = 8

/**
 * Opens a projector. Once started, it keeps a read-model database (see `openReadModelFile`) up to date with the event log. Use
 * `openReadModelReader` to query the database.
 * @param prefixes The name prefixes of the streams that the database is built from.
 * @param createWriter Creates the writer. It is called again whenever the database file has been replaced.
 * @throws StoreUnavailableError
 * @throws Error if another process has the file open, or its directory is not writable.
 */
export const openProjector = async (
  options: ProjectorOptions,
  schema: ReadModelSchema,
  prefixes: readonly string[],
  createWriter: (db: DatabaseSync) => ReadModelWriter,
): Promise<Projector> => {
  const { store, batchSize = 2_000, monitoredPrefixes = [], buildAfter, onStatusChange, logger } = options
  const file = await openReadModelFile(options, schema)
  let writer = createWriter(file.db)
  let status: ProjectorStatus = {
    position: readLogCheckpoint(file.db)?.position ?? -1n,
    caughtUp: false,
    fileId: randomUUID(),
    failures: 0,
  }
  const coalescer = new BatchCoalescer((event) => (isForWriter(event) ? isPlainCallback(event) : !isForeignEvent(event)))
  const hurry = (): void => {
    coalescer.noteDemand()
    store.wakeFollowers()
  }
  const tracker = createPositionTracker(status.position, hurry)
  let isClosed = false
  /** True if the file must be replaced before more events are applied. It stays true if the replacement fails, which causes a retry. */
  let needsReplacement = false

  const updateStatus = (change: Partial<ProjectorStatus>): void => {
    status = { ...status, ...change }
    tracker.set(status.position)
    onStatusChange?.()
  }
  const replace = (): void => {
    needsReplacement = true
    file.replace()
    writer = createWriter(file.db)
    needsReplacement = false
    updateStatus({ position: -1n, caughtUp: false, fileId: randomUUID() })
    store.invalidation.invalidate('all')
  }
  const rewrite = async (change: RewriteSummary): Promise<void> => {
    // A partial rewrite would leave the file permanently wrong, so the file counts as unusable until the rewrite succeeds. A file without a
    // checkpoint cannot be rewritten, because it is unknown which events it contains.
    needsReplacement = true
    if (!readLogCheckpoint(file.db)) {
      throw new Error('Events were rewritten while the file was being built.')
    }
    // Use one transaction, so that no query sees a room missing between its removal and its reindexing. After a failure, replacing the file
    // ends the transaction.
    file.db.exec('BEGIN IMMEDIATE')
    await writer.rewrite(change)
    forgetCheckpointStream(file.db, change.streams)
    file.db.exec('COMMIT')
    needsReplacement = false
    store.invalidation.invalidate(change.streams)
  }

  const refreshIfDue = async (): Promise<void> => {
    const outdatedStreams = writer.isRefreshDue?.() ? await writer.refresh?.() : undefined
    if (outdatedStreams?.length) {
      store.invalidation.invalidate(outdatedStreams)
    }
  }

  const isSourceStream = (stream: string): boolean => prefixes.some((prefix) => stream.startsWith(prefix))

  const isForWriter = (event: RecordedEvent): boolean =>
    isSourceStream(event.stream) || (event.stream === options.rewriteRecordStream && !isForeignEvent(event))

  const isMonitoredStream = (stream: string): boolean => monitoredPrefixes.includes(getStreamPrefix(stream))

  const consumeSubscription = async (signal: AbortSignal): Promise<void> => {
    let buffered: RecordedEvent[] = []
    let bufferedReads = 0
    const flush = async (count: number): Promise<void> => {
      const batch = buffered.splice(0, count)
      bufferedReads = 0
      file.db.exec(`PRAGMA wal_autocheckpoint = ${status.caughtUp ? walCheckpointPages.following : walCheckpointPages.catchingUp}`)
      await writer.writeBatch(batch)
      // The batch is committed, so the position must advance even if the refresh fails.
      await refreshIfDue().finally(() => updateStatus({ position: batch.at(-1)!.position, failures: 0 }))
    }
    const applyBatch = async (batch: LogBatch): Promise<void> => {
      const { position, caughtUp } = batch
      const { deleted, reconfigured, rewritten } = selectStreamChanges(batch, isSourceStream)
      if (rewritten && !signal.aborted && buffered.length > 0) {
        await flush(buffered.length)
      }
      if (signal.aborted) {
        return
      }
      if (rewritten) {
        await rewrite(rewritten)
      }
      writer.reportForeignEvents?.(batch.events.filter((event) => isForeignEvent(event) && !isSourceStream(event.stream)))
      buffered = buffered.concat(batch.events.filter(isForWriter))
      bufferedReads += 1
      if (deleted.length > 0) {
        writer.remove?.(deleted)
      }
      writer.watch?.([...deleted, ...reconfigured, ...[...(batch.deleted ?? []), ...(batch.reconfigured ?? [])].filter(isMonitoredStream)])
      // While catching up, wait for a full batch, because one large transaction is cheaper than many small ones.
      while (buffered.length >= (caughtUp || bufferedReads >= maxBufferedReads ? 1 : batchSize)) {
        await flush(batchSize)
        if (signal.aborted) {
          return
        }
      }
      if (buffered.length === 0) {
        await refreshIfDue()
        updateStatus({ position, caughtUp: status.caughtUp || caughtUp, failures: 0 })
      }
    }
    const subscription = store.follow({ after: status.position, prefixes: [...prefixes, ...monitoredPrefixes], canWait: true, signal })
    for await (const batch of coalescer.coalesce(subscription)) {
      if (buildAfter) {
        // Both projectors receive a batch together, and a query may be waiting for the more urgent one.
        await yieldToEventLoop()
      }
      await applyBatch(batch)
      if (signal.aborted) {
        return
      }
    }
    if (!signal.aborted) {
      throw new Error('The store ended the subscription.')
    }
  }
  /** Follows the log until stopped. After a failure, resumes from the last position with exponential backoff. */
  const follow = async (stopSignal: AbortSignal): Promise<void> => {
    const backoff = new Backoff({ initialMs: 200, maxMs: 10_000 })
    while (!stopSignal.aborted) {
      const attempt = new AbortController()
      const startPosition = status.position
      try {
        if (needsReplacement) {
          replace()
        }
        while (status.position < 0n && isCatchingUp(buildAfter?.status()) && !stopSignal.aborted) {
          await pauseFor(buildOrderIntervalMs, stopSignal)
        }
        await consumeSubscription(AbortSignal.any([stopSignal, attempt.signal]))
      } catch (error) {
        // End the failed subscription, so that it does not keep running alongside the next one.
        attempt.abort()
        if (stopSignal.aborted) {
          return
        }
        needsReplacement ||= isSqliteCorruptionError(error) || error instanceof LogReplacedError
        updateStatus({ caughtUp: false, failures: status.failures + 1 })
        if (status.position !== startPosition) {
          backoff.reset()
        }
        const waitMs = backoff.next()
        logger?.warn(
          { file: options.file, position: String(status.position), err: error },
          `Could not update ${options.file} from the event log. Retrying in ${waitMs} ms`,
        )
        await pauseFor(waitMs, stopSignal)
      }
    }
  }

  let stopController = new AbortController()
  let following: Promise<void> | undefined
  const start = (): void => {
    if (following) {
      return
    }
    stopController = new AbortController()
    following = follow(stopController.signal)
  }
  // Starting, stopping, and maintenance are serialized, so that no task writes rows while another task is discarding them.
  const mutex = new Mutex()
  /** Stops following the log after the current batch, runs the task, and then resumes. */
  const withFollowingPaused = (task: (wasFollowing: boolean) => void | Promise<void>): Promise<void> =>
    mutex.runExclusive(async () => {
      if (isClosed) {
        return
      }
      const wasFollowing = following !== undefined
      stopController.abort()
      await following
      following = undefined
      try {
        await task(wasFollowing)
      } finally {
        if (wasFollowing && !isClosed) {
          start()
        }
      }
    })

  let isRefreshing = false
  const refreshWhileIdle = async (): Promise<void> => {
    if (isRefreshing || !following || !status.caughtUp) {
      return
    }
    isRefreshing = true
    try {
      if (writer.isRefreshDue?.()) {
        await withFollowingPaused(refreshIfDue)
      }
    } catch (error) {
      logger?.warn({ file: options.file, err: error }, 'Could not check the restricted streams')
    } finally {
      isRefreshing = false
    }
  }
  const refreshTimer = setInterval(() => void refreshWhileIdle(), refreshIntervalMs).unref()

  return {
    start: () =>
      mutex.runExclusive(async () => {
        if (!isClosed) {
          start()
        }
      }),
    stop: () => {
      // Resolve pending `waitFor` calls first, because they would otherwise delay the shutdown.
      tracker.endWaits()
      clearInterval(refreshTimer)
      return withFollowingPaused(() => {
        isClosed = true
        tracker.endWaits()
        file.close(!needsReplacement)
      })
    },
    status: () => status,
    waitFor: (position, timeoutMs) => tracker.waitFor(position, isClosed ? 0 : timeoutMs),
    hurry,
    readToEnd: async (timeoutMs) => {
      coalescer.noteDemand()
      const followedEnd = await store.readFollowedEnd()
      return tracker.waitFor(followedEnd, isClosed ? 0 : timeoutMs, { isReading: true })
    },
    rebuild: () =>
      withFollowingPaused((wasFollowing) => {
        if (wasFollowing) {
          // Let the subscription loop replace the file, because the loop retries on failure.
          needsReplacement = true
        } else {
          replace()
        }
      }),
    rewrite: (change) =>
      withFollowingPaused(async () => {
        if (needsReplacement || !readLogCheckpoint(file.db)) {
          return replace()
        }
        await rewrite(change).catch((error: unknown) => {
          replace()
          logger?.warn(
            { file: options.file, err: markErrorAsSensitive(error) },
            `Could not apply rewritten events to ${options.file}. Rebuilding it from the event log`,
          )
        })
      }),
    compact: async () => {
      // If a stream was renamed, the checkpoint may still contain its old name. Catch up first, so that a newer checkpoint overwrites it.
      await tracker.waitFor(await store.head(), compactionCatchUpTimeoutMs)
      await withFollowingPaused(async () => {
        // VACUUM writes the content twice: to a temporary file, and from there to the write-ahead log.
        assertFreeSpace(options.file, 2 * measureUsedBytes(file.db))
        await syncDatabaseDuring(options.file, async () => {
          file.db.exec('VACUUM')
          // The write-ahead log can be truncated only when no reader is using it.
          while (file.db.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()?.['busy'] !== 0) {
            await sleep(20)
          }
        })
      })
    },
  }
}
