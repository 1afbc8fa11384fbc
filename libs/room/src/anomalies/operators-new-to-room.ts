import { isFact, type Actor, type RoomEvent } from '../events.js'
import { isRequest } from '../operations.js'
import { getAnomalyTimes, type AnomalySearchInput } from './search-input.js'
import type { RoomActors } from '../room-state.js'

/**
 * The first action of each actor in the room, in the order in which it happened: accounts, credentials of the vendor's REST
 * API, and those of this service. The very first is none. A fact that answers a request of ours is the action of the credential that asked.
 *
 * `life`: of a fact; a request belongs to none. `onBehalfOf`: whom the credential said it acts for. `namedBefore`: an earlier fact had
 * named this account as an owner or administrator of the room.
 */
export const findOperatorsNewToRoom = (record: AnomalySearchInput) => findActors(record).operatorsNewToRoom

/** Accounts and credentials that have acted in a room, and accounts that were named in it. */
export const collectRoomActors = (record: AnomalySearchInput): RoomActors => findActors(record).actors

export const getActorKey = ({ kind, id }: Actor): string => JSON.stringify([kind, id])

const findActors = ({ placed, calls, operations, snapshot: past }: AnomalySearchInput) => {
  const isHeld = ({ metadata }: RoomEvent): boolean => !past || metadata.occurredAt > past.until
  // Facts keep the order in which they count; a request of the same moment stands behind them.
  const happened = [...placed.map(({ fact }) => fact), ...calls].filter(isHeld).toSorted(byTime)
  const lives = new Map(placed.map(({ fact, life }) => [fact.id, life]))
  const asked = new Set(operations.map(({ operationId }) => operationId))
  const acted = new Set(past?.actors.acted)
  let firstRecordedAt = past?.actors.firstRecordedAt
  const named = new Set(past?.actors.named)
  const operatorsNewToRoom = happened.flatMap((event) => {
    const { id, type, metadata } = event
    const { actor, operationId } = metadata
    const acts = isFact(event) ? operationId === undefined || !asked.has(operationId) : isRequest(event)
    const who = getActorKey(actor)
    const isNew = acts && actor.kind !== 'system' && !acted.has(who)
    const namedBefore = actor.kind === 'account' && named.has(actor.id)
    for (const account of namedIn(event)) {
      named.add(account)
    }
    if (!isNew) {
      return []
    }
    acted.add(who)
    if (firstRecordedAt === undefined) {
      firstRecordedAt = metadata.recordedAt
      return []
    }
    const life = lives.get(id)
    const onBehalfOf = isRequest(event) ? event.data.requestedBy.onBehalfOf : undefined
    const shown = { ...(life !== undefined && { life }), ...getAnomalyTimes(event, firstRecordedAt), type, actor }
    return [{ ...shown, ...(onBehalfOf !== undefined && { onBehalfOf }), namedBefore, eventIds: [id] }]
  })
  const actors: RoomActors = { ...(firstRecordedAt !== undefined && { firstRecordedAt }), acted: [...acted], named: [...named] }
  return { operatorsNewToRoom, actors }
}

const byTime = ({ metadata: a }: RoomEvent, { metadata: b }: RoomEvent): number =>
  a.occurredAt < b.occurredAt ? -1 : a.occurredAt > b.occurredAt ? 1 : 0

const namedIn = (event: RoomEvent): readonly string[] => {
  switch (event.type) {
    case 'RoomCreated':
    case 'RoomObserved':
      return event.data.owner === undefined ? [] : [event.data.owner]
    case 'OwnerChanged':
      return event.data.from === undefined ? [event.data.to] : [event.data.from, event.data.to]
    case 'RoomAdminsChanged':
      return event.data.admins
    default:
      return []
  }
}
