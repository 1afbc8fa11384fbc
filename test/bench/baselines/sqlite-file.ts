import { randomUUID } from 'node:crypto'
import { DatabaseSync } from 'node:sqlite'
import type { Append } from './stream-of.js'

const schema = `
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = FULL;
  CREATE TABLE events (
    position INTEGER PRIMARY KEY, stream TEXT NOT NULL, revision INTEGER NOT NULL, id TEXT NOT NULL UNIQUE,
    type TEXT NOT NULL, data TEXT NOT NULL, metadata TEXT NOT NULL, UNIQUE (stream, revision))`

/** Appends to one SQLite file and syncs it before responding. Appends in the same event loop iteration share a commit. */
export const appendToFile = (file: string): Append => {
  const db = new DatabaseSync(file)
  db.exec(schema)
  const last = db.prepare('SELECT max(revision) AS revision FROM events WHERE stream = ?')
  const insert = db.prepare('INSERT INTO events (stream, revision, id, type, data, metadata) VALUES (?, ?, ?, ?, ?, ?)')
  let waiting: { readonly write: () => void; readonly written: () => void }[] = []
  const commit = (): void => {
    const together = waiting
    waiting = []
    db.exec('BEGIN')
    for (const { write } of together) {
      write()
    }
    db.exec('COMMIT')
    for (const { written } of together) {
      written()
    }
  }
  return (stream, callback) =>
    new Promise<void>((written) => {
      const write = (): void => {
        const revision = Number(last.get(stream)!['revision'] ?? -1) + 1
        const metadata = JSON.stringify({ recordedAt: new Date().toISOString() })
        insert.run(stream, revision, randomUUID(), callback.CallbackCommand, JSON.stringify(callback), metadata)
      }
      if (waiting.length === 0) {
        setImmediate(commit)
      }
      waiting.push({ write, written })
    })
}
