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
  const selectLastRevision = db.prepare('SELECT max(revision) AS revision FROM events WHERE stream = ?')
  const insert = db.prepare('INSERT INTO events (stream, revision, id, type, data, metadata) VALUES (?, ?, ?, ?, ?, ?)')
  let pendingAppends: { readonly write: () => void; readonly onCommit: () => void }[] = []
  const commit = (): void => {
    const batch = pendingAppends
    pendingAppends = []
    db.exec('BEGIN')
    for (const { write } of batch) {
      write()
    }
    db.exec('COMMIT')
    for (const { onCommit } of batch) {
      onCommit()
    }
  }
  return (stream, callback) =>
    new Promise<void>((onCommit) => {
      const write = (): void => {
        const revision = Number(selectLastRevision.get(stream)!['revision'] ?? -1) + 1
        const metadata = JSON.stringify({ recordedAt: new Date().toISOString() })
        insert.run(stream, revision, randomUUID(), callback.CallbackCommand, JSON.stringify(callback), metadata)
      }
      if (pendingAppends.length === 0) {
        setImmediate(commit)
      }
      pendingAppends.push({ write, onCommit })
    })
}
