import { closeSync, fsyncSync, openSync, renameSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { inTransaction } from '#store/sqlite-file'
import { getHeadFilePath, readHeadFile } from './detect-loss.js'
import { createDamagedFileError } from './errors.js'
import { addChecksumColumnSql, sqliteApplicationId, storeFormatVersion, eventsTableSql } from './schema.js'
import { computeRowChecksum, type EventRow } from './soundness.js'

/**
 * Makes an empty store. It gets its name last: a crash leaves either no store or a complete one.
 *
 * @throws StoreFileRefused `damaged`, when there was a store whose file is lost or cut down to nothing
 */
export const createStoreFile = (path: string): void => {
  const head = readHeadFile(path)
  if (head === 'damaged' || (head !== 'absent' && head.position > 0)) {
    const acknowledged = head === 'damaged' ? 'events' : `${head.position} events`
    const remedy = 'To begin with an empty store, delete that file too'
    throw createDamagedFileError(path, `there is nothing in it, but ${getHeadFilePath(path)} counts ${acknowledged}. ${remedy}`)
  }
  const draft = `${path}-new`
  for (const leftover of [draft, `${draft}-journal`]) {
    rmSync(leftover, { force: true })
  }
  {
    using db = new DatabaseSync(draft)
    db.exec(
      `PRAGMA synchronous = FULL; BEGIN; PRAGMA application_id = ${sqliteApplicationId}; PRAGMA user_version = ${storeFormatVersion}; ${eventsTableSql} COMMIT`,
    )
  }
  renameSync(draft, path)
  syncDirectory(dirname(path))
}

/** The new name itself must survive a power cut. Windows neither needs nor knows it. */
export const syncDirectory = (path: string): void => {
  if (process.platform === 'win32') {
    return
  }
  const directory = openSync(path, 'r')
  try {
    fsyncSync(directory)
  } finally {
    closeSync(directory)
  }
}

const rowsASlice = 2_000

/**
 * Brings a file of format 1, which has been checked, up to date: all of it in one transaction, so that a crash or a full disk
 * leaves it as it was. Some ten seconds for a million events, once; it needs as much space again meanwhile.
 */
export const upgradeStoreFile = (db: DatabaseSync): void =>
  inTransaction(db, () => {
    db.exec(addChecksumColumnSql)
    const slice = db.prepare(
      `SELECT position, stream, revision, id, type, data, metadata FROM events WHERE position > ? ORDER BY position LIMIT ${rowsASlice}`,
    )
    const set = db.prepare('UPDATE events SET checksum = ? WHERE position = ?')
    let rows: EventRow[]
    for (let last = 0; (rows = slice.all(last) as unknown as EventRow[]).length > 0; last = rows.at(-1)!.position) {
      for (const row of rows) {
        set.run(computeRowChecksum(row), row.position)
      }
    }
    db.exec(`PRAGMA user_version = ${storeFormatVersion}`)
  })
