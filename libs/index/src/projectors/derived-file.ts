import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { isDeepStrictEqual } from 'node:util'
import { sqliteContentSuffixes } from '#formats'
import type { Logger } from 'pino'
import type { RawEventLog } from '#store'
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

/** The tables of a read-model database, not including the checkpoint table. */
export interface ReadModelSchema {
  /** Increment this whenever the tables or their contents change. A file with a different version is rebuilt. */
  readonly formatVersion: number
  /** The SQL that creates the tables. */
  readonly tables: string
}

export interface ReadModelFileOptions {
  /** The path of the file. The file and its directory are created if missing. Only one process can have it open. */
  readonly file: string
  readonly store: RawEventLog
  readonly logger?: Logger
}

/**
 * Opens a read-model database: a SQLite file that can be rebuilt from the event log at any time. The file is replaced with an empty one if
 * it is missing, corrupt, or modified, has a version that cannot be migrated, or was built from a different log. The reason for
 * discarding a file is logged.
 * @throws StoreUnavailableError
 * @throws Error if another process has the file open, or its directory is not writable
 */
export const openReadModelFile = async (options: ReadModelFileOptions, schema: ReadModelSchema) => {
  const { file } = options
  mkdirSync(dirname(file), { recursive: true })
  using cleanup = new DisposableStack()
  cleanup.use(lockDerivedFile(file))
  let db = (await openIfUsable(options, schema)) ?? createReadModelFile(file, schema)
  const resources = cleanup.move()
  return {
    get db() {
      return db
    },
    /** Replaces the file with an empty one. */
    replace: (): void => {
      if (db.isOpen) {
        db.close()
      }
      db = createReadModelFile(file, schema)
    },
    /**
     * Closes the database.
     * @param isTrusted Pass false to force a full integrity check the next time the file is opened.
     */
    close: (isTrusted: boolean): void => {
      // If `replace` failed, the database is already closed.
      if (db.isOpen) {
        db.close()
        if (isTrusted) {
          writeCleanShutdownMarker(file)
        }
      }
      resources.dispose()
    },
  }
}

const lockDerivedFile = (file: string): Disposable => {
  try {
    return lockSqliteFile(file)
  } catch (error) {
    if (!isSqliteBusyError(error)) {
      throw error
    }
    throw new Error(`${file} is in use by another process. Give each instance of the service its own DATA_DIR.`, { cause: error })
  }
}

/** Opens an existing database file. Returns undefined if the file is missing or must be rebuilt. */
const openIfUsable = async (options: ReadModelFileOptions, schema: ReadModelSchema): Promise<DatabaseSync | undefined> => {
  const { file, logger } = options
  if (!existsSync(file)) {
    return undefined
  }
  let db: DatabaseSync | undefined
  try {
    db = new DatabaseSync(file)
    const rebuildReason = await findReasonToRebuild(db, options, schema)
    // A file without a checkpoint is either empty or only partly built.
    if (rebuildReason === undefined && readLogCheckpoint(db)) {
      db.exec(connectionPragmas)
      return db
    }
    if (rebuildReason !== undefined) {
      logger?.warn({ file }, `${file} ${rebuildReason}. Rebuilding it from the event log`)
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

const listSchemaObjects = (db: DatabaseSync): readonly unknown[] =>
  db.prepare('SELECT type, name, sql FROM sqlite_schema WHERE sql IS NOT NULL ORDER BY name').all()

/** Returns the reason why the file must be rebuilt, or undefined if it is usable. */
const findReasonToRebuild = async (db: DatabaseSync, { file, store }: ReadModelFileOptions, { formatVersion, tables }: ReadModelSchema) => {
  const pragma = (name: string): unknown => Object.values(db.prepare(`PRAGMA ${name}`).get() ?? {})[0]
  // The caller must hold the file lock. Otherwise, this could read the clean-shutdown marker of a file that another process has open.
  const version = pragma('user_version')
  const marker = consumeCleanShutdownMarker(file)
  if (marker === 'altered') {
    return 'was modified after it was closed'
  }
  if (version !== formatVersion) {
    return `has format version ${String(version)} instead of ${formatVersion}`
  }
  const check = marker === 'intact' ? 'ok' : pragma('integrity_check(1)')
  if (check !== 'ok') {
    return `is damaged (${String(check)})`
  }
  using expected = new DatabaseSync(':memory:')
  expected.exec(logCheckpointTable + tables)
  if (!isDeepStrictEqual(listSchemaObjects(db), listSchemaObjects(expected))) {
    return 'does not have the expected tables'
  }
  return (await isBuiltFromStore(store, db)) ? undefined : 'was built from another log'
}

/** Creates a read-model database with empty tables, deleting any existing file at that path. */
export const createReadModelFile = (file: string, { formatVersion, tables }: ReadModelSchema): DatabaseSync => {
  using _ = acquireFileSwapLock()
  for (const suffix of sqliteContentSuffixes) {
    rmSync(file + suffix, { force: true })
  }
  const db = new DatabaseSync(file)
  try {
    db.exec(connectionPragmas)
    inTransaction(db, () => db.exec(`${logCheckpointTable} ${tables} PRAGMA user_version = ${formatVersion}`))
    return db
  } catch (error) {
    db.close()
    throw error
  }
}

/**
 * Durability is relaxed for speed. A power failure may lose the latest rows, but the checkpoint is rolled back with them, so the projector
 * writes them again.
 */
const connectionPragmas = `
  PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
  PRAGMA journal_size_limit = ${64 * 1024 * 1024}; PRAGMA cache_size = ${-6 * 1024};`
