import { hash } from 'node:crypto'
import type { DatabaseSync } from 'node:sqlite'
import type { VersionedState } from '#store'
import type { RoomState } from '#room'

/**
 * Long rooms without their past, as they were at a revision: reading on from there spares reading the room from its start. They
 * are never the truth: one that is not as it was written is as good as none.
 */
export const createRoomSnapshotStore = (db: DatabaseSync) => {
  const put = db.prepare('INSERT OR REPLACE INTO room_states VALUES (?, ?, ?, ?, ?)')
  const find = db.prepare('SELECT revision, position, state, sha256 FROM room_states WHERE room_id = ?')
  return {
    write: (roomId: string, { state, revision, position }: VersionedState<RoomState>): void => {
      const text = JSON.stringify(state)
      put.run(roomId, revision, position, text, checksumOf(roomId, revision, text))
    },
    /** @param onDamaged called for one that is not as it was written */
    read: (roomId: string, onDamaged?: () => void): VersionedState<RoomState> | undefined => {
      const row = find.get(roomId)
      if (!row) {
        return undefined
      }
      const [revision, text] = [Number(row['revision']), String(row['state'])]
      if (checksumOf(roomId, revision, text) !== row['sha256']) {
        return void onDamaged?.()
      }
      return { state: JSON.parse(text) as RoomState, revision, position: BigInt(Number(row['position'])) }
    },
  }
}

const checksumOf = (roomId: string, revision: number, text: string): string => hash('sha256', JSON.stringify([roomId, revision, text]))
