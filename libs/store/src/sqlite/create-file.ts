import { renameSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { syncDirectory } from '#files'
import { inTransaction } from '#store/sqlite-file'
import { getLastPositionFilePath, readLastPositionFile } from './detect-loss.js'
import { createDamagedFileError } from './errors.js'
import { computeRowChecksum, type EventRow } from './integrity.js'
import { addChecksumColumnSql, sqliteApplicationId, initialFormatVersion, eventsTableSql } from './schema.js'

/** Marks a store that is being created. Unlike a compaction's `-new` file, it never has events. */
export const unfinishedStoreSuffix = '-creating'

/**
 * Creates an empty store. The file is written under a temporary name and then renamed, so a crash never leaves a partial store.
 *
 * @throws UnusableStoreFileError with the reason `damaged`, if the head file shows that a store existed but its file is missing or empty
 */
export const createStoreFile = (path: string): void => {
  const head = readLastPositionFile(path)
  if (head === 'damaged' || (head !== 'absent' && head.position > 0)) {
    const lostEvents = head === 'damaged' ? 'events' : `${head.position} events`
    const remedy = 'To start with an empty store, also delete the "-head" file'
    throw createDamagedFileError(
      path,
      `it is missing or empty, but ${getLastPositionFilePath(path)} shows that it had ${lostEvents}. ${remedy}`,
    )
  }
  const temporaryPath = path + unfinishedStoreSuffix
  for (const leftover of [temporaryPath, `${temporaryPath}-journal`, `${path}-new`, `${path}-new-journal`]) {
    rmSync(leftover, { force: true })
  }
  {
    using db = new DatabaseSync(temporaryPath)
    db.exec(
      `PRAGMA synchronous = FULL; PRAGMA fullfsync = ON; BEGIN; PRAGMA application_id = ${sqliteApplicationId}; PRAGMA user_version = ${initialFormatVersion}; ${eventsTableSql} COMMIT`,
    )
  }
  enableWriteAheadLog(temporaryPath)
  renameSync(temporaryPath, path)
  syncDirectory(dirname(path))
}

/**
 * Call this before a file gets the store's name. From then on, a backup may be reading it, which prevents a change of journal mode. A power
 * failure during the change would also leave a journal that the read-only checks at startup cannot roll back.
 */
export const enableWriteAheadLog = (path: string): void => {
  using db = new DatabaseSync(path)
  db.exec('PRAGMA journal_mode = WAL')
}

const rowsPerBatch = 2_000

/**
 * Upgrades a format 1 file that has passed the integrity check. It uses one transaction, so a crash or a full disk leaves the file
 * unchanged. The upgrade takes about ten seconds per million events, and temporarily doubles the disk usage.
 */
export const upgradeStoreFile = (db: DatabaseSync): void =>
  inTransaction(db, () => {
    db.exec(addChecksumColumnSql)
    const selectBatch = db.prepare(
      `SELECT position, stream, revision, id, type, data, metadata FROM events WHERE position > ? ORDER BY position LIMIT ${rowsPerBatch}`,
    )
    const setChecksum = db.prepare('UPDATE events SET checksum = ? WHERE position = ?')
    const readBatchAfter = (position: number): EventRow[] => selectBatch.all(position) as unknown as EventRow[]
    for (let rows = readBatchAfter(0); rows.length > 0; rows = readBatchAfter(rows.at(-1)!.position)) {
      for (const row of rows) {
        setChecksum.run(computeRowChecksum(row), row.position)
      }
    }
    db.exec(`PRAGMA user_version = ${initialFormatVersion}`)
  })
