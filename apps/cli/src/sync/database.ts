import { DatabaseError, type Client } from 'pg'
import { getErrorCode } from '../run-command.js'
import { connectToPostgres } from './connect-postgres.js'
import { SyncError } from './sync-error.js'

/** The SQLSTATE classes for connections, deadlocks, resources, locks, and shutdowns, and the code for a read-only standby. */
const temporaryStatePattern = /^(08|40|53|55|57|25006)/

const toSyncError = (error: unknown): SyncError => {
  const isTemporary = !(error instanceof DatabaseError) || temporaryStatePattern.test(error.code ?? '')
  const message = (error as Error).message || getErrorCode(error)
  const reason = message.includes('password must be') ? 'the server requires a password. Set PGPASSWORD' : message
  return new SyncError(`--to: PostgreSQL: ${reason}`, { isTemporary, cause: error })
}

/** One connection to PostgreSQL. Every method can throw SyncError. */
export class Database implements AsyncDisposable {
  readonly #client: Client

  private constructor(client: Client) {
    this.#client = client
  }

  static async connect(url: string): Promise<Database> {
    try {
      return new Database(await connectToPostgres(url))
    } catch (error) {
      throw toSyncError(error)
    }
  }

  async query<Row>(sql: string, ...values: unknown[]): Promise<Row[]> {
    try {
      return (await this.#client.query(sql, values)).rows as Row[]
    } catch (error) {
      throw toSyncError(error)
    }
  }

  async inTransaction<Result>(work: () => Promise<Result>): Promise<Result> {
    await this.query('BEGIN')
    try {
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
}
