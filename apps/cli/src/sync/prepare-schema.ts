import { escapeIdentifier } from 'pg'
import { getErrorCode } from '../run-command.js'
import type { Database } from './database.js'
import { migrations } from './migrations.js'
import type { SyncPosition } from './position.js'
import { SyncError } from './sync-error.js'

const lockNotAvailable = '55P03'
const duplicateTable = '42P07'

interface StoredState {
  readonly format: number
  readonly position: SyncPosition | null
}

/**
 * Takes the schema for this connection, and creates or migrates its tables. Changes nothing if it fails.
 * @returns the stored position, or null if the tables are new
 */
export const prepareSchema = (database: Database, schema: string, ledgerId: string): Promise<SyncPosition | null> =>
  database.inTransaction(async () => {
    await assertUtf8(database)
    await lockSchema(database, schema)
    // `IF NOT EXISTS` would need the privilege to create schemas even if an administrator has created this one.
    const existing = await database.query('SELECT FROM pg_namespace WHERE nspname = $1', schema)
    if (existing.length === 0) {
      await database.query(`CREATE SCHEMA ${escapeIdentifier(schema)}`)
    }
    await database.query(`SET search_path = ${escapeIdentifier(schema)}`)

    const { format, position } = await readState(database)
    if (format > migrations.length) {
      throw new SyncError(`--schema: a newer version of Room Ledger has migrated the tables in ${schema}. Use that version.`)
    }
    assertSameLedger(position, ledgerId)
    await migrate(database, format)
    return position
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

/** The lock lasts until the connection closes. The keepalive makes the server close it if this machine disappears. */
const lockSchema = async (database: Database, schema: string): Promise<void> => {
  // The server can take a moment to notice that an earlier run was killed.
  await database.query(`SET LOCAL lock_timeout = '3s'; SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10`)
  try {
    await database.query('SELECT pg_advisory_lock(hashtextextended($1, 0))', `room-ledger sync ${schema}`)
  } catch (error) {
    if (getErrorCode(error) !== lockNotAvailable) {
      throw error
    }
    throw new SyncError(`--schema: another room-ledger sync is already running for the schema ${schema}.`, { isTemporary: true })
  }
}

const readState = async (database: Database): Promise<StoredState> => {
  const tables = await database.query(`SELECT WHERE to_regclass('sync_state') IS NOT NULL`)
  const [state] = tables.length === 0 ? [] : await database.query<StoredState>('SELECT format, position FROM sync_state')
  return state ?? { format: 0, position: null }
}

const migrate = async (database: Database, format: number): Promise<void> => {
  try {
    for (const migration of migrations.slice(format)) {
      await database.query(`${migration}; UPDATE sync_state SET format = format + 1`)
    }
  } catch (error) {
    if (getErrorCode(error) !== duplicateTable) {
      throw error
    }
    throw new SyncError(`${(error as Error).message}, and this command does not maintain it. Choose another --schema.`, { cause: error })
  }
}
