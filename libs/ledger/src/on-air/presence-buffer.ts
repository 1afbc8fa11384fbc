import { DatabaseSync } from 'node:sqlite'
import type { PresenceCallback } from '#live-engine'
import { DroppedReports, toBucket } from './dropped-reports.js'
import { withAccounts } from './on-air-streams.js'

const retentionMs = 60_000
/** The default limit on the buffer's estimated memory use. It is enough for about 75,000 presence reports. */
const defaultMaxBytes = 32 * 1024 * 1024
const rowOverheadBytes = 50
/**
 * The maximum number of reports to return for one account, keeping the most recent. It limits the work for an account that keeps entering
 * and leaving.
 */
const maxReportsPerAccount = 32

/** A buffered report that one account entered or left a room. */
export interface BufferedReport {
  readonly id: number
  readonly callback: PresenceCallback
}

const toKey = (roomId: string, account: string): string => JSON.stringify([roomId, account])

const openDatabase = (): DatabaseSync => {
  const db = new DatabaseSync(':memory:')
  db.exec(`
    CREATE TABLE reports (
      id INTEGER PRIMARY KEY, key TEXT NOT NULL, expires_at INTEGER NOT NULL, callback TEXT NOT NULL, bucket INTEGER NOT NULL, offline_at REAL
    );
    CREATE INDEX reports_by_key ON reports (key);
  `)
  return db
}

/**
 * Keeps presence reports about viewers in memory for 60 seconds, in case a late seat callback shows that a viewer was a co-host. For
 * example, if the seat callback for `ann` arrives 5 seconds after her presence report, the report is still recorded. If the buffer is full,
 * the oldest reports are dropped early.
 *
 * The reports are in an in-memory SQLite database, outside the JavaScript heap. As objects, they would cause a full garbage collection
 * every few seconds under load, and each collection delays room callbacks.
 */
export class PresenceBuffer {
  readonly dropped = new DroppedReports()
  private readonly db = openDatabase()
  private readonly insert = this.db.prepare('INSERT INTO reports VALUES (?, ?, ?, ?, ?, ?)')
  private readonly selectLatest = this.db.prepare(
    'SELECT id, callback FROM reports WHERE key = ? AND expires_at > ? ORDER BY id DESC LIMIT ?',
  )
  private readonly selectAny = this.db.prepare('SELECT 1 FROM reports LIMIT 1')
  private readonly selectOldestUnexpired = this.db.prepare('SELECT id FROM reports WHERE expires_at > ? ORDER BY id LIMIT 1')
  private readonly deleteById = this.db.prepare('DELETE FROM reports WHERE id = ?')
  private readonly deleteBefore = this.db.prepare('DELETE FROM reports WHERE id < ? RETURNING bucket, offline_at')
  private readonly maxBytes: number
  /**
   * The total size of all reports ever added. Each report's ID is the value of this total when it was added, so the difference between two
   * IDs is a size in bytes.
   */
  private totalBytes = 0

  /** @param getProcessedUntil The clock for expiry. It stands still during an outage, because the seat callback may be in the inbox. */
  constructor(
    maxBytes = defaultMaxBytes,
    private readonly getProcessedUntil = (): number => Date.now(),
  ) {
    this.maxBytes = maxBytes
  }

  get isEmpty(): boolean {
    return this.selectAny.get() === undefined
  }

  add(callback: PresenceCallback, account: string): void {
    const key = toKey(callback.data.roomId, account)
    const json = JSON.stringify(withAccounts(callback, [account]))
    const offlineAt = callback.data.online ? null : Date.parse(callback.occurredAt)
    this.insert.run(this.totalBytes, key, Date.now() + retentionMs, json, toBucket(callback.data.roomId, account), offlineAt)
    if (offlineAt !== null) {
      this.dropped.expectLoss()
    }
    // The key is stored twice: in the table and in its index.
    this.totalBytes += rowOverheadBytes + 2 * Buffer.byteLength(key) + Buffer.byteLength(json)
    this.dropBefore(this.totalBytes - this.maxBytes)
  }

  /** Returns the account's unexpired reports, oldest first. */
  find(roomId: string, account: string): readonly BufferedReport[] {
    return this.selectLatest
      .all(toKey(roomId, account), this.getProcessedUntil(), maxReportsPerAccount)
      .map(({ id, callback }) => ({ id: Number(id), callback: JSON.parse(String(callback)) as PresenceCallback }))
      .toReversed()
  }

  /** Removes only the given reports. Newer reports about the same accounts stay in the buffer. */
  remove(reports: readonly BufferedReport[]): void {
    for (const { id } of reports) {
      this.deleteById.run(id)
    }
  }

  removeExpired(): void {
    this.dropBefore(Number(this.selectOldestUnexpired.get(this.getProcessedUntil())?.['id'] ?? this.totalBytes))
  }

  /** Drops all reports, and saves the loss for the next process. */
  close(): Promise<void> {
    this.dropBefore(this.totalBytes)
    return this.dropped.save()
  }

  removeAccount(account: string): void {
    this.db.prepare('DELETE FROM reports WHERE key ->> 1 = ?').run(account)
  }

  private dropBefore(id: number): void {
    for (const { bucket, offline_at: offlineAt } of this.deleteBefore.all(id)) {
      if (offlineAt !== null) {
        this.dropped.add(Number(bucket), Number(offlineAt))
      }
    }
  }
}
