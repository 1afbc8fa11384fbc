import { DatabaseError, escapeIdentifier, escapeLiteral, type Client } from 'pg'
import { getErrorCode } from '../common/run-command.js'
import { connectToPostgres, disconnectFromPostgres } from './connect-postgres.js'
import { createAlreadyRunningError, SyncError } from './sync-error.js'
import { serializeRows } from './serialize-rows.js'
import { selectTransaction, watchStatement, type ServerTransaction, type WatchOptions } from './watch-statement.js'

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
  readonly #url: string
  readonly #watchOptions: WatchOptions
  #transaction: ServerTransaction | undefined

  private constructor(client: Client, url: string, schema: string, watchOptions: WatchOptions) {
    this.#client = client
    this.#url = url
    this.schema = schema
    this.#watchOptions = watchOptions
  }

  static async connect(url: string, schema: string, watchOptions: WatchOptions = {}): Promise<Database> {
    let database: Database | undefined
    try {
      database = new Database(await connectToPostgres(url), url, schema, watchOptions)
      await database.#nameDirectConnection()
      return database
    } catch (error) {
      await database?.[Symbol.asyncDispose]()
      throw toSyncError(error, { isLogin: true })
    }
  }

  /** Returns the rows of the last statement. Call it only inside `inTransaction`. Elsewhere, a table name refers to another schema. */
  async query<Row>(sql: string, ...values: unknown[]): Promise<Row[]> {
    try {
      return (await this.#send(sql, values)) as Row[]
    } catch (error) {
      throw toSyncError(error)
    }
  }

  /** Inserts API items. Each column is filled from the field of the same name. */
  async insert(table: string, items: readonly object[], onConflict = ''): Promise<void> {
    if (items.length > 0) {
      const sql = `INSERT INTO ${table} SELECT * FROM json_populate_recordset(NULL::${table}, $1) ${onConflict}`
      await this.query(sql, serializeRows(items))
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
    } finally {
      this.#transaction = undefined
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return disconnectFromPostgres(this.#client)
  }

  async #send(sql: string, values: unknown[]): Promise<unknown[]> {
    const finished = new AbortController()
    const statement = { transaction: this.#transaction, finished: finished.signal, socket: this.#client.connection.stream }
    void watchStatement(this.#url, statement, this.#watchOptions)
    const results = await this.#client.query(sql, values).finally(() => finished.abort())
    return [results].flat().at(-1)!.rows
  }

  /** PgBouncer would pass the name on to its next client that has none. A pooler reports another process ID than the server does. */
  async #nameDirectConnection(): Promise<void> {
    await this.#send(
      `SELECT set_config('application_name', 'room-ledger sync', false) WHERE pg_backend_pid() = $1 AND current_setting('application_name') = ''`,
      [Reflect.get(this.#client, 'processID')],
    )
  }

  /**
   * Locks the schema. The idle timeout frees the lock if this machine disappears, and `pg_temp` comes last, so that another client's
   * temporary table cannot hide one of ours. Other date styles print zone abbreviations, which do not read back as the same time.
   */
  async #begin(): Promise<void> {
    const [transaction] = await this.query<ServerTransaction>(`
      BEGIN ISOLATION LEVEL READ COMMITTED;
      SET LOCAL search_path = ${escapeIdentifier(this.schema)}, pg_temp;
      SET LOCAL DateStyle = ISO;
      SET LOCAL jit = off;
      SET LOCAL idle_in_transaction_session_timeout = '2min';
      ${selectTransaction}`)
    // The transaction is identified before it takes the lock, so that it can be ended if a response is lost.
    this.#transaction = transaction
    try {
      await this.query(`
        SET LOCAL lock_timeout = '3s';
        SELECT pg_advisory_xact_lock(hashtextextended(${escapeLiteral(`room-ledger sync ${this.schema}`)}, 0));
        SET LOCAL lock_timeout TO DEFAULT`)
    } catch (error) {
      if (getErrorCode(error) !== lockNotAvailable) {
        throw error
      }
      throw createAlreadyRunningError(this.schema)
    }
  }
}
