import { escapeIdentifier } from 'pg'
import { getErrorCode } from '../common/run-command.js'
import { addMissingComments } from './comments.js'
import { lockNotAvailable, type Database } from './database.js'
import { migrations } from './migrations.js'
import type { SyncPosition } from './position.js'
import { SyncError } from './sync-error.js'

const duplicateTable = '42P07'
const duplicateColumn = '42701'
/** A migration waits this long for running queries. New queries wait behind it. */
const migrationLockTimeoutSeconds = 30

interface StoredState {
  readonly format: number
  readonly position: SyncPosition | null
}

/** Creates or migrates the schema's tables. Changes nothing if it fails. */
export const prepareSchema = (database: Database, ledgerId: string): Promise<void> =>
  database.inTransaction(async () => {
    const { schema } = database
    await assertUtf8(database)
    // `IF NOT EXISTS` would need the privilege to create schemas even if an administrator has created this one.
    const existing = await database.query('SELECT FROM pg_namespace WHERE nspname = $1', schema)
    if (existing.length === 0) {
      await database.query(`CREATE SCHEMA ${escapeIdentifier(schema)}`)
    }

    const { format, position } = await readState(database)
    if (format > migrations.length) {
      throw new SyncError(`--schema: a newer version of Room Ledger has migrated the tables in ${schema}. Use that version.`)
    }
    assertSameLedger(position, ledgerId)
    if (format < migrations.length) {
      await migrate(database, format)
    }
    await resetIfTruncated(database)
  })

export const assertSameLedger = (position: SyncPosition | null, ledgerId: string): void => {
  if (position && position.status.ledgerId !== ledgerId) {
    throw new SyncError('--schema: the tables belong to another ledger. Check --service, or choose another schema.')
  }
}

const assertUtf8 = async (database: Database): Promise<void> => {
  const [row] = await database.query<{ encoding: string }>(`SELECT current_setting('server_encoding') AS encoding`)
  // SQL_ASCII stores any bytes unchanged.
  if (!['UTF8', 'SQL_ASCII'].includes(row!.encoding)) {
    throw new SyncError(`--to: the database has the encoding ${row!.encoding}, which cannot store every room name. It must be UTF8.`)
  }
}

const readState = async (database: Database): Promise<StoredState> => {
  const tables = await database.query(`SELECT WHERE to_regclass('sync_state') IS NOT NULL`)
  if (tables.length === 0) {
    return { format: 0, position: null }
  }
  const [state] = await database.query<StoredState>('SELECT format, position FROM sync_state')
  return state ?? recreateState(database)
}

/** Puts back the row of a truncated `sync_state`, with the last migration that cannot run again. Everything is then loaded again. */
const recreateState = async (database: Database): Promise<StoredState> => {
  await database.query('LOCK TABLE sync_state')
  let format = migrations.length
  while (format > 1 && !(await isApplied(database, migrations[format - 1]!))) {
    format -= 1
  }
  await database.query('INSERT INTO sync_state (format) SELECT $1 WHERE NOT EXISTS (SELECT FROM sync_state)', format)
  return readState(database)
}

/** A migration that cannot run twice begins by adding a column to one of our tables. An existing table could be someone else's. */
const isApplied = async (database: Database, migration: string): Promise<boolean> => {
  await database.query('SAVEPOINT trial')
  const errorCode = await database.query(migration).then(() => undefined, getErrorCode)
  await database.query('ROLLBACK TO SAVEPOINT trial')
  return errorCode === duplicateColumn
}

/** After a complete load, these tables are empty only if someone emptied them, or if the ledger has no rooms and costs nothing to load. */
const resetIfTruncated = async (database: Database): Promise<void> => {
  const isAnyEmpty = ['events', 'rooms', 'broadcasts'].map((table) => `NOT EXISTS (SELECT FROM ${table})`).join(' OR ')
  await database.query(
    `UPDATE sync_state SET position = NULL, synced_at = NULL
     WHERE synced_at IS NOT NULL AND coalesce(lease_until < clock_timestamp(), true) AND (${isAnyEmpty})`,
  )
}

const migrate = async (database: Database, format: number): Promise<void> => {
  try {
    await database.query(`SET LOCAL lock_timeout = '${migrationLockTimeoutSeconds}s'`)
    for (const migration of migrations.slice(format)) {
      await database.query(migration)
    }
    await database.query('UPDATE sync_state SET format = $1', migrations.length)
    await addMissingComments(database)
  } catch (error) {
    if (getErrorCode(error) === lockNotAvailable) {
      throw new SyncError(
        `--schema: a transaction has blocked the migration of the tables for ${migrationLockTimeoutSeconds} s. End it, and try again.`,
        { cause: error },
      )
    }
    if (getErrorCode(error) !== duplicateTable) {
      throw error
    }
    throw new SyncError(`${(error as Error).message}, and this command does not maintain it. Choose another --schema.`, { cause: error })
  }
}
