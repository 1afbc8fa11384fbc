import { ledger, toProblem, type Schemas } from '../api/client.js'
import { isSameValue } from '../components/same-value.js'

/** The part of a room on which the decision to send a command rests. */
export type RoomState = Pick<Schemas['Room'], 'roomId' | 'life' | 'status' | 'owner' | 'info' | 'pendingOperations'>

export type RoomChange = 'destroyed' | 'life' | 'owner' | keyof RoomState['info']

/** The reason why a command was not sent. */
export interface RoomConflict {
  /** The current room. */
  readonly room: RoomState
  /** Empty if the conflict is with another person's open command. */
  readonly changes: readonly RoomChange[]
}

/** Reads a room as it is now, or as it was known at a time. A room that the ledger does not know has life 0 and no `etag`. */
export const fetchRoomState = async (roomId: string, knownAt?: string): Promise<{ room: RoomState; etag?: string }> => {
  try {
    return knownAt ? { room: await ledger.getRoom({ roomId, knownAt }) } : await ledger.getRoomWithEtag({ roomId })
  } catch (error) {
    if (toProblem(error).status !== 404) {
      throw error
    }
    return { room: { roomId, life: 0, status: null, owner: null, info: {}, pendingOperations: [] } }
  }
}

/** Lists the changes that matter to a command: of the broadcast, of its owner, and of the fields that the command's body sets. */
export const listRelevantChanges = (seenRoom: RoomState, room: RoomState, body: object = {}): readonly RoomChange[] => {
  if (room.status === 'destroyed') {
    return ['destroyed']
  }
  const fields = Object.keys(body) as (keyof RoomState['info'])[]
  return [
    ...(['life', 'owner'] as const).filter((name) => room[name] !== seenRoom[name]),
    ...fields.filter((name) => !isSameValue(room.info[name], seenRoom.info[name])),
  ]
}

export const hasUnseenOperations = (seenRoom: RoomState, room: RoomState): boolean =>
  room.pendingOperations.some(({ operationId }) => !seenRoom.pendingOperations.some((seen) => seen.operationId === operationId))
