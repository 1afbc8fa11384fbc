import type { DatabaseSync } from 'node:sqlite'

// A stream that skips a revision is normally corrupt. The exception is a gap that `migrate` copied from a scavenged EventStoreDB, so the
// position of the first event after each such gap is recorded. The table exists only in a file that has a gap.

export const recordGapBefore = (db: DatabaseSync, position: number): void => {
  db.exec('CREATE TABLE IF NOT EXISTS revision_gaps (position INTEGER PRIMARY KEY)')
  db.prepare('INSERT INTO revision_gaps VALUES (?)').run(position)
}

export const hasGapBefore = (db: DatabaseSync, position: bigint): boolean => {
  const hasTable = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'revision_gaps'").get() !== undefined
  return hasTable && db.prepare('SELECT 1 FROM revision_gaps WHERE position = ?').get(position) !== undefined
}
