import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Database } from './database.js'
import type { SyncPosition } from './position.js'
import { createAlreadyRunningError, SyncError } from './sync-error.js'

/** Longer than the time between two commits of an idle follower. */
const leaseSeconds = 8
const pollIntervalMs = 250
const renewal = `lease_pid = pg_backend_pid(), lease_until = clock_timestamp() + interval '${leaseSeconds} seconds'`

/**
 * The right to write the tables. It is stored in `sync_state`, because a session lock would stay on a pooler's connection. Correctness does
 * not depend on its duration: a copy that has lost the lease cannot commit.
 */
export class Lease implements AsyncDisposable {
  readonly #database: Database
  readonly #id: string
  #position: SyncPosition | null

  private constructor(database: Database, id: string, position: SyncPosition | null) {
    this.#database = database
    this.#id = id
    this.#position = position
  }

  /**
   * Waits until an earlier lease has expired, or its connection has closed.
   * @throws SyncError if another copy renews its lease meanwhile
   */
  static async acquire(database: Database): Promise<Lease> {
    const id = randomUUID()
    const expiriesSeen = new Set<string>()
    for (;;) {
      const [state] = await database.inTransaction(async () => {
        await database.query(
          `UPDATE sync_state SET lease_id = $1, ${renewal}
           WHERE lease_until < clock_timestamp() OR NOT EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE pid = lease_pid)`,
          id,
        )
        return database.query<{ holder: string; expiry: string; position: SyncPosition | null }>(
          'SELECT lease_id AS holder, lease_until::text AS expiry, position FROM sync_state',
        )
      })
      if (state!.holder === id) {
        return new Lease(database, id, state!.position)
      }
      if (expiriesSeen.add(state!.expiry).size > 1) {
        throw createAlreadyRunningError(database.schema)
      }
      await sleep(pollIntervalMs)
    }
  }

  /** Null if everything must be loaded. */
  get position(): SyncPosition | null {
    return this.#position
  }

  /** Commits the changes of `write` together with the position that it returns, and renews the lease. */
  async commit(write: () => Promise<SyncPosition>): Promise<void> {
    this.#position = await this.#database.inTransaction(async () => {
      const position = await write()
      const updatedRows = await this.#database.query(
        `UPDATE sync_state SET position = $1, expired_before = $4, ${renewal}
         WHERE lease_id = $2 AND position IS NOT DISTINCT FROM $3 RETURNING 1`,
        position,
        this.#id,
        this.#position,
        position.status.expiredBefore,
      )
      if (updatedRows.length === 0) {
        throw new SyncError('--schema: another room-ledger sync has taken over, or the position was reset.', { isTemporary: true })
      }
      return position
    })
  }

  /** A failure only makes the next run wait for the expiry. */
  async [Symbol.asyncDispose](): Promise<void> {
    const release = 'UPDATE sync_state SET lease_id = NULL, lease_pid = NULL, lease_until = NULL WHERE lease_id = $1'
    await this.#database.inTransaction(() => this.#database.query(release, this.#id)).catch(() => undefined)
  }
}
