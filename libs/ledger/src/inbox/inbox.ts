import { existsSync, renameSync, rmSync, statSync } from 'node:fs'
import type { DatabaseSync } from 'node:sqlite'
import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { Logger } from 'pino'
import { createDirectoryDurably } from '#files'
import { StoreUnavailableError } from '#store'
import { inTransaction, isSqliteBusyError, lockSqliteFile, readDiskSpace } from '#store/sqlite-file'
import {
  createPrivateFile,
  damagedFileInfix,
  getInboxPath,
  InboxDamageError,
  insertEntries,
  isInboxDamage,
  openInboxFile,
  queryBacklog,
  queryOldestReceipt,
  salvageEntries,
  toEntry,
  type InboxBacklog,
  type InboxEntry,
  type NewInboxEntry,
} from './inbox-file.js'

/** The inbox is disabled, is full, or cannot be written. The message contains no path, so clients may see it. */
export class InboxUnavailableError extends StoreUnavailableError {}

export class InboxInUseError extends Error {}

export interface InboxOptions {
  readonly dataDir: string
  /** With 0, the inbox accepts nothing, but an existing backlog can still be drained. */
  readonly maxBytes: number
  readonly logger: Logger
}

/** The changes that share the next commit. */
interface Batch {
  readonly entries: InboxEntry[]
  readonly deliveries: { readonly id: number; readonly target: string }[]
  bytes: number
  readonly committed: Promise<void>
}

const entryOverheadBytes = 512
const maxPageBytes = 4 * 1024 * 1024
/** Rewriting a larger file after every page would block the event loop, and make the cost of a drain quadratic. */
const maxRoutineRewriteBytes = 4 * 1024 * 1024
const minFreeDiskBytes = 1024 * 1024
/** A failed write makes the inbox unhealthy only for this long, because a proxy sends nothing that could show a recovery. */
const failureTtlMs = 5_000

/** A queue of callbacks in a SQLite file. The file exists only while there is a backlog, and one process uses it at a time. */
export class Inbox {
  /** The entries up to this ID were left by an earlier process. */
  readonly lastIdAtOpen: number
  private readonly path: string
  private readonly lock: Disposable
  private readonly addListeners: (() => void)[] = []
  private db: DatabaseSync | undefined
  private batch: Batch | undefined
  private committedBacklog: InboxBacklog = { waiting: 0, oldestReceivedAt: null }
  private committedBytes = 0
  private newestId = 0
  private isFull = false
  private isClosed = false
  private failedAt = -Infinity

  /** @throws InboxInUseError */
  constructor(private readonly options: InboxOptions) {
    this.path = getInboxPath(options.dataDir)
    createDirectoryDurably(options.dataDir, 0o700)
    using cleanup = new DisposableStack()
    this.lock = cleanup.use(lockInbox(this.path))
    const fileBytes = statSync(this.path, { throwIfNoEntry: false })?.size
    if (fileBytes === 0) {
      options.logger.error(
        { file: this.path },
        `The inbox ${this.path} has 0 bytes. Either its creation was interrupted, or it is damaged and its callbacks are lost`,
      )
    } else if (fileBytes !== undefined) {
      this.withFile((db) => this.loadState(db))
    }
    this.lastIdAtOpen = this.newestId
    this.deleteFileIfEmpty()
    cleanup.move()
  }

  get backlog(): InboxBacklog {
    return this.committedBacklog
  }

  /** Unlike `backlog`, this includes callbacks that are being written. */
  get hasBacklog(): boolean {
    return this.committedBacklog.waiting > 0 || (this.batch?.entries.length ?? 0) > 0
  }

  get lastId(): number {
    return this.newestId
  }

  get usedBytes(): number {
    return this.committedBytes
  }

  get isEnabled(): boolean {
    return this.options.maxBytes > 0
  }

  /** Returns why the inbox cannot take a callback now, or undefined if it can. */
  findProblem(): string | undefined {
    if (!this.isEnabled || this.isFull || this.committedBytes >= this.options.maxBytes) {
      return this.describeLimit()
    }
    if (performance.now() - this.failedAt < failureTtlMs || !existsSync(this.options.dataDir)) {
      return 'the inbox cannot be written'
    }
    const space = readDiskSpace(this.options.dataDir)
    return space && space.freeBytes < minFreeDiskBytes ? "the inbox's disk is full" : undefined
  }

  /**
   * Resolves once the callback is on disk. Callbacks that arrive together share one commit.
   * @throws InboxUnavailableError
   */
  async add(entry: NewInboxEntry): Promise<void> {
    const bytes = measureEntry(entry)
    if (this.committedBytes + (this.batch?.bytes ?? 0) + bytes > this.options.maxBytes) {
      if (this.isEnabled && !this.isFull) {
        this.options.logger.error(this.backlog, `Callbacks are rejected until the store is back, because ${this.describeLimit()}`)
      }
      this.isFull = this.hasBacklog
      throw new InboxUnavailableError(this.describeLimit())
    }
    const batch = this.joinBatch()
    this.newestId += 1
    batch.entries.push({ ...entry, id: this.newestId })
    batch.bytes += bytes
    for (const listener of this.addListeners) {
      listener()
    }
    await batch.committed
  }

  /** Calls `listener` for each added callback, as soon as `hasBacklog` includes it. */
  onAdd(listener: () => void): void {
    this.addListeners.push(listener)
  }

  /** Returns the oldest entries, up to 4 MiB. Each request lists the targets that have accepted it. */
  readOldest(limit: number): readonly InboxEntry[] {
    if (this.committedBacklog.waiting === 0) {
      return []
    }
    const page = this.withFile((db) => {
      const selectTargets = db.prepare('SELECT target FROM forwarded WHERE key = ?')
      const entries: InboxEntry[] = []
      let bytes = 0
      for (const row of db.prepare('SELECT entry, checksum FROM callbacks ORDER BY id LIMIT ?').iterate(limit)) {
        const entry = toEntry(row)
        const targets = entry.forwarding ? selectTargets.all(entry.forwarding.key).map(({ target }) => String(target)) : []
        entries.push(withForwardedTo(entry, targets))
        bytes += String(row['entry']).length
        if (bytes > maxPageBytes) {
          break
        }
      }
      if (entries.length === 0 && this.committedBacklog.waiting > 0) {
        throw new InboxDamageError('callbacks are missing from the file')
      }
      return entries
    })
    this.deleteFileIfEmpty()
    return page
  }

  /** Removes the entry with this ID and all older entries. */
  removeThrough(id: number): void {
    this.withFile((db) => {
      const { changes } = inTransaction(db, () => {
        db.prepare('DELETE FROM forwarded WHERE key IN (SELECT key FROM callbacks WHERE id <= ?)').run(id)
        return db.prepare('DELETE FROM callbacks WHERE id <= ?').run(id)
      })
      this.updateState(db, -Number(changes))
    })
    this.isFull = false
    this.deleteFileIfEmpty()
    if (this.committedBytes <= maxRoutineRewriteBytes) {
      try {
        this.removeFragments()
      } catch (err) {
        this.options.logger.warn({ err, file: this.path }, 'Fragments of drained callbacks may remain in the inbox until it is empty')
      }
    }
  }

  /**
   * Rewrites the file. SQLite overwrites a deleted row, but not the copies that it left in unused space when it moved the row earlier.
   * @throws InboxUnavailableError
   */
  removeFragments(): void {
    if (this.committedBacklog.waiting === 0) {
      return
    }
    try {
      this.withFile((db) => {
        db.exec('VACUUM')
        this.updateState(db, 0)
      })
    } catch (cause) {
      throw new InboxUnavailableError('the inbox cannot be written', { cause })
    }
    this.deleteFileIfEmpty()
  }

  /** Returns the first entry after `afterId` that the target has not accepted, in any lane or in the given one. */
  findUnforwarded(target: string, afterId: number, lane?: string): InboxEntry | undefined {
    if (this.committedBacklog.waiting === 0) {
      return undefined
    }
    const sql = `SELECT entry, checksum FROM callbacks WHERE id > ? AND ${lane === undefined ? 'key IS NOT ?' : 'lane = ?'}
      AND NOT EXISTS (SELECT 1 FROM forwarded WHERE forwarded.key = callbacks.key AND target = ?) ORDER BY id LIMIT 1`
    return this.withFile((db) => {
      const row = db.prepare(sql).get(afterId, lane ?? null, target)
      return row && toEntry(row)
    })
  }

  /** Notes that a target accepted an entry. If the note is lost, the target may receive the callback again. */
  markForwarded(id: number, target: string): void {
    this.joinBatch().deliveries.push({ id, target })
  }

  isForwarded(key: string, target: string): boolean {
    const sql = 'SELECT 1 FROM forwarded WHERE key = ? AND target = ?'
    return this.committedBacklog.waiting > 0 && this.withFile((db) => db.prepare(sql).get(key, target) !== undefined)
  }

  async close(): Promise<void> {
    await this.batch?.committed.catch(() => undefined)
    if (!this.isClosed && this.hasBacklog) {
      this.options.logger.warn(
        this.backlog,
        `Stopping with a backlog in the inbox (callbacks waiting: ${this.backlog.waiting}). Keep DATA_DIR: they are recorded when the service starts with it again`,
      )
    }
    this.isClosed = true
    this.closeFile()
    this.lock[Symbol.dispose]()
  }

  private describeLimit(): string {
    return `the inbox is ${this.isEnabled ? 'full' : 'disabled'} (LIVE_CALLBACK_INBOX_MB is ${this.options.maxBytes / 1024 / 1024})`
  }

  private joinBatch(): Batch {
    if (!this.batch) {
      const committed = yieldToEventLoop().then(() => this.commit())
      // `commit` logs its error, and nobody waits for a batch that has only deliveries.
      committed.catch(() => undefined)
      this.batch = { entries: [], deliveries: [], bytes: 0, committed }
    }
    return this.batch
  }

  private commit(): void {
    const { entries, deliveries } = this.batch!
    this.batch = undefined
    if (entries.length === 0 && !this.db) {
      return
    }
    try {
      this.withFile((db) => {
        inTransaction(db, () => {
          insertEntries(db, entries)
          const insertDelivery = db.prepare('INSERT OR IGNORE INTO forwarded SELECT key, ? FROM callbacks WHERE id = ?')
          for (const { id, target } of deliveries) {
            insertDelivery.run(target, id)
          }
          // Read inside the transaction, so that damage is never found between the commit and its bookkeeping.
          queryOldestReceipt(db)
        })
        this.updateState(db, entries.length)
      })
      this.failedAt = -Infinity
    } catch (err) {
      if (performance.now() - this.failedAt >= failureTtlMs) {
        this.options.logger.error({ err, file: this.path }, `The inbox ${this.path} cannot be written. Check its disk and permissions`)
        this.failedAt = performance.now()
      }
      throw new InboxUnavailableError('the inbox cannot be written', { cause: err })
    }
  }

  /** Runs `work` on the file. If the file is damaged or was deleted, `work` runs on its replacement. */
  private withFile<Result>(work: (db: DatabaseSync) => Result): Result {
    if (this.isClosed) {
      throw new InboxUnavailableError('the inbox is closed')
    }
    if (this.db && !existsSync(this.path)) {
      this.options.logger.error({ file: this.path }, `The inbox ${this.path} was deleted while in use. Writing it again`)
      createPrivateFile(this.path)
      this.db.prepare('VACUUM INTO ?').run(this.path)
      this.closeFile()
    }
    try {
      this.db ??= openInboxFile(this.path)
      return work(this.db)
    } catch (error) {
      if (!isInboxDamage(error)) {
        throw error
      }
      return work(this.replaceDamagedFile(error))
    }
  }

  /** Sets the file aside unchanged, and continues with a new file that has the callbacks that are still readable. */
  private replaceDamagedFile({ message }: Error): DatabaseSync {
    const damagedPath = `${this.path}${damagedFileInfix}${new Date().toISOString().replaceAll(/[-:.]/g, '')}`
    this.closeFile()
    renameSync(this.path, damagedPath)
    this.committedBacklog = { waiting: 0, oldestReceivedAt: null }
    try {
      this.db = openInboxFile(this.path)
      salvageEntries(damagedPath, this.db)
      this.loadState(this.db)
      return this.db
    } finally {
      this.options.logger.error(
        { file: damagedPath, salvaged: this.backlog.waiting },
        `The inbox is damaged (${message}), so acknowledged callbacks may be missing from the ledger. ${this.backlog.waiting} were salvaged, and the file was moved to ${damagedPath}. See docs/how-to/ride-out-an-outage.md`,
      )
    }
  }

  private loadState(db: DatabaseSync): void {
    this.newestId = Math.max(this.newestId, Number(db.prepare('SELECT max(id) AS id FROM callbacks').get()!['id']))
    this.committedBacklog = queryBacklog(db)
    this.updateState(db, 0)
  }

  private updateState(db: DatabaseSync, addedCount: number): void {
    const sql = 'SELECT (page_count - freelist_count) * page_size AS bytes FROM pragma_page_count, pragma_freelist_count, pragma_page_size'
    this.committedBytes = Number(db.prepare(sql).get()!['bytes'])
    this.committedBacklog = { waiting: this.committedBacklog.waiting + addedCount, oldestReceivedAt: queryOldestReceipt(db) }
    // The count comes from an index. If that index is damaged, the file must not be deleted as empty.
    if (this.committedBacklog.waiting <= 0 && db.prepare('SELECT checksum FROM callbacks LIMIT 1').get()) {
      throw new InboxDamageError('its index is incomplete')
    }
  }

  private deleteFileIfEmpty(): void {
    if (this.committedBacklog.waiting === 0) {
      this.closeFile()
      rmSync(`${this.path}-journal`, { force: true })
      rmSync(this.path, { force: true })
      this.committedBytes = 0
      this.isFull = false
    }
  }

  private closeFile(): void {
    this.db?.close()
    this.db = undefined
  }
}

const lockInbox = (path: string): Disposable => {
  createPrivateFile(`${path}-lock`)
  try {
    return lockSqliteFile(path)
  } catch (error) {
    if (!isSqliteBusyError(error)) {
      throw error
    }
    throw new InboxInUseError(
      `DATA_DIR: the inbox ${path} is in use by another process. Stop that service first, even if it runs with --inbox-only. Each instance needs its own DATA_DIR`,
    )
  }
}

const measureEntry = (entry: NewInboxEntry): number => entryOverheadBytes + Buffer.byteLength(JSON.stringify(entry))

const withForwardedTo = (entry: InboxEntry, forwardedTo: readonly string[]): InboxEntry => {
  const { request } = entry.callback
  return request && forwardedTo.length > 0 ? { ...entry, callback: { ...entry.callback, request: { ...request, forwardedTo } } } : entry
}
