import { isSameValue } from '#room'
import { ledger, toProblem, type Schemas } from '../api/client.js'
import type { RoomCommand } from './command.js'

/** The part of a room on which the decision to send a command rests. */
export interface RoomState extends Pick<Schemas['Room'], 'roomId' | 'life' | 'status' | 'owner' | 'info'> {
  readonly pendingOperations?: Schemas['Room']['pendingOperations']
  /** The open operations of which the user has been warned. */
  readonly warnedOperationIds?: readonly string[]
  /** The time by which the owner had last received the room. Only a retry, whose decision can be days old, reads and compares it. */
  readonly ownerSince?: string | undefined
  /** The rejected operation that is being retried. */
  readonly retryOf?: string
}

export type RoomChange = 'destroyed' | 'life' | 'owner' | 'returned' | keyof RoomState['info']

/** The reason why a command was not sent. */
export interface RoomConflict {
  /** The current room. */
  readonly room: RoomState
  readonly changes: readonly RoomChange[]
  /** The open operations that the command would overwrite. */
  readonly pending: readonly Schemas['Operation'][]
  /** The room that the user has seen after the warning. It lacks the changes that the warning does not name. */
  readonly seenRoom: RoomState
}

/** The trail can list the retried transfer's new owner as probable, which is no change by somebody else. */
const fetchOwnerSince = async (
  params: { readonly roomId: string; readonly knownAt?: string },
  retryOf: string,
): Promise<string | undefined> => {
  let latest: Schemas['OwnersItem'] | undefined
  for await (const period of ledger.paginate('getRoomOwners', { ...params, limit: 500 })) {
    if (period.to !== latest?.to && period.operationId !== retryOf) {
      latest = period
    }
  }
  return latest?.since ?? latest?.sinceWithin?.by
}

/** Reads a room as it is now, or as it was known at a time. A room that the ledger does not know has life 0 and no `etag`. */
export const fetchRoomState = async (
  roomId: string,
  { knownAt, retryOf }: { readonly knownAt?: string; readonly retryOf?: string | undefined } = {},
): Promise<{ room: RoomState; etag?: string }> => {
  const params = knownAt ? { roomId, knownAt } : { roomId }
  try {
    const state = knownAt ? { room: await ledger.getRoom(params) } : await ledger.getRoomWithEtag({ roomId })
    return retryOf ? { ...state, room: { ...state.room, retryOf, ownerSince: await fetchOwnerSince(params, retryOf) } } : state
  } catch (error) {
    if (toProblem(error).status !== 404) {
      throw error
    }
    return { room: { roomId, life: 0, status: null, owner: null, info: {} } }
  }
}

/** Lists the changes that matter to a command: of the broadcast, of its owner, and of the fields that the command's body sets. */
const listChanges = (seenRoom: RoomState, room: RoomState, { method, body = {} }: RoomCommand): readonly RoomChange[] => {
  if (method === 'POST') {
    return room.life === seenRoom.life ? [] : ['life']
  }
  if (room.status === 'destroyed') {
    return ['destroyed']
  }
  const fields = Object.keys(body) as (keyof RoomState['info'])[]
  const changes: RoomChange[] = (['life', 'owner'] as const).filter((name) => room[name] !== seenRoom[name])
  // An earlier time is no transfer: a late callback has dated a change that a check had found.
  if (changes.length === 0 && room.ownerSince && seenRoom.ownerSince && room.ownerSince > seenRoom.ownerSince) {
    changes.push('returned')
  }
  return [...changes, ...fields.filter((name) => !isSameValue(room.info[name] ?? null, seenRoom.info[name] ?? null))]
}

const wouldOverwrite = ({ method, body = {} }: RoomCommand, { kind, parameters }: Schemas['Operation']): boolean =>
  method === 'DELETE' || kind === 'destroy-room' || Object.keys(body).some((field) => field in parameters)

/** Compares a room with what the user has seen of it. There is a conflict if `changes` or `pending` is not empty. */
export const compareRoom = async (command: RoomCommand, seenRoom: RoomState, room: RoomState): Promise<RoomConflict> => {
  const { warnedOperationIds = [] } = seenRoom
  const unseen = (room.pendingOperations ?? []).filter(({ operationId }) => !warnedOperationIds.includes(operationId))
  const operations = await Promise.all(unseen.map(({ operationId }) => ledger.getOperation({ operationId })))
  const pending = operations.filter((operation) => wouldOverwrite(command, operation))
  const changes = listChanges(seenRoom, room, command)
  const shownFields = changes.filter((change) => change in (command.body ?? {})) as (keyof RoomState['info'])[]
  return {
    room,
    changes,
    pending,
    seenRoom: {
      ...room,
      info: { ...seenRoom.info, ...Object.fromEntries(shownFields.map((field) => [field, room.info[field]])) },
      warnedOperationIds: [...warnedOperationIds, ...pending.map(({ operationId }) => operationId)],
    },
  }
}
