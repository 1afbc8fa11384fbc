import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import type { Logger } from 'pino'
import type { EventLog } from '#store'
import {
  inTransaction,
  isSqliteBusyError,
  isSqliteError,
  lockSqliteFile,
  acquireFileSwapLock,
  consumeCleanShutdownMarker,
  writeCleanShutdownMarker,
} from '#store/sqlite-file'
import { isBuiltFromStore, logCheckpointTable, readLogCheckpoint } from './log-checkpoint.js'

/** The tables of a derived file, beside its checkpoint. */
export interface DerivedFileSchema {
  /** Grows with every change of the tables, or of what belongs into them: a file of another version is rebuilt. */
  readonly formatVersion: number
  /** SQL that makes them. */
  readonly tables: string
}

export interface DerivedFileOptions {
  /** It and its directory are made when missing. One process alone can have it open. */
  readonly file: string
  readonly store: EventLog
  readonly logger?: Logger
}

/**
 * Opens a SQLite file that can be computed from the log at any time: it is never the only copy of anything. One that cannot be
 * trusted (missing, damaged, altered, of another version, computed from another log) is replaced by an empty one, and `log` gets
 * the reason.
 *
 * @throws StoreUnavailable
 * @throws Error when another process has it open, or nothing can be written there
 */
export const openDerivedFile = async (options: DerivedFileOptions, tables: DerivedFileSchema) => {
  const { file } = options
  mkdirSync(dirname(file), { recursive: true })
  using opening = new DisposableStack()
  opening.use(lock(file))
  let db = (await openTrusted(options, tables)) ?? createDerivedFile(file, tables)
  const opened = opening.move()
  return {
    get db() {
      return db
    },
    /** Puts an empty file in the place of this one. */
    replace: (): void => {
      if (db.isOpen) {
        db.close()
      }
      db = createDerivedFile(file, tables)
    },
    /** @param isTrusted false: the next start must check all of it */
    close: (isTrusted: boolean): void => {
      // A replacement that failed has left it closed.
      if (db.isOpen) {
        db.close()
        if (isTrusted) {
          writeCleanShutdownMarker(file)
        }
      }
      opened.dispose()
    },
  }
}

const lock = (file: string): Disposable => {
  try {
    return lockSqliteFile(file)
  } catch (error) {
    if (!isSqliteBusyError(error)) {
      throw error
    }
    const remedy = 'each instance of the service needs a data directory of its own'
    throw new Error(`${file} is in use by another process; ${remedy}`, { cause: error })
  }
}

/** @returns undefined where there is none that can be used */
const openTrusted = async ({ file, store, logger }: DerivedFileOptions, tables: DerivedFileSchema): Promise<DatabaseSync | undefined> => {
  if (!existsSync(file)) {
    return undefined
  }
  let db: DatabaseSync | undefined
  try {
    db = new DatabaseSync(file)
    const flaw = await findFlaw(db, file, tables, store)
    // Without a checkpoint it is empty, or was not built to its end.
    if (flaw === undefined && readLogCheckpoint(db)) {
      db.exec(settings)
      return db
    }
    if (flaw !== undefined) {
      logger?.warn({ file }, `${file} ${flaw}. Rebuilding it from the event log`)
    }
    db.close()
  } catch (error) {
    if (db?.isOpen) {
      db.close()
    }
    if (!isSqliteError(error)) {
      throw error
    }
    logger?.warn({ file, err: error }, `${file} cannot be read. Rebuilding it from the event log`)
  }
  return undefined
}

/** Says why a file has to be rebuilt; undefined when it can be used. */
const findFlaw = async (db: DatabaseSync, file: string, { formatVersion, tables }: DerivedFileSchema, store: EventLog) => {
  const pragma = (name: string): unknown => Object.values(db.prepare(`PRAGMA ${name}`).get() ?? {})[0]
  // Locked first: the mark of a file that another process has open belongs to that process.
  const version = pragma('user_version')
  const mark = consumeCleanShutdownMarker(file)
  if (mark === 'altered') {
    return 'was altered since it was closed'
  }
  if (version !== formatVersion) {
    return `has format ${String(version)}, not ${formatVersion}`
  }
  using intended = new DatabaseSync(':memory:')
  intended.exec(logCheckpointTable + tables)
  if (tablesIn(db) !== tablesIn(intended)) {
    return 'has other tables than it should'
  }
  const check = mark === 'intact' ? 'ok' : pragma('integrity_check(1)')
  if (check !== 'ok') {
    return `is damaged (${String(check)})`
  }
  return (await isBuiltFromStore(store, db)) ? undefined : 'was computed from another log'
}

const tablesIn = (db: DatabaseSync): string =>
  JSON.stringify(db.prepare('SELECT name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY name').all())

/** Deletes what is there and makes an empty file. */
export const createDerivedFile = (file: string, { formatVersion, tables }: DerivedFileSchema): DatabaseSync => {
  using _ = acquireFileSwapLock()
  for (const suffix of ['', '-wal', '-shm', '-journal', '-seal']) {
    rmSync(file + suffix, { force: true })
  }
  const db = new DatabaseSync(file)
  try {
    db.exec(settings)
    inTransaction(db, () => db.exec(`${logCheckpointTable} ${tables} PRAGMA user_version = ${formatVersion}`))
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
