import { existsSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { createDirectoryDurably, syncDirectory } from '#files'
import { isSqliteBusyError, isSqliteError, lockSqliteFile, acquireFileSwapLock, writeCleanShutdownMarker } from '#store/sqlite-file'
import { assertStoreIntegrity, type IntegrityCheckLimits } from './assert-integrity.js'
import { busyTimeoutMs } from './busy-wait.js'
import { createStoreFile, enableWriteAheadLog, upgradeStoreFile } from './create-file.js'
import { openLastPositionFile, type LastAcknowledgedEvent, type LastPositionFile } from './detect-loss.js'
import { queryStoreFormat, readStoreFormat } from './inspect-file.js'
import { UnusableStoreFileError } from './errors.js'
import { replaceAndFreeLater } from './free-old-file.js'
import { markFileAsReplaced } from './replaced-file.js'
import { initialFormatVersion } from './schema.js'
import { assertStoreNotSplit } from './split-store.js'
import { removeStagedRestore } from './staged-restore.js'

export interface StoreFile {
  readonly db: DatabaseSync
  readonly head: LastPositionFile
  /** The real path of the file, with symbolic links resolved. */
  readonly path: string
  /**
   * Replaces the file with a copy from `createCompactedCopy`, after adding the events that were appended since the copy was made.
   * Afterward, `db` is a new connection, and the queries of all other open connections fail until they reopen the file.
   *
   * @returns false, and leaves the file unchanged, while the integrity check is running or a reader is using the write-ahead log.
   */
  replaceWith(copyPath: string): boolean
  /** Returns the reason why `replaceWith` would fail right now, or undefined if nothing blocks it. */
  findReplaceBlocker(): 'integrity-check' | 'open-transaction' | undefined
  /**
   * The result of the integrity check, which may still be running while the store is in use. Resolves to a description of the corruption,
   * or to undefined if there is none. Rejects if the check itself fails.
   */
  readonly corruption: Promise<string | undefined>
  /** Closes the file. Pass false for `isIntact` if corruption was found, so that the next startup checks the whole file. */
  close(isIntact: boolean): Promise<void>
}

/**
 * Opens the store file and locks it for this process. Creates the file and its directory if needed, and upgrades an older format.
 *
 * @throws UnusableStoreFileError without modifying the file
 */
export const openStoreFile = async (path: string, limits?: IntegrityCheckLimits): Promise<StoreFile> => {
  try {
    createDirectoryDurably(dirname(resolve(path)))
    return await lockAndOpen(resolve(path), limits)
  } catch (error) {
    const isSystemError = error instanceof Error && (isSqliteError(error) || 'syscall' in error)
    if (!isSystemError || error instanceof UnusableStoreFileError) {
      throw error
    }
    throw new UnusableStoreFileError('inaccessible', `${path} cannot be opened: ${error.message}`, { cause: error })
  }
}

const lockAndOpen = async (configuredPath: string, limits: IntegrityCheckLimits | undefined): Promise<StoreFile> => {
  // Resolve symbolic links, so that all paths to one file share the same lock and the same channel between threads.
  const path = existsSync(configuredPath)
    ? realpathSync(configuredPath)
    : join(realpathSync(dirname(configuredPath)), basename(configuredPath))
  readStoreFormat(path)
  using cleanup = new DisposableStack()
  cleanup.use(lockStore(path))
  assertStoreNotSplit(path)
  // Check again, because another process may have created the file before this one got the lock.
  const format = readStoreFormat(path)
  if (format === 'absent') {
    createStoreFile(path)
  } else {
    // Delete any temporary copies left by an interrupted compaction or restore. Erasing personal data from the store would not remove it
    // from these copies.
    rmSync(`${path}-new`, { force: true })
    removeStagedRestore(path)
  }

  const pendingCheck = format === 'absent' ? undefined : await assertStoreIntegrity(path, format, limits)
  cleanup.defer(() => void pendingCheck?.cancel())
  let isChecked = pendingCheck?.isTrusted ?? true
  pendingCheck?.corruption.then(
    () => (isChecked = true),
    () => undefined,
  )

  let inode = statSync(path).ino
  let isCleanShutdown = false
  cleanup.defer(() => {
    // Compare the inodes, because the file at this path may have been replaced since it was opened.
    if (isCleanShutdown && statSync(path, { throwIfNoEntry: false })?.ino === inode) {
      writeCleanShutdownMarker(path)
    }
  })

  let db = openDatabase(path)
  cleanup.defer(() => db.close())
  if (format !== 'absent' && format < initialFormatVersion) {
    upgradeStoreFile(db)
  }
  const head = cleanup.adopt(openLastPositionFile(path, queryHead(db)), (file) => file.close())
  const resources = cleanup.move()
  return {
    get db() {
      return db
    },
    head,
    path,
    replaceWith: (copyPath) => {
      if (pendingCheck?.isRunning()) {
        return false
      }
      copyNewEvents(db, copyPath)
      // The write-ahead log must be empty, or SQLite could apply its pages to the new file.
      if (!truncateWriteAheadLog(db)) {
        return false
      }
      enableWriteAheadLog(copyPath)
      using _ = acquireFileSwapLock()
      try {
        replaceAndFreeLater(path, () => renameSync(copyPath, path))
        for (const suffix of ['-wal', '-shm']) {
          rmSync(path + suffix, { force: true })
        }
        syncDirectory(dirname(path))
        markFileAsReplaced(db)
      } finally {
        db.close()
        db = openDatabase(path)
        inode = statSync(path).ino
      }
      return true
    },
    findReplaceBlocker: () => {
      if (pendingCheck?.isRunning()) {
        return 'integrity-check'
      }
      return truncateWriteAheadLog(db) ? undefined : 'open-transaction'
    },
    corruption: pendingCheck?.corruption ?? Promise.resolve(undefined),
    close: async (isIntact) => {
      isCleanShutdown = isIntact && isChecked
      // Cancel the background integrity check first, because SQLite does not remove the write-ahead log while another connection is open.
      if (isCleanShutdown) {
        await pendingCheck?.cancel()
      }
      resources.dispose()
    },
  }
}

const lockStore = (path: string): Disposable => {
  try {
    return lockSqliteFile(path)
  } catch (error) {
    if (!isSqliteBusyError(error)) {
      throw error
    }
    const remedy = 'Only one process at a time can open a SQLite store. Stop the service first, or use a different file'
    throw new UnusableStoreFileError('inUse', `${path} is in use by another process. ${remedy}`, { cause: error })
  }
}

const pragmas = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = FULL;
  PRAGMA fullfsync = ON; -- Without it, a flush on macOS stops at the drive's cache.
  PRAGMA journal_size_limit = ${64 * 1024 * 1024};
  PRAGMA wal_autocheckpoint = 4000;
  PRAGMA cache_size = ${-8 * 1024};
`

/** Another program that opens the file at the same moment locks it briefly, and the store cannot continue without a connection. */
const openTimeoutMs = 5_000

const openDatabase = (path: string): DatabaseSync => {
  const db = new DatabaseSync(path, { timeout: openTimeoutMs })
  try {
    // The first read creates the write-ahead log.
    db.exec(`${pragmas} SELECT count(*) FROM sqlite_schema; PRAGMA busy_timeout = ${busyTimeoutMs}`)
    return db
  } catch (error) {
    db.close()
    throw error
  }
}

/** Checkpoints and empties the write-ahead log. Returns false if another connection has a transaction open. */
const truncateWriteAheadLog = (db: DatabaseSync): boolean => db.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()?.['busy'] === 0

/**
 * Adds the events that were appended after the copy was made, and returns their number.
 * @param limit Default: no limit.
 */
export const copyNewEvents = (db: DatabaseSync, copyPath: string, limit = -1): number => {
  db.prepare('ATTACH ? AS copy').run(copyPath)
  try {
    const columns = 'position, stream, revision, id, type, data, metadata, checksum'
    const { changes } = db
      .prepare(
        `INSERT INTO copy.events (${columns}) SELECT ${columns} FROM main.events
         WHERE position > (SELECT coalesce(max(position), 0) FROM copy.events) ORDER BY position LIMIT ?`,
      )
      .run(limit)
    // One of those events may have raised the format.
    db.exec(`PRAGMA copy.user_version = ${queryStoreFormat(db)}`)
    return Number(changes)
  } finally {
    db.exec('DETACH copy')
  }
}

const queryHead = (db: DatabaseSync): LastAcknowledgedEvent => {
  const { position = 0, checksum = 0 } = db.prepare('SELECT position, checksum FROM events ORDER BY position DESC LIMIT 1').get() ?? {}
  return { position: Number(position), checksum: Number(checksum) }
}
