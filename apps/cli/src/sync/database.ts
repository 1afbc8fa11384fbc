import { DatabaseError, escapeIdentifier, escapeLiteral, type Client } from 'pg'
import { getErrorCode } from '../run-command.js'
import { connectToPostgres } from './connect-postgres.js'
import { createAlreadyRunningError, SyncError } from './sync-error.js'

/** The SQLSTATE classes for connections, deadlocks, resources, and shutdowns, and the codes for locks and a read-only standby. */
const temporaryStatePattern = /^(08|40|53|57|55006|55P03|25006)/
/** At a login, the database is closed for maintenance. In a statement, a table needs an administrator. */
const notInRequiredState = '55000'
export const lockNotAvailable = '55P03'

const toSyncError = (error: unknown, { isLogin = false } = {}): SyncError => {
  const isTemporary =
    !(error instanceof DatabaseError) || temporaryStatePattern.test(error.code ?? '') || (isLogin && error.code === notInRequiredState)
  const message = (error as Error).message || getErrorCode(error)
  const reason = message.includes('password must be') ? 'the server requires a password. Set PGPASSWORD' : message
  return new SyncError(`--to: PostgreSQL: ${reason}`, { isTemporary, cause: error })
}

/**
 * One connection to a schema in PostgreSQL. Behind a pooler, other clients use the same server connection between two transactions, so no
 * setting or lock outlasts a transaction. Every method can throw SyncError.
 */
export class Database implements AsyncDisposable {
  readonly schema: string
  readonly #client: Client

  private constructor(client: Client, schema: string) {
    this.#client = client
    this.schema = schema
  }

  static async connect(url: string, schema: string): Promise<Database> {
    try {
      return new Database(await connectToPostgres(url), schema)
    } catch (error) {
      throw toSyncError(error, { isLogin: true })
    }
  }

  /** Call it only inside `inTransaction`. Elsewhere, a table name refers to another schema. */
  async query<Row>(sql: string, ...values: unknown[]): Promise<Row[]> {
    try {
      return (await this.#client.query(sql, values)).rows as Row[]
    } catch (error) {
      throw toSyncError(error)
    }
  }

  async inTransaction<Result>(work: () => Promise<Result>): Promise<Result> {
    try {
      await this.#begin()
      const result = await work()
      await this.query('COMMIT')
      return result
    } catch (error) {
      // If the connection is lost, the server rolls back by itself.
      await this.query('ROLLBACK').catch(() => undefined)
      throw error
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#client.end()
  }

  /**
   * Locks the schema with the key that 0.4.0 holds for its whole session. The idle timeout frees the lock if this machine disappears, and
   * `pg_temp` comes last, so that another client's temporary table cannot hide one of ours.
   */
  async #begin(): Promise<void> {
    try {
      await this.query(`
        BEGIN ISOLATION LEVEL READ COMMITTED;
        SET LOCAL search_path = ${escapeIdentifier(this.schema)}, pg_temp;
        SET LOCAL idle_in_transaction_session_timeout = '2min';
        SET LOCAL lock_timeout = '3s';
        SELECT pg_advisory_xact_lock(hashtextextended(${escapeLiteral(`room-ledger sync ${this.schema}`)}, 0));
        SET LOCAL lock_timeout TO DEFAULT`)
    } catch (error) {
      if (getErrorCode(error) !== lockNotAvailable) {
        throw error
      }
      throw createAlreadyRunningError(this.schema, 'If version 0.4.0 ran through a pooler, make the pooler reconnect to free its lock.')
    }
  }
}
