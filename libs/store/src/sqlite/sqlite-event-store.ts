import { rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { setImmediate as yieldToEventLoop, setTimeout as delay } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { Logger } from 'pino'
import { Backoff, Mutex } from '#async'
import { createThrottle, createLogGrowthSignal, pauseFor, StoreUnavailableError, type RawEventStore, type EventReplacement } from '#store'
import { assertFreeSpace, createCompactedCopy, measureUsedBytes } from '#store/sqlite-file'
import type { IntegrityCheckLimits } from './assert-integrity.js'
import { retryWhileBusy, withoutBusyWait } from './busy-wait.js'
import { createGroupCommit, createSqliteLogWriter, prepareAppend } from './write-log.js'
import { createFileIdentityCheck } from './detect-loss.js'
import { assertDiskHasSpace } from './disk-space.js'
import { copyNewEvents, openStoreFile, type StoreFile } from './open-file.js'
import { openCommitChannel, eventsRewrittenMessage } from './open-log.js'
import { createSqliteLogReader, wrapReaderWithErrorHandling } from './read-log.js'
import { createPagedEventLog } from './read-pages.js'
import { StreamLocks } from './stream-locks.js'
import { translateSqliteError } from './errors.js'

export interface SqliteEventStoreOptions {
  /** The path of the database file. The file and its directory are created if they do not exist. */
  readonly path: string
  /** Receives a message if corruption is found while the store is in use, or if another program blocks a compaction. */
  readonly logger?: Logger | undefined
  readonly integrityLimits?: IntegrityCheckLimits
}

/**
 * Opens the embedded event store, which is one SQLite file that only this process writes to.
 *
 * Appends from the same event loop iteration share one commit and one fsync. Positions have no gaps and increase in commit order.
 *
 * The file is first checked for corruption: it must contain every acknowledged event as it was written. For a file of several gigabytes,
 * the store opens after ten seconds and the check continues in the background. If the check then finds corruption, all later calls fail.
 * Each read also verifies the checksums of its rows.
 *
 * @throws UnusableStoreFileError if the file belongs to another application, has a newer format, or is damaged, in use, or inaccessible. The
 * file is not modified.
 * @example
 * const store = await openSqliteEventStore('data/room-ledger.db')
 */
export const openSqliteEventStore = async (options: string | SqliteEventStoreOptions): Promise<RawEventStore> => {
  const { path, integrityLimits, logger }: SqliteEventStoreOptions = typeof options === 'string' ? { path: options } : options
  return createSqliteEventStore(await openStoreFile(path, integrityLimits), { path, logger })
}

/** `assertWritable` skips its test write if an append succeeded within this many milliseconds. */
const recentWriteMs = 2_000

/** Limits the cache of stream revisions to about one megabyte. */
const maxCachedRevisions = 10_000

/**
 * Throttles commit notifications, so that the read models process new events in a few large transactions, not many small ones. A caller
 * that waits for a read model wakes it sooner. Subscribers on this thread, such as the feed, hear of every commit at once.
 */
const notificationDelay = { initialMs: 250, maxMs: 500 }

/** The delay between attempts to replace the file with its compacted copy. Each failed attempt blocks the event loop for 100 ms. */
const replaceRetryDelay = { initialMs: 50, maxMs: 1_000 }
/** How long compaction tries to replace the file. After that, it discards its copy and waits until the file is no longer in use. */
const replaceTimeoutMs = 3_000
/** The page size for the events that a compacted copy has missed. It exceeds a commit's limit, so that the copy catches up under load. */
const eventsPerCopyPage = 1_000
const blockedWarningIntervalMs = 60_000

export const createSqliteEventStore = (
  file: StoreFile,
  { path: configuredPath = file.path, logger }: Partial<SqliteEventStoreOptions> = {},
): RawEventStore => {
  const { head: headFile, path, corruption, close } = file
  const closing = new AbortController()
  const growth = createLogGrowthSignal()
  const commitChannel = openCommitChannel(path)
  const notifyOtherThreads = createThrottle(() => {
    if (!closing.signal.aborted) {
      commitChannel.postMessage(null)
    }
  }, new Backoff(notificationDelay))
  const prepareConnection = () => ({
    assertSameFile: createFileIdentityCheck(resolve(configuredPath), `${path}-wal`, logger),
    writer: createSqliteLogWriter(file.db),
    reader: createSqliteLogReader(file.db),
  })
  let connection = prepareConnection()
  const mutex = new Mutex()
  const streamLocks = new StreamLocks()
  let lastWriteAt = -Infinity
  /** Caches the latest revision of each stream that `peekRevision` was called for. */
  const revisions = new LRUCache<string, number>({ max: maxCachedRevisions, memoMethod: (stream) => reader.revisionOf(stream) })

  const groupCommit = createGroupCommit((appends) => {
    connection.assertSameFile()
    const { results, last } = withoutBusyWait(file.db, () => connection.writer.write(appends))
    for (const { stream } of appends) {
      revisions.delete(stream)
    }
    if (last) {
      headFile.write(last)
      lastWriteAt = performance.now()
    }
    growth.notify()
    notifyOtherThreads()
    return results
  })

  let corruptionError: StoreUnavailableError | undefined
  const markCorrupted = (error: StoreUnavailableError): void => {
    if (!corruptionError) {
      logger?.error({ file: path }, `${error.message}. See docs/how-to/repair-a-damaged-store.md`)
    }
    corruptionError = error
  }
  commitChannel.addEventListener('message', (event) => {
    const { data: description } = event as unknown as { readonly data: string | null }
    if (description !== null) {
      markCorrupted(new StoreUnavailableError(description))
    }
  })
  corruption.then(
    (description) =>
      description !== undefined &&
      !closing.signal.aborted &&
      markCorrupted(new StoreUnavailableError(`SQLite store: the file is damaged: ${description}`)),
    (err: unknown) => logger?.error({ file: path, err }, 'Could not check the SQLite store for damage'),
  )

  const assertOpen = (): void => {
    if (closing.signal.aborted) {
      throw new StoreUnavailableError('SQLite store: the store is closed')
    }
    if (corruptionError) {
      throw corruptionError
    }
  }
  const reader = wrapReaderWithErrorHandling(() => connection.reader, assertOpen, markCorrupted)
  const log = createPagedEventLog(reader, growth, closing.signal)

  const findHalfMovedStreams = (replacements: readonly EventReplacement[]): readonly string[] => {
    const moves = replacements.filter(({ before, after }) => before.stream !== after.stream)
    const lastMovedRevisions = new Map(moves.map(({ before }) => [before.stream, before.revision]))
    return [...lastMovedRevisions].filter(([stream, revision]) => reader.revisionOf(stream) > revision).map(([stream]) => stream)
  }

  const rewriteBatch = async (replacements: readonly EventReplacement[]): Promise<boolean> => {
    assertOpen()
    const halfMovedStreams = findHalfMovedStreams(replacements)
    if (!halfMovedStreams.every((stream) => streamLocks.isLocked(stream))) {
      return false
    }
    connection.assertSameFile()
    try {
      connection.writer.rewrite(
        replacements.map(({ after }) => after),
        halfMovedStreams,
      )
      revisions.clear()
      log.invalidation.invalidate([...new Set(replacements.flatMap(({ before, after }) => [before.stream, after.stream]))])
      commitChannel.postMessage(eventsRewrittenMessage)
    } catch (error) {
      throw translateSqliteError(error)
    }
    await yieldToEventLoop()
    return true
  }

  /** Replaces the database file with its compacted copy. Returns false if the file is still in use after `replaceTimeoutMs`. */
  const replaceFileWhenIdle = async (copyPath: string): Promise<boolean> => {
    const deadline = performance.now() + replaceTimeoutMs
    const backoff = new Backoff(replaceRetryDelay)
    while (performance.now() < deadline) {
      assertOpen()
      connection.assertSameFile()
      const { db } = file
      try {
        if (file.replaceWith(copyPath)) {
          return true
        }
      } finally {
        // Check for a new connection here, because even a failed replacement may have reopened the file.
        if (file.db !== db) {
          connection = prepareConnection()
          commitChannel.postMessage(eventsRewrittenMessage)
        }
      }
      await delay(backoff.next())
    }
    return false
  }

  const tryCompact = async (): Promise<boolean> => {
    assertOpen()
    assertFreeSpace(path, measureUsedBytes(file.db))
    const copyPath = `${path}-new`
    try {
      await createCompactedCopy(path, copyPath, closing.signal)
      do {
        await yieldToEventLoop()
        assertOpen()
      } while (copyNewEvents(file.db, copyPath, eventsPerCopyPage) === eventsPerCopyPage)
      return await replaceFileWhenIdle(copyPath)
    } finally {
      rmSync(copyPath, { force: true })
    }
  }

  const waitUntilReplaceable = async (): Promise<void> => {
    let warnedAt = -Infinity
    for (;;) {
      assertOpen()
      const blocker = file.findReplaceBlocker()
      if (!blocker) {
        return
      }
      if (blocker === 'open-transaction' && performance.now() - warnedAt > blockedWarningIntervalMs) {
        warnedAt = performance.now()
        logger?.warn(
          { file: path },
          `Erased data is still on disk, because another program has a transaction open on ${path}. End that transaction, or stop the program. Until then, the status of the erasure remains "running".`,
        )
      }
      await pauseFor(replaceRetryDelay.maxMs, closing.signal)
    }
  }

  /** Blocks this thread while it runs, so it is only for Windows, which cannot rename a copy over an open file. */
  const compactInPlace = async (): Promise<void> => {
    await waitUntilReplaceable()
    assertOpen()
    connection.assertSameFile()
    // VACUUM writes the content twice: to a temporary file, and from there to the write-ahead log.
    assertFreeSpace(path, 2 * measureUsedBytes(file.db))
    file.db.exec('VACUUM')
    // The old pages stay in the file until this wait has emptied the write-ahead log.
    await waitUntilReplaceable()
  }

  return {
    ...log,
    alwaysDeduplicates: true,
    movesStreamsAtomically: false,
    peekRevision: (stream) => {
      assertOpen()
      return revisions.memo(stream)
    },
    peekIds: (stream, ids) => new Set(ids.filter((id) => reader.hasEvent(stream, id))),
    findCopyObstacle: () => undefined,
    expireStream: async () => undefined,
    append: async (stream, events, expected) => {
      const append = prepareAppend(stream, events, expected)
      return retryWhileBusy(async () => {
        while (streamLocks.isLocked(stream)) {
          await streamLocks.waitForRelease(stream)
        }
        assertOpen()
        return groupCommit.append(append)
      })
    },
    appendAfterGap: async (stream, events, lastRevision, firstRevision) => {
      assertOpen()
      return groupCommit.append({ ...prepareAppend(stream, events, lastRevision < 0 ? 'noStream' : lastRevision), firstRevision })
    },
    rewrite: (replacements) =>
      mutex.runExclusive(async () => {
        const head = BigInt(reader.head())
        if (replacements.some(({ after }) => after.position === head)) {
          throw new TypeError('The last event of the log cannot be rewritten')
        }
        return retryWhileBusy(() => rewriteBatch(replacements))
      }),
    hasLockedStreams: () => streamLocks.isAnyLocked,
    lockStream: (stream) => {
      groupCommit.flush()
      return streamLocks.acquire(stream)
    },
    compact: async () => {
      try {
        if (process.platform === 'win32') {
          return await compactInPlace()
        }
        // Release the mutex while waiting, so that another program's open transaction does not block later erasures.
        while (!(await mutex.runExclusive(tryCompact))) {
          await waitUntilReplaceable()
        }
      } catch (error) {
        throw translateSqliteError(error)
      }
    },
    assertWritable: async () => {
      assertOpen()
      connection.assertSameFile()
      await assertDiskHasSpace(path)
      if (closing.signal.aborted || performance.now() - lastWriteAt < recentWriteMs) {
        return
      }
      await retryWhileBusy(async () => {
        assertOpen()
        try {
          withoutBusyWait(file.db, connection.writer.tryWrite)
        } catch (error) {
          throw translateSqliteError(error)
        }
      })
    },
    close: async () => {
      if (closing.signal.aborted) {
        return
      }
      groupCommit.flush()
      closing.abort()
      commitChannel.close()
      await close(!corruptionError)
      // Wait until an interrupted compaction has deleted its copy.
      await mutex.runExclusive(async () => undefined)
    },
  }
}
