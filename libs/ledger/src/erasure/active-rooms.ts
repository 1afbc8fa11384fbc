// What an erasure must know about rooms that the vendor still has. Their next callback could name the account again.
import { isRoomNotFound } from '#live-engine'
import {
  buildBroadcasts,
  foldRoom,
  getOccupiedSeats,
  isOperationOpen,
  readRoomEvents,
  toOnAirStreamName,
  toRoomStreamName,
  selectFactTypes,
  type OnAirEvent,
} from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { isAccountOrItsBot } from '../stored-events/named-accounts.js'
import { readOptionalStream, toOutline, type EventPage } from '../stored-events/stream-pages.js'
import type { Eraser } from './eraser.js'
import { foldRoomWithoutBlocking } from './fold-without-blocking.js'

/** A reason why an erasure would be rejected with status 409. */
export interface ErasureBlocker {
  readonly cause:
    | 'owns-active-room'
    | 'admin-of-active-room'
    | 'seated-in-active-room'
    | 'renames-active-room'
    | 'text-of-active-room'
    | 'destroy-callback-missing'
    | 'open-operation'
    | 'mentions-undecided'
    | 'admin-account'
    | 'decisions-unconfirmed'
  /** The affected room. It is null for `admin-account` and `decisions-unconfirmed`. For `mentions-undecided`, it is the first mention's room, if any. */
  readonly roomId: string | null
}

const attributeFactTypes = selectFactTypes('info', 'metadata')

/** Drops the facts that affect neither the room's status, its owner and admins, nor an operation. The first one stays, because it can open the room. */
export const withoutAttributeChanges = (events: EventPage): EventPage => {
  const isAttributeChange = ({ type, metadata, foreign }: RecordedEvent): boolean =>
    foreign === undefined && attributeFactTypes.has(type) && metadata['operationId'] === undefined
  // Whether an update was confirmed can depend on the updates around it.
  if (events.some(({ type }) => type === 'RoomUpdateRequested')) {
    return events
  }
  const first = events.find(isAttributeChange)
  return events.filter((event) => event === first || !isAttributeChange(event))
}

export const findBlockers = async (
  roomId: string,
  events: EventPage,
  { account, renameRoom }: Eraser,
): Promise<readonly ErasureBlocker[]> => {
  const { life, operations } = await foldRoomWithoutBlocking(withoutAttributeChanges(events))
  const isAccount = (value: unknown): boolean => isAccountOrItsBot(value, account)
  const isActive = life?.status === 'active'
  const isRenamed = renameRoom(roomId) !== roomId
  const blockers: ErasureBlocker[] = []
  if (isActive && isAccount(life.owner)) {
    blockers.push({ cause: 'owns-active-room', roomId })
  } else if (isActive && life.admins.some(isAccount)) {
    blockers.push({ cause: 'admin-of-active-room', roomId })
  } else if (isActive && isRenamed) {
    blockers.push({ cause: 'renames-active-room', roomId })
  }
  // An open operation in a renamed room could never be resolved, because the vendor does not know the new ID.
  const hasAffectedOperation = operations
    .filter(isOperationOpen)
    .some(({ parameters, requestedBy }) => isRenamed || [parameters.owner, parameters.newOwner, requestedBy.onBehalfOf].some(isAccount))
  if (hasAffectedOperation) {
    blockers.push({ cause: 'open-operation', roomId })
  }
  return blockers
}

/** @throws StoreUnavailableError */
export const findSeatBlockers = async (log: EventLog, roomId: string, account: string): Promise<readonly ErasureBlocker[]> => {
  const readOutline = (stream: string): Promise<EventPage> => Array.fromAsync(readOptionalStream(log, stream), toOutline)
  const events = withoutAttributeChanges(await readOutline(toRoomStreamName(roomId)))
  if ((await foldRoomWithoutBlocking(events)).life?.status !== 'active') {
    return []
  }
  const [current, previous] = buildBroadcasts(roomId, foldRoom(readRoomEvents(events, isRoomNotFound))).toReversed()
  const seatEvents = (await readOutline(toOnAirStreamName(roomId))).filter(
    ({ type, foreign }) => type === 'SeatsChanged' && foreign === undefined,
  )
  const seats = getOccupiedSeats(
    { ...current!, previousEnd: previous?.endedAt ?? previous?.endedWithin?.by },
    seatEvents as unknown as OnAirEvent[],
  )
  return seats.some((seat) => isAccountOrItsBot(seat.account, account)) ? [{ cause: 'seated-in-active-room', roomId }] : []
}
