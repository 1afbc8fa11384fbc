import { existsSync, mkdirSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { isSqliteBusyError, isSqliteError, lockSqliteFile, acquireFileSwapLock, writeCleanShutdownMarker } from '#store/sqlite-file'
import { assertStoreIntegrity, type IntegrityCheckLimits } from './assert-integrity.js'
import { createStoreFile, syncDirectory, upgradeStoreFile } from './create-file.js'
import { openHeadFile, type AcknowledgedHead, type HeadFile } from './detect-loss.js'
import { readStoreFormat } from './inspect-file.js'
import { UnusableStoreFile } from './errors.js'
import { storeFormatVersion } from './schema.js'

export interface StoreFile {
  readonly db: DatabaseSync
  readonly head: HeadFile
  /** Where it is, whatever links lead there. */
  readonly path: string
  /**
   * Puts a copy (`copyContent`) in the place of the file, with what was appended since; `db` is another one then.
   * @returns false while the search for damage runs, or somebody reads the write-ahead log: nothing has changed
   */
  replaceWith(copy: string): boolean
  /** The search for damage may go on while the store is already in use: what it has found, or why it failed. */
  readonly corruption: Promise<string | undefined>
  /** @param isSound false: damage was found, and the next start must look for all of it */
  close(isSound: boolean): Promise<void>
}

/**
 * Opens the file for this process alone; makes it, and its directory, when there is none. A file of an earlier format is
 * brought up to date.
 *
 * @throws StoreFileRefused the file is left untouched
 */
export const openStoreFile = async (path: string, patience?: IntegrityCheckLimits): Promise<StoreFile> => {
  try {
    mkdirSync(dirname(resolve(path)), { recursive: true })
    return await openLocked(resolve(path), patience)
  } catch (error) {
    const isOfSystem = error instanceof Error && (isSqliteError(error) || 'syscall' in error)
    if (!isOfSystem || error instanceof UnusableStoreFile) {
      throw error
    }
    throw new UnusableStoreFile('inaccessible', `${path} cannot be opened: ${error.message}`, { cause: error })
  }
}

const openLocked = async (named: string, patience: IntegrityCheckLimits | undefined): Promise<StoreFile> => {
  // One name for one file, so that two links to it share one lock, and its threads one channel.
  const path = existsSync(named) ? realpathSync(named) : join(realpathSync(dirname(named)), basename(named))
  readStoreFormat(path)
  using opening = new DisposableStack()
  opening.use(lockStore(path))
  // Once more: another process may have made the file before this one had the lock.
  const format = readStoreFormat(path)
  if (format === 'absent') {
    createStoreFile(path)
  }
  // Of a copy that was not finished.
  else {
    rmSync(`${path}-new`, { force: true })
  }
  const inspecting = format === 'absent' ? undefined : await assertStoreIntegrity(path, format, patience)
  opening.defer(() => void inspecting?.end())
  let isChecked = inspecting?.isTrusted ?? true
  inspecting?.flaw.then(
    () => (isChecked = true),
    () => undefined,
  )
  let { ino } = statSync(path)
  let isClosedWell = false
  opening.defer(() => {
    // Another file may stand there now.
    if (isClosedWell && statSync(path, { throwIfNoEntry: false })?.ino === ino) {
      writeCleanShutdownMarker(path)
    }
  })
  let db = openDatabase(path)
  opening.defer(() => db.close())
  if (format !== 'absent' && format < storeFormatVersion) {
    upgradeStoreFile(db)
  }
  const head = opening.adopt(openHeadFile(path, headOf(db)), (file) => file.close())
  const opened = opening.move()
  return {
    get db() {
      return db
    },
    head,
    path,
    replaceWith: (copy) => {
      if (inspecting?.isRunning()) {
        return false
      }
      addNewest(db, copy)
      // Only an empty one has nothing to say of the file that comes.
      if (db.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get()?.['busy'] !== 0) {
        return false
      }
      using _ = acquireFileSwapLock()
      db.close()
      try {
        renameSync(copy, path)
        for (const suffix of ['-wal', '-shm']) {
          rmSync(path + suffix, { force: true })
        }
        syncDirectory(dirname(path))
      } finally {
        db = openDatabase(path)
        // Its write-ahead log is there from the first reading on.
        headOf(db)
        ino = statSync(path).ino
      }
      return true
    },
    corruption: inspecting?.flaw ?? Promise.resolve(undefined),
    close: async (isSound) => {
      isClosedWell = isSound && isChecked
      // As long as somebody reads the file, SQLite leaves its write-ahead log.
      if (isClosedWell) {
        await inspecting?.end()
      }
      opened.dispose()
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
    const remedy = 'one service at a time keeps a SQLite store. Stop the service first, or name another file'
    throw new UnusableStoreFile('inUse', `${path} is in use by another process: ${remedy}`, { cause: error })
  }
}

/** A short wait only: it stops the whole process. */
const lockWaitMs = 100

const settings = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = FULL;
  PRAGMA journal_size_limit = ${64 * 1024 * 1024};
  PRAGMA wal_autocheckpoint = 4000;
  PRAGMA cache_size = ${-8 * 1024};
`

const openDatabase = (path: string): DatabaseSync => {
  const db = new DatabaseSync(path, { timeout: lockWaitMs })
  try {
    db.exec(settings)
    return db
  } catch (error) {
    db.close()
    throw error
  }
}

/** Appends to a copy of the file what the file has had since. */
const addNewest = (db: DatabaseSync, copy: string): void => {
  db.prepare('ATTACH ? AS copy').run(copy)
  try {
    const columns = 'position, stream, revision, id, type, data, metadata, checksum'
    db.exec(
      `INSERT INTO copy.events (${columns}) SELECT ${columns} FROM main.events WHERE position > (SELECT coalesce(max(position), 0) FROM copy.events)`,
    )
  } finally {
    db.exec('DETACH copy')
  }
}

const headOf = (db: DatabaseSync): AcknowledgedHead => {
  const { position = 0, checksum = 0 } = db.prepare('SELECT position, checksum FROM events ORDER BY position DESC LIMIT 1').get() ?? {}
  return { position: Number(position), checksum: Number(checksum) }
}
