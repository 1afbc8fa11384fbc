import type { DatabaseSync } from 'node:sqlite'
import { setTimeout as pause } from 'node:timers/promises'
import { createTurns, LogReplaced, type RecordedEvent, type Rewriting } from '#store'
import { isDamage } from '#store/sqlite-file'
import { openDerivedFile } from './derived-file.js'
import type { DerivedFileOptions } from './derived-tables.js'
import { createFollower, type FollowerParts } from './follower.js'
import type { FollowsLog } from './follows-log.js'
import { readLogCheckpoint } from './log-checkpoint.js'
import { messageOf } from './message-of.js'
import { createProgress } from './progress.js'

/** Milliseconds that the removal of old content waits for the end of the log. */
const maxWaitMs = 10_000

/**
 * Pages that go from the write-ahead log into the file together. Reads that wait for the file wait for this too, so the portions are small;
 * in large ones, a page that changes again and again is copied once.
 */
const walPages = { following: 1_000, catchingUp: 15_000 }

export interface KeepOptions<Writer> extends DerivedFileOptions, Pick<FollowerParts, 'prefixes' | 'batchSize'> {
  /** Prepares what writes into the file. Called again whenever the file was replaced. */
  readonly open: (db: DatabaseSync) => Writer
  /** Writes what the events bring, together with the last of them as checkpoint, all or nothing. */
  readonly take: (writer: Writer, events: readonly RecordedEvent[]) => void | Promise<void>
  /** Forgets what streams brought that were deleted at the store. Default: it stays. */
  readonly remove?: (writer: Writer, streams: readonly string[]) => void
  /** See `FollowsLog.rewrite`; rows are there for all events up to the checkpoint. */
  readonly rewrite: (writer: Writer, change: Rewriting) => void | Promise<void>
  /** Called after each change of the status. */
  readonly changed?: (() => void) | undefined
}

/**
 * Keeps a derived file (see `openDerivedFile`) at the end of the log, once it is started. It is read through `readDerivedFile`.
 *
 * @throws StoreUnavailable
 * @throws Error when another process has the file open, or nothing can be written there
 */
export const keepDerivedFile = async <Writer>(options: KeepOptions<Writer>): Promise<FollowsLog> => {
  const { open, take, remove, rewrite, changed, log } = options
  const file = await openDerivedFile(options)
  let writer = open(file.db)
  const progress = createProgress(readLogCheckpoint(file.db)?.position, changed)
  let isClosed = false
  /** The file has to be replaced before the log is read on; that may fail, and is then tried again. */
  let isUnusable = false
  let reason: string | null = null

  const replace = (): void => {
    isUnusable = true
    file.replace()
    writer = open(file.db)
    isUnusable = false
    progress.set(-1n, false)
  }
  const follower = createFollower({
    ...options,
    progress,
    prepare: () => void (isUnusable && replace()),
    take: (events) => {
      file.db.exec(`PRAGMA wal_autocheckpoint = ${progress.caughtUp ? walPages.following : walPages.catchingUp}`)
      return take(writer, events)
    },
    remove: remove && ((streams) => remove(writer, streams)),
    rewrite: async (change) => {
      // Half of it would be wrong for good, and so would rows without a checkpoint: of those nobody knows what they hold.
      const isWhole = readLogCheckpoint(file.db) !== undefined
      isUnusable = true
      if (!isWhole) throw new Error('events were rewritten while it was built')
      await rewrite(writer, change)
      isUnusable = false
      file.renew()
    },
    failed: (error) => {
      isUnusable ||= isDamage(error) || error instanceof LogReplaced
      reason = messageOf(error)
    },
  })

  /** Does something with the file between two batches of the log. */
  const between = async (work: () => void | Promise<void>): Promise<void> => {
    if (isClosed) return
    const wasFollowing = await follower.stop()
    try {
      await work()
    } finally {
      if (wasFollowing) follower.start()
    }
  }

  // Never two of these at a time: rows that one forgets must not be written on by what another has begun.
  const { inTurn } = createTurns()
  return {
    start: () => inTurn('life', async () => void (isClosed || follower.start())),
    stop: () =>
      inTurn('life', async () => {
        if (isClosed) return
        isClosed = true
        // First of all: those who wait keep others from ending.
        progress.endWaits()
        await follower.stop()
        file.close(!isUnusable)
      }),
    status: () => {
      const { position, caughtUp } = progress
      return { position, caughtUp, fileId: file.id, state: isClosed ? 'Stopped' : 'Running', reason: caughtUp ? null : reason }
    },
    waitFor: async (position, timeoutMs) => progress.waitFor(position, isClosed ? 0 : timeoutMs),
    rebuild: () =>
      inTurn('life', async () => {
        if (isClosed) return
        const wasFollowing = await follower.stop()
        isUnusable = true
        if (wasFollowing) follower.start()
        else replace()
      }),
    rewrite: (change) =>
      inTurn('life', () =>
        between(async () => {
          try {
            if (!isUnusable && readLogCheckpoint(file.db)) await rewrite(writer, change)
            else replace()
          } catch (error) {
            // Half of it would be wrong for good.
            replace()
            log(`${options.file}: what was rewritten in the log could not be worked out (${messageOf(error)}); it is rebuilt from the log`)
          }
          file.renew()
          progress.set(progress.position, progress.caughtUp)
        }),
      ),
    compact: async () => {
      // The checkpoint may name a stream that was rewritten, until the next event takes its place.
      await progress.waitFor(await options.store.head(), maxWaitMs)
      await inTurn('life', () =>
        between(async () => {
          file.db.exec('VACUUM')
          // Until nobody reads from the write-ahead log.
          while (file.db.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()?.['busy'] !== 0) await pause(20)
        }),
      )
    },
  }
}
