import { hash } from 'node:crypto'
import type { DatabaseSync } from 'node:sqlite'
import type { EventLog, VersionedState } from '#store'
import type { CachedRoom } from '#room'

/** On EventStoreDB, every room gets a snapshot, even if its history is short, because reading a stream from the server is expensive. */
export const shouldSnapshotEveryRoom = ({ isShared }: Pick<EventLog, 'isShared'>): boolean => isShared

/**
 * Stores the compacted state of rooms, so that loading a room does not have to replay its whole stream. A snapshot is only a cache. If its
 * checksum does not match, it is treated as missing.
 */
export const createRoomSnapshotStore = (db: DatabaseSync) => {
  const upsertSnapshot = db.prepare(
    'INSERT OR REPLACE INTO room_states (room_id, revision, position, state, sha256) VALUES (?, ?, ?, ?, ?)',
  )
  const selectSnapshot = db.prepare('SELECT revision, position, state, sha256 FROM room_states WHERE room_id = ?')
  return {
    write: (roomId: string, { state, revision, position }: VersionedState<CachedRoom>): void => {
      const json = JSON.stringify(state)
      upsertSnapshot.run(roomId, revision, position, json, checksumOf(roomId, revision, json))
    },
    /**
     * Returns the room's snapshot, or undefined if it is missing or corrupt.
     * @param onDamaged Called if the snapshot's checksum does not match.
     */
    read: (roomId: string, onDamaged?: () => void): VersionedState<CachedRoom> | undefined => {
      const row = selectSnapshot.get(roomId)
      if (!row) {
        return undefined
      }
      const [revision, json] = [Number(row['revision']), String(row['state'])]
      if (checksumOf(roomId, revision, json) !== row['sha256']) {
        return void onDamaged?.()
      }
      return { state: JSON.parse(json) as CachedRoom, revision, position: BigInt(Number(row['position'])) }
    },
  }
}

const checksumOf = (roomId: string, revision: number, json: string): string => hash('sha256', JSON.stringify([roomId, revision, json]))
