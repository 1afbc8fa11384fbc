import type { DatabaseSync } from 'node:sqlite'

// A skipped revision in a stream normally indicates corruption. However, the `migrate` command skips the revisions of events that
// EventStoreDB has scavenged, and a stream that is moving page by page lacks its first events. The `revision_gaps` table records the position
// of the first event after each such skip. The table is created only when it is first needed.

export const recordRevisionGapBefore = (db: DatabaseSync, position: number): void => {
  db.exec('CREATE TABLE IF NOT EXISTS revision_gaps (position INTEGER PRIMARY KEY)')
  db.prepare('INSERT OR IGNORE INTO revision_gaps VALUES (?)').run(position)
}

export const hasRevisionGapBefore = (db: DatabaseSync, position: bigint): boolean => {
  const hasTable = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'revision_gaps'").get() !== undefined
  return hasTable && db.prepare('SELECT 1 FROM revision_gaps WHERE position = ?').get(position) !== undefined
}
