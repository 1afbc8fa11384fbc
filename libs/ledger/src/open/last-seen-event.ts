import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { pathToFileURL } from 'node:url'
import type { RecordedEvent } from '#store'

export type EventReference = Pick<RecordedEvent, 'stream' | 'revision' | 'id' | 'position'>

/** Returns the last event in the Merkle tree in `DATA_DIR`, or undefined if that file is missing, empty, or unreadable. */
export const readLastSeenEvent = (dataDir: string): EventReference | undefined => {
  const path = join(dataDir, 'derived', 'audit.db')
  const url = pathToFileURL(path)
  // Even a read-only connection would leave a write-ahead log next to a closed database.
  if (!existsSync(`${path}-wal`)) {
    url.searchParams.set('immutable', '1')
  }
  try {
    using db = new DatabaseSync(url, { readOnly: true })
    const row = db.prepare('SELECT stream, revision, event_id AS id, position FROM checkpoint').get()
    return row && ({ ...row, position: BigInt(String(row['position'])) } as EventReference)
  } catch {
    return undefined
  }
}
