import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { pathToFileURL } from 'node:url'
import { readVisibleEventAt, type RecordedEvent } from '#store'
import { pauseRetention } from '../retention/retention-pause.js'
import type { OpenedStore } from './open-store.js'
import { wasRestoredSinceLastRun } from './restore-progress.js'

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

/**
 * Pauses retention if EventStoreDB was restored while this instance was stopped. Call it before the read models are rebuilt, because without
 * a checkpoint sink, they are the only evidence.
 */
export const pauseRetentionIfRestored = async ({ store, maskedEvents }: OpenedStore, dataDir: string): Promise<void> => {
  const lastSeen = store.engine === 'eventstoredb' ? readLastSeenEvent(dataDir) : undefined
  // A rewrite changes an event's ID and stream, and a migration changes its position. Neither is a loss.
  if (!lastSeen || maskedEvents?.has(lastSeen.position)) {
    return
  }
  const event = await readVisibleEventAt(store.raw, lastSeen.stream, lastSeen.revision)
  if (event !== 'hidden' && event?.id !== lastSeen.id && !(await wasRestoredSinceLastRun(store, dataDir))) {
    await pauseRetention(store, 'events-lost', () => new Date().toISOString(), `position ${lastSeen.position}`)
  }
}
