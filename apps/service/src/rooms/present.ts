import { hash } from 'node:crypto'
import { JsonText } from '#formats'
import { positionIn } from '#ledger'
import { viewOfRoom, type Operation, type RoomInfo, type RoomState, type RoomView, type Uncertain } from '#room'

/** Computes a value once for each object, and holds it for as long as that lives. */
const memoize = <Key extends object, Rest extends unknown[], Value>(compute: (key: Key, ...rest: Rest) => Value) => {
  const known = new WeakMap<Key, Value>()
  return (key: Key, ...rest: Rest): Value => {
    if (!known.has(key)) known.set(key, compute(key, ...rest))
    return known.get(key)!
  }
}

/** A state is another one after each event: most reads are of rooms that have not changed. */
const presentOnce = memoize((state: RoomState, roomId: string) => present(roomId, state, []))

/**
 * The room as `GET /v1/rooms/{roomId}` shows it; undefined while no fact is known.
 * @param uncertain what of it is not known: those fields are `null`
 */
export const presentRoom = (roomId: string, state: RoomState, uncertain: readonly Uncertain[] = []): PresentedRoom | undefined =>
  uncertain.length > 0 ? present(roomId, state, uncertain) : presentOnce(state, roomId)

/** The same as it is sent. */
export const textOf = memoize((room: PresentedRoom) => new JsonText(room))

const present = (roomId: string, state: RoomState, uncertain: readonly Uncertain[]) => {
  const room = viewOfRoom(roomId, state)
  if (!room) return undefined
  const { pendingOperations, ...view } = room
  return {
    ...view,
    ...unknownIn(room, uncertain),
    position: positionIn(roomId, room.revision),
    pendingOperations,
    ...(uncertain.length > 0 && { uncertain }),
  }
}
export interface PresentedRoom extends NonNullable<ReturnType<typeof present>> {}

/** null: not known at the time asked about. */
type KnownInfo = { readonly [Field in keyof RoomInfo]: RoomInfo[Field] | null }

const unknownIn = ({ status, owner, info }: RoomView, uncertain: readonly Uncertain[]) => {
  const fields = new Set(uncertain.map(({ field }) => field))
  return {
    status: fields.has('status') ? null : status,
    owner: fields.has('owner') ? null : owner,
    info: Object.fromEntries(Object.entries(info).map(([field, value]) => [field, fields.has(field) ? null : value])) as KnownInfo,
  }
}

export const presentOperation = (operation: Operation) => {
  const { operationId, roomId, kind, status, requestedBy, requestedAt, reason, parameters, vendor, confirmation, cause } = operation
  const position = positionIn(roomId, operation.revision)
  return { operationId, roomId, kind, status, requestedBy, requestedAt, reason, parameters, position, vendor, confirmation, cause }
}
export interface PresentedOperation extends ReturnType<typeof presentOperation> {}

/**
 * The `ETag` of a room: the revision of its newest fact, so that our own requests do not invalidate an `If-Match`. What of the
 * answer changes without a fact (open operations, totals out of a command's answer, accounts that were erased) is in a suffix, so that a 304 never hides it.
 */
export const etagOf = ({ revision, pendingOperations, statistics, statisticsSource, erasures }: PresentedRoom): string => {
  const ofCommand = statisticsSource === 'command' ? statistics : null
  if (pendingOperations.length === 0 && !ofCommand && erasures === undefined) return `"${revision}"`
  return `"${revision}.p${hash('sha256', JSON.stringify([pendingOperations, ofCommand, erasures])).slice(0, 8)}"`
}

/** The `ETag` of a list: a hash of its text, so that it stays while other rooms change. `If-Match` takes none of these for a room's. */
export const etagOfList = memoize((page: JsonText<unknown>) => `"list.${hash('sha256', page.text).slice(0, 24)}"`)

/** The revision in the value of an entity tag; undefined where it is no tag of a room. */
export const revisionIn = (value: string): number | undefined => {
  const digits = /^(\d{1,15})(\.p[\da-f]+)?$/.exec(value)?.[1]
  return digits === undefined ? undefined : Number(digits)
}
