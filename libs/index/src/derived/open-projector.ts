import { randomUUID } from 'node:crypto'
import type { DatabaseSync } from 'node:sqlite'
import { setTimeout as pause } from 'node:timers/promises'
import { Backoff, KeyedMutex } from '#async'
import { markPersonalData, LogReplaced, pauseFor, type RecordedEvent, type RewriteSummary } from '#store'
import { isSqliteCorruptionError } from '#store/sqlite-file'
import { openDerivedFile, type DerivedFileOptions, type DerivedFileSchema } from './derived-file.js'
import type { ProjectorStatus, Projector } from './projector.js'
import { readLogCheckpoint } from './log-checkpoint.js'
import { createPositionTracker } from './position-tracker.js'

/** Milliseconds that the removal of old content waits for the end of the log. */
const maxWaitMs = 10_000

/**
 * Pages that go from the write-ahead log into the file together. Reads that wait for the file wait for this too, so the portions are small;
 * in large ones, a page that changes again and again is copied once.
 */
const walPages = { following: 1_000, catchingUp: 15_000 }

/** Writes into a derived file. */
export interface DerivedFileWriter {
  /** Writes what the events bring, together with the last of them as checkpoint, all or nothing. */
  writeBatch(events: readonly RecordedEvent[]): void | Promise<void>
  /** See `FollowsLog.rewrite`; rows are there for all events up to the checkpoint. */
  rewrite(change: RewriteSummary): void | Promise<void>
  /** Forgets what streams brought that were deleted at the store. Default: it stays. */
  remove?(streams: readonly string[]): void
}

export interface ProjectorOptions extends DerivedFileOptions {
  /** Events taken in by one transaction at the most. Default 2,000: more would take memory, and hardly any time less. */
  readonly batchSize?: number
  /** Called after each change of the status. */
  readonly changed?: () => void
}

/**
 * Keeps a derived file (see `openDerivedFile`) at the end of the log, once it is started. It is read through `readDerivedFile`.
 *
 * @param prefixes of the streams that it is computed from
 * @param open called again whenever the file was replaced
 * @throws StoreUnavailable
 * @throws Error when another process has the file open, or nothing can be written there
 */
export const openProjector = async (
  options: ProjectorOptions,
  tables: DerivedFileSchema,
  prefixes: readonly string[],
  open: (db: DatabaseSync) => DerivedFileWriter,
): Promise<Projector> => {
  const { store, batchSize = 2_000, changed, logger } = options
  const file = await openDerivedFile(options, tables)
  let writer = open(file.db)
  let status: ProjectorStatus = { position: readLogCheckpoint(file.db)?.position ?? -1n, caughtUp: false, fileId: randomUUID() }
  const progress = createPositionTracker(status.position, store.wakeFollowers)
  let isClosed = false
  /** The file has to be replaced before the log is read on; that may fail, and is then tried again. */
  let isUnusable = false

  const report = (change: Partial<ProjectorStatus>): void => {
    status = { ...status, ...change }
    progress.set(status.position)
    changed?.()
  }
  const replace = (): void => {
    isUnusable = true
    file.replace()
    writer = open(file.db)
    isUnusable = false
    report({ position: -1n, caughtUp: false, fileId: randomUUID() })
  }
  const rewrite = async (change: RewriteSummary): Promise<void> => {
    // Half of it would be wrong for good, and so would rows without a checkpoint: of those nobody knows what they hold.
    isUnusable = true
    if (!readLogCheckpoint(file.db)) {
      throw new Error('events were rewritten while it was built')
    }
    await writer.rewrite(change)
    isUnusable = false
    report({ fileId: randomUUID() })
  }

  const takeBatches = async (signal: AbortSignal): Promise<void> => {
    let gathered: RecordedEvent[] = []
    const takeFirst = async (count: number): Promise<void> => {
      const some = gathered.splice(0, count)
      file.db.exec(`PRAGMA wal_autocheckpoint = ${status.caughtUp ? walPages.following : walPages.catchingUp}`)
      await writer.writeBatch(some)
      report({ position: some.at(-1)!.position })
    }
    for await (const { events, position, caughtUp, deleted = [], rewritten } of store.follow({
      after: status.position,
      prefixes,
      canWait: true,
      signal,
    })) {
      if (rewritten && !signal.aborted && gathered.length > 0) {
        await takeFirst(gathered.length)
      }
      if (signal.aborted) {
        return
      }
      if (rewritten) {
        await rewrite(rewritten)
      }
      gathered = gathered.concat(events)
      if (writer.remove && deleted.length > 0) {
        gathered = gathered.filter(({ stream }) => !deleted.includes(stream))
        writer.remove(deleted)
      }
      // While there is more, it is gathered: a large transaction costs less than many small ones.
      while (gathered.length >= (caughtUp ? 1 : batchSize)) {
        await takeFirst(batchSize)
        if (signal.aborted) {
          return
        }
      }
      if (gathered.length === 0) {
        report({ position, caughtUp: status.caughtUp || caughtUp })
      }
    }
    if (!signal.aborted) {
      throw new Error('the store ended the subscription')
    }
  }
  /** After a failure it reads on from where it was, with growing pauses. */
  const follow = async (stopped: AbortSignal): Promise<void> => {
    const pauses = new Backoff({ initialMs: 200, maxMs: 10_000 })
    while (!stopped.aborted) {
      const attempt = new AbortController()
      const before = status.position
      try {
        if (isUnusable) {
          replace()
        }
        await takeBatches(AbortSignal.any([stopped, attempt.signal]))
      } catch (error) {
        // This subscription must not go on reading beside the next one.
        attempt.abort()
        if (stopped.aborted) {
          return
        }
        isUnusable ||= isSqliteCorruptionError(error) || error instanceof LogReplaced
        report({ caughtUp: false })
        if (status.position !== before) {
          pauses.reset()
        }
        const waitMs = pauses.next()
        logger?.warn(
          { file: options.file, position: String(status.position), err: error },
          `Could not update ${options.file} from the event log. Retrying in ${waitMs} ms`,
        )
        await pauseFor(waitMs, stopped)
      }
    }
  }

  let stopping = new AbortController()
  let following: Promise<void> | undefined
  const start = (): void => void (following ??= follow((stopping = new AbortController()).signal))
  // Never two of these at a time: rows that one forgets must not be written on by what another has begun.
  const mutex = new KeyedMutex()
  /** Does something with the file between two batches of the log. */
  const between = (work: (wasFollowing: boolean) => void | Promise<void>): Promise<void> =>
    mutex.runExclusive('', async () => {
      if (isClosed) {
        return
      }
      const wasFollowing = following !== undefined
      stopping.abort()
      await following
      following = undefined
      try {
        await work(wasFollowing)
      } finally {
        if (wasFollowing && !isClosed) {
          start()
        }
      }
    })

  return {
    start: () => mutex.runExclusive('', async () => void (isClosed || start())),
    stop: () => {
      // First of all: those who wait keep others from ending.
      progress.endWaits()
      return between(() => {
        isClosed = true
        progress.endWaits()
        file.close(!isUnusable)
      })
    },
    status: () => status,
    waitFor: (position, timeoutMs) => progress.waitFor(position, isClosed ? 0 : timeoutMs),
    // One that follows the log tries again where the file cannot be replaced now.
    rebuild: () => between((wasFollowing) => (wasFollowing ? void (isUnusable = true) : replace())),
    rewrite: (change) =>
      between(async () => {
        if (isUnusable || !readLogCheckpoint(file.db)) {
          return replace()
        }
        await rewrite(change).catch((error: unknown) => {
          replace()
          logger?.warn(
            { file: options.file, err: markPersonalData(error) },
            `Could not apply rewritten events to ${options.file}. Rebuilding it from the event log`,
          )
        })
      }),
    compact: async () => {
      // The checkpoint may name a stream that was rewritten, until the next event takes its place.
      await progress.waitFor(await store.head(), maxWaitMs)
      await between(async () => {
        file.db.exec('VACUUM')
        // Until nobody reads from the write-ahead log.
        while (file.db.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()?.['busy'] !== 0) {
          await pause(20)
        }
      })
    },
  }
}
