import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { inTransaction, isBusy, isSqliteError, lockFile, writeCleanMark } from '#store/sqlite-file'
import type { DerivedFileOptions, DerivedTables } from './derived-tables.js'
import { findFlaw } from './find-flaw.js'
import { logCheckpointTable, readLogCheckpoint } from './log-checkpoint.js'

/** A file that is computed from the log, open for writing: by one thread of one process. Others of the process may read it. */
export interface DerivedFile {
  readonly db: DatabaseSync
  /** Another one for each file that has stood at this place: a reader sees by it that it must open the file again. */
  readonly id: string
  /** Gives it another id: whatever was read from it is outdated. */
  renew(): void
  /** Puts an empty file in the place of this one. */
  replace(): void
  /**
   * Closes it in good order, so that the next start need not check all of it.
   * @param isTrusted false: the next start must not trust what is in it
   */
  close(isTrusted: boolean): void
}

/**
 * Opens a SQLite file that can be computed from the log at any time: it is never the only copy of anything. One that cannot be
 * trusted (missing, damaged, altered, of another version, computed from another log) is replaced by an empty one, and `log` gets
 * the reason.
 *
 * @throws StoreUnavailable
 * @throws Error when it is a database of something else, another process has it open, or nothing can be written there
 */
export const openDerivedFile = async (options: DerivedFileOptions): Promise<DerivedFile> => {
  const { file, tables } = options
  mkdirSync(dirname(file), { recursive: true })
  using opening = new DisposableStack()
  opening.use(lock(file))
  let db = (await openTrusted(options)) ?? createDerivedFile(file, tables)
  let id = randomUUID()
  const opened = opening.move()
  return {
    get db() {
      return db
    },
    get id() {
      return id
    },
    renew: () => void (id = randomUUID()),
    replace: () => {
      if (db.isOpen) db.close()
      db = createDerivedFile(file, tables)
      id = randomUUID()
    },
    close: (isTrusted) => {
      // A replacement that failed has left it closed.
      if (db.isOpen) {
        db.close()
        if (isTrusted) writeCleanMark(file)
      }
      opened.dispose()
    },
  }
}

const lock = (file: string): Disposable => {
  try {
    return lockFile(file)
  } catch (error) {
    if (!isBusy(error)) throw error
    const remedy = 'each instance of the service needs a data directory of its own'
    throw new Error(`${file} is in use by another process; ${remedy}`, { cause: error })
  }
}

/** @returns undefined where there is none that can be used */
const openTrusted = async ({ file, tables, store, log }: DerivedFileOptions): Promise<DatabaseSync | undefined> => {
  if (!existsSync(file)) return undefined
  let db: DatabaseSync | undefined
  try {
    db = new DatabaseSync(file)
    const flaw = await findFlaw(db, { file, tables, store })
    // Without a checkpoint it is empty, or was not built to its end.
    if (flaw === undefined && readLogCheckpoint(db)) {
      db.exec(settings)
      return db
    }
    if (flaw !== undefined) log(`${file} ${flaw}; it is rebuilt from the log`)
    db.close()
  } catch (error) {
    if (db?.isOpen) db.close()
    if (!isSqliteError(error)) throw error
    log(`${file} cannot be read (${error.message}); it is rebuilt from the log`)
  }
  return undefined
}

/** Deletes what is there and makes an empty file. */
export const createDerivedFile = (file: string, { formatVersion, tables, applicationId = 0 }: DerivedTables): DatabaseSync => {
  for (const suffix of ['', '-wal', '-shm', '-journal', '-seal']) rmSync(file + suffix, { force: true })
  const db = new DatabaseSync(file)
  try {
    db.exec(settings)
    inTransaction(db, () =>
      db.exec(`${logCheckpointTable} ${tables} PRAGMA application_id = ${applicationId}; PRAGMA user_version = ${formatVersion}`),
    )
    return db
  } catch (error) {
    db.close()
    throw error
  }
}

/** Disposable: a power cut may cost the last rows together with their checkpoint, which are then read from the log again. */
const settings = `
  PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
  PRAGMA journal_size_limit = ${64 * 1024 * 1024}; PRAGMA cache_size = ${-16 * 1024};`
