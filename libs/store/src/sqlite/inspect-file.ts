import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { getSqliteResultCode } from '#store/sqlite-file'
import { createDamagedFileError, UnusableStoreFileError } from './errors.js'
import { sqliteApplicationId, storeFormatVersion } from './schema.js'

interface DatabaseHeader {
  readonly applicationId: number
  readonly format: number
}

const notADatabaseCode = 26

/**
 * Checks that a file is a Room Ledger store that this release can open. Does not modify the file.
 *
 * Do not call this while any thread of this process has the store open. If the write-ahead log is empty, this function opens the file
 * without SQLite, and closing that descriptor releases all of the process's locks on the file.
 *
 * @returns The format version, or `absent` if the file is missing or empty.
 * @throws UnusableStoreFileError
 */
export const readStoreFormat = (path: string): 'absent' | number => {
  const size = getFileSize(path)
  const walSize = getFileSize(`${path}-wal`)
  if (!size && !walSize) {
    return 'absent'
  }
  // Do not open an empty database file with SQLite, because SQLite would delete its write-ahead log.
  if (!size) {
    throw createDamagedFileError(path, 'it is empty, but its write-ahead log is not')
  }
  const { applicationId, format } = walSize ? readHeaderWithSqlite(path) : readHeaderFromFile(path)
  if (applicationId !== sqliteApplicationId) {
    throw new UnusableStoreFileError('notOurs', `${path} is a SQLite database, but not a Room Ledger store`)
  }
  if (format > storeFormatVersion) {
    throw new UnusableStoreFileError(
      'newerFormat',
      `${path} was written by a newer release (format ${format}; this release supports up to ${storeFormatVersion}). Run that release or a later one`,
    )
  }
  if (format < 1) {
    throw createDamagedFileError(path, `its header has the invalid format version ${format}`)
  }
  return format
}

/** Checks whether the file's header identifies a Room Ledger store that this release can open. */
export const isSqliteEventStore = (path: string): boolean => {
  try {
    return readStoreFormat(path) !== 'absent'
  } catch {
    return false
  }
}

export const queryStoreFormat = (db: DatabaseSync): number => Number(db.prepare('PRAGMA user_version').get()?.['user_version'])

const getFileSize = (path: string): number | undefined => {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats && !stats.isFile()) {
    throw new UnusableStoreFileError('notADatabase', `${path} is not a file`)
  }
  return stats?.size
}

/**
 * Reads the database header directly from the file. The offsets are documented at https://sqlite.org/fileformat.html#the_database_header.
 */
const readHeaderFromFile = (path: string): DatabaseHeader => {
  const header = Buffer.alloc(100)
  const descriptor = openSync(path, 'r')
  try {
    readSync(descriptor, header, 0, 100, 0)
  } finally {
    closeSync(descriptor)
  }
  if (header.toString('latin1', 0, 16) !== 'SQLite format 3\0') {
    throw createNotADatabaseError(path)
  }
  return { applicationId: header.readInt32BE(68), format: header.readInt32BE(60) }
}

/**
 * Reads the header through SQLite, because the main file's header may be stale if there is a write-ahead log. The connection is read-only,
 * so neither file is modified.
 */
const readHeaderWithSqlite = (path: string): DatabaseHeader => {
  try {
    using db = new DatabaseSync(path, { readOnly: true })
    const readPragma = (name: string): number => Number(db.prepare(`PRAGMA ${name}`).get()?.[name])
    return { applicationId: readPragma('application_id'), format: readPragma('user_version') }
  } catch (error) {
    if (getSqliteResultCode(error) === notADatabaseCode) {
      throw createNotADatabaseError(path, error)
    }
    throw error
  }
}

const createNotADatabaseError = (path: string, cause?: unknown): UnusableStoreFileError =>
  new UnusableStoreFileError('notADatabase', `${path} is not a SQLite database`, { cause })
