import { closeSync, existsSync, openSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync, type SQLOutputValue } from 'node:sqlite'
import { crc32 } from 'node:zlib'
import type { CallbackReaderOptions } from '#live-engine'
import { getSqliteResultCode, inTransaction, isSqliteCorruptionError } from '#store/sqlite-file'
import type { IncomingCallback } from '../callbacks/parse-callback.js'

export interface InboxBacklog {
  /** The number of requests in this instance's inbox, including duplicates and reports about viewers. */
  readonly waiting: number
  /** Null if the inbox is empty. */
  readonly oldestReceivedAt: string | null
}

/** The settings that decide whether and how a callback is stored. */
export type ParsingSettings = Required<Pick<CallbackReaderOptions, 'adminAccount' | 'keep' | 'recordOnAir'>>

export interface NewInboxEntry {
  readonly sdkAppId: number
  /** The settings of the process that accepted the callback. Entries of version 0.3.0 have none. */
  readonly settings?: ParsingSettings
  readonly callback: IncomingCallback & { readonly body: string; readonly receivedAt: string }
  /** Set if the callback is forwarded from the inbox. A lane is forwarded in order, and duplicates have the same key. */
  readonly forwarding?: { readonly lane: string; readonly key: string } | undefined
}

export interface InboxEntry extends NewInboxEntry {
  /** Increases in arrival order. */
  readonly id: number
}

const fileName = 'inbox.db'
export const damagedFileInfix = '-damaged-'

export const getInboxPath = (dataDir: string): string => join(dataDir, fileName)

/** Returns the names of the damaged inbox files that were set aside. */
export const listDamagedInboxFiles = (dataDir: string): readonly string[] =>
  (tryRead(() => readdirSync(dataDir)) ?? []).filter((name) => name.startsWith(fileName + damagedFileInfix))

/** A write-ahead log would keep copies of drained callbacks, so the file uses a rollback journal, and overwrites deleted rows. */
const schema = `
  PRAGMA journal_mode = TRUNCATE;
  PRAGMA synchronous = FULL;
  PRAGMA fullfsync = ON;
  PRAGMA secure_delete = ON;
  BEGIN;
  CREATE TABLE IF NOT EXISTS callbacks (
    id INTEGER PRIMARY KEY, received_at TEXT NOT NULL, lane TEXT, key TEXT, checksum INTEGER NOT NULL, entry TEXT NOT NULL
  );
  CREATE INDEX IF NOT EXISTS callbacks_by_time ON callbacks (received_at);
  CREATE INDEX IF NOT EXISTS callbacks_by_lane ON callbacks (lane) WHERE lane IS NOT NULL;
  CREATE TABLE IF NOT EXISTS forwarded (key TEXT, target TEXT, PRIMARY KEY (key, target)) WITHOUT ROWID;
  COMMIT;
`

/** The only other program that opens the file is `doctor`, which counts its rows. */
const busyTimeoutMs = 250

/** An existing file is not opened, because closing any descriptor of a file releases this process's locks on it. */
export const createPrivateFile = (path: string): void => {
  if (!existsSync(path)) {
    closeSync(openSync(path, 'a', 0o600))
  }
}

/** Opens the file, and creates it if needed. */
export const openInboxFile = (path: string): DatabaseSync => {
  createPrivateFile(path)
  const db = new DatabaseSync(path, { timeout: busyTimeoutMs })
  try {
    db.exec(schema)
    return db
  } catch (error) {
    db.close()
    throw error
  }
}

export const queryOldestReceipt = (db: DatabaseSync): string | null =>
  db.prepare('SELECT min(received_at) AS time FROM callbacks').get()!['time'] as string | null

export const queryBacklog = (db: DatabaseSync): InboxBacklog => ({
  waiting: Number(db.prepare('SELECT count(*) AS count FROM callbacks').get()!['count']),
  oldestReceivedAt: queryOldestReceipt(db),
})

/**
 * Reads the backlog of an inbox that another process may be using.
 * @throws if the file is damaged or inaccessible
 */
export const readInboxBacklog = (dataDir: string): InboxBacklog => {
  const path = getInboxPath(dataDir)
  // The connection is writable, because SQLite may have to roll back a commit that a crash interrupted.
  using db = existsSync(path) ? new DatabaseSync(path, { timeout: 2_000 }) : undefined
  return db?.prepare('SELECT 1 FROM sqlite_schema').get() ? queryBacklog(db) : { waiting: 0, oldestReceivedAt: null }
}

export const insertEntries = (db: DatabaseSync, entries: Iterable<InboxEntry>): void => {
  const insert = db.prepare('INSERT INTO callbacks VALUES (?, ?, ?, ?, ?, ?)')
  for (const entry of entries) {
    const json = JSON.stringify(entry)
    insert.run(entry.id, entry.callback.receivedAt, entry.forwarding?.lane ?? null, entry.forwarding?.key ?? null, crc32(json), json)
  }
}

export class InboxDamageError extends Error {}

/** SQLITE_ERROR (1) counts too: the statements are fixed, so they can fail that way only if the file's schema has changed. */
export const isInboxDamage = (error: unknown): error is Error =>
  error instanceof InboxDamageError || isSqliteCorruptionError(error) || getSqliteResultCode(error) === 1

/** @throws InboxDamageError */
export const toEntry = ({ entry, checksum }: Record<string, SQLOutputValue>): InboxEntry => {
  if (typeof entry !== 'string' || crc32(entry) !== checksum) {
    throw new InboxDamageError('a callback does not match its checksum')
  }
  return JSON.parse(entry) as InboxEntry
}

/** If the range of IDs is unreadable, salvaging tries this many. */
const maxGuessedIds = 50_000

/** Copies the entries that are still intact. Each is looked up by its ID, because a scan would end at the first damaged page. */
export const salvageEntries = (damagedPath: string, target: DatabaseSync): void => {
  using db = new DatabaseSync(damagedPath, { readOnly: true, defensive: false })
  // Without this, SQLite rejects a truncated file as a whole.
  db.exec('PRAGMA writable_schema = ON')
  const select = tryRead(() => db.prepare('SELECT entry, checksum FROM callbacks WHERE id = ?'))
  if (!select) {
    return
  }
  const readId = (bound: 'min' | 'max'): number | undefined =>
    tryRead(() => toEntry(db.prepare(`SELECT ${bound}(id), entry, checksum FROM callbacks`).get()!).id)
  const knownLastId = readId('max')
  const firstId = readId('min') ?? 1
  const readIntactEntries = function* (): Generator<InboxEntry> {
    let lastFoundId = firstId
    for (let id = firstId; id <= (knownLastId ?? lastFoundId + maxGuessedIds); id += 1) {
      const entry = tryRead(() => {
        const row = select.get(id)
        return row && toEntry(row)
      })
      if (entry?.id === id) {
        lastFoundId = id
        yield entry
      }
    }
  }
  inTransaction(target, () => insertEntries(target, readIntactEntries()))
}

const tryRead = <Value>(read: () => Value): Value | undefined => {
  try {
    return read()
  } catch {
    return undefined
  }
}
