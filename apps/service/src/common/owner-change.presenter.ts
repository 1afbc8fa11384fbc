import type { IndexedOwnerChange } from '#index'
import { encodeRoomPosition } from '#ledger'

/** An item of a room's owner trail, other than the first owner of a broadcast. */
export interface OwnerChangesItem extends Omit<IndexedOwnerChange, 'revision'> {
  readonly position: string
}

export const presentOwnerChange = ({ revision, ...change }: IndexedOwnerChange): OwnerChangesItem => ({
  ...change,
  position: encodeRoomPosition(change.roomId, revision),
})
