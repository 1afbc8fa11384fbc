import { rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { setImmediate as nextRound, setTimeout as pause } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { Logger } from 'pino'
import { Backoff, KeyedMutex } from '#async'
import { createThrottle, createLogGrowthSignal, StoreUnavailable, type EventStore, type RecordedEvent } from '#store'
import type { IntegrityCheckLimits } from './assert-integrity.js'
import { createCompactedCopy } from './copy-file.js'
import { createGroupCommit, createSqliteLogWriter, prepareAppend } from './write-log.js'
import { createFileIdentityCheck } from './detect-loss.js'
import { assertDiskHasSpace } from './disk-space.js'
import { openStoreFile, type StoreFile } from './open-file.js'
import { openCommitChannel, eventsRewrittenMessage } from './open-log.js'
import { createSqliteLogReader, guardLogReader } from './read-log.js'
import { createPagedEventLog } from './read-pages.js'
import { translateSqliteError } from './errors.js'

export interface SqliteEventStoreOptions {
  /** Where the file is, or shall be; its directory is made when it is missing. */
  readonly path: string
  /** Gets damage that is found while the store is in use. */
  readonly logger?: Logger | undefined
  readonly patience?: IntegrityCheckLimits
}

/**
 * Opens the embedded store: one SQLite file that this process alone writes.
 *
 * Appends that are asked for in the same round of the event loop share one commit and one fsync. Positions have no
 * holes and grow in the order of commits.
 *
 * First the file is checked for damage: it must hold every acknowledged event as it was written. For files beyond some
 * gigabytes the check goes on after ten seconds while the store is in use; what it finds then ends the store. Each read
 * checks its rows again.
 *
 * @throws StoreFileRefused when the file is not ours, of a newer format, damaged, in use or out of reach; it is left untouched
 * @example
 * const store = await openSqliteEventStore('data/room-ledger.db')
 */
export const openSqliteEventStore = async (options: string | SqliteEventStoreOptions): Promise<EventStore> => {
  const { path, patience, logger }: SqliteEventStoreOptions = typeof options === 'string' ? { path: options } : options
  return createSqliteEventStore(await openStoreFile(path, patience), { path, logger })
}

/** Milliseconds for which an append that went well says that the next one will. */
const provenForMs = 2_000

/** Streams whose last revision is held in memory: about a megabyte. */
const maxRevisions = 10_000

/** Milliseconds in which new events gather for the other threads, which so write a few large transactions under load and not many small ones. */
const gatherMs = { first: 20, max: 100 }

/** Events that one transaction rewrites, and more only where they are of one stream: each waits for the disk, and others for it. */
const rewrittenAtOnce = 200
/** Milliseconds until a copy is tried again in the place of the file. */
const tryAgainMs = 50

export const createSqliteEventStore = (
  file: StoreFile,
  { path: named = file.path, logger }: Partial<SqliteEventStoreOptions> = {},
): EventStore => {
  const { head, path, corruption: flaw, close } = file
  const closing = new AbortController()
  const growth = createLogGrowthSignal()
  const commits = openCommitChannel(path)
  const tellOthers = createThrottle(
    () => closing.signal.aborted || commits.postMessage(null),
    new Backoff({ initialMs: gatherMs.first, maxMs: gatherMs.max }),
  )
  const open = () => ({
    assertInPlace: createFileIdentityCheck(resolve(named), `${path}-wal`, logger),
    writer: createSqliteLogWriter(file.db),
    reader: createSqliteLogReader(file.db),
  })
  let opened = open()
  const mutex = new KeyedMutex()
  let writtenAt = -Infinity
  let rewriteVersion = 0
  /** Of the last event of each stream that was asked about. */
  const revisions = new LRUCache<string, number>({ max: maxRevisions, memoMethod: (stream) => reader.revisionOf(stream) })
  const group = createGroupCommit((appends) => {
    opened.assertInPlace()
    const { results, last } = opened.writer.write(appends)
    for (const { stream } of appends) {
      revisions.delete(stream)
    }
    if (last) {
      head.write(last)
      writtenAt = performance.now()
    }
    growth.notify()
    tellOthers()
    return results
  })
  let damage: StoreUnavailable | undefined
  const damaged = (error: StoreUnavailable) => {
    if (!damage) {
      logger?.error({ file: path }, `${error.message}. See docs/how-to/repair-a-damaged-store.md`)
    }
    damage = error
  }
  commits.addEventListener('message', (event) => {
    const { data: found } = event as unknown as { readonly data: string | null }
    if (found !== null) {
      damaged(new StoreUnavailable(found))
    }
  })
  flaw.then(
    (found) =>
      found !== undefined && !closing.signal.aborted && damaged(new StoreUnavailable(`SQLite store: the file is damaged: ${found}`)),
    (err: unknown) => logger?.error({ file: path, err }, 'Could not check the SQLite store for damage'),
  )
  const assertOpen = () => {
    if (closing.signal.aborted) {
      throw new StoreUnavailable('SQLite store: it was closed')
    }
    if (damage) {
      throw damage
    }
  }
  const reader = guardLogReader(() => opened.reader, assertOpen, damaged)

  return {
    ...createPagedEventLog(reader, growth, closing.signal),
    alwaysDeduplicates: true,
    revisionOf: (stream) => {
      assertOpen()
      return revisions.memo(stream)
    },
    append: async (stream, events, expected) => {
      assertOpen()
      return group.append(prepareAppend(stream, events, expected))
    },
    rewrite: (changes) =>
      mutex.runExclusive('rewrite', async () => {
        const events = changes.map(({ after: now }) => now)
        const head = BigInt(reader.head())
        if (events.some(({ position }) => position === head)) {
          throw new TypeError('the last event of the log cannot be rewritten')
        }
        let some: RecordedEvent[] = []
        const write = async (): Promise<void> => {
          assertOpen()
          opened.assertInPlace()
          try {
            opened.writer.rewrite(some)
            revisions.clear()
            rewriteVersion += 1
            commits.postMessage(eventsRewrittenMessage)
          } catch (error) {
            throw translateSqliteError(error)
          }
          some = []
          await nextRound()
        }
        for (const ofStream of Map.groupBy(events, ({ stream }) => stream).values()) {
          some = some.concat(ofStream)
          if (some.length >= rewrittenAtOnce) {
            await write()
          }
        }
        if (some.length > 0) {
          await write()
        }
        return true
      }),
    rewriteVersion: () => rewriteVersion,
    compact: () =>
      mutex.runExclusive('rewrite', async () => {
        assertOpen()
        const copy = `${path}-new`
        try {
          await createCompactedCopy(path, copy, closing.signal)
          do {
            assertOpen()
            opened.assertInPlace()
            if (file.replaceWith(copy)) {
              break
            }
          } while (await pause(tryAgainMs, true))
          opened = open()
          commits.postMessage(eventsRewrittenMessage)
        } catch (error) {
          throw translateSqliteError(error)
        } finally {
          rmSync(copy, { force: true })
        }
      }),
    assertWritable: async () => {
      assertOpen()
      opened.assertInPlace()
      await assertDiskHasSpace(path)
      if (closing.signal.aborted || performance.now() - writtenAt < provenForMs) {
        return
      }
      try {
        opened.writer.tryWrite()
      } catch (error) {
        throw translateSqliteError(error)
      }
    },
    close: async () => {
      if (closing.signal.aborted) {
        return
      }
      group.flush()
      closing.abort()
      commits.close()
      await close(!damage)
      // Until the copy that was being made is removed.
      await mutex.runExclusive('rewrite', async () => undefined)
    },
  }
}
