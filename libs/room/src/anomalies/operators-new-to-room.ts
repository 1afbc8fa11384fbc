import type { Actor, RoomEvent } from '../events/events.js'
import { listAccountsOfFact } from '../validation/event-rules.js'
import { isFact } from '../events/fact-types.js'
import { isRequest } from '../attribution/operation.js'
import { getAnomalyTimes, type AnomalySearchInput } from './search-input.js'

/** The accounts and credentials that have made changes to a room, and the accounts that the room's events mention. */
export interface RoomActors {
  /** When the first change by an account or credential was recorded. Omitted if there has been no such change. */
  readonly firstRecordedAt?: string
  /** The accounts and credentials that have made changes to the room, as keys from `getActorKey`. */
  readonly acted: readonly string[]
  /** The accounts that an event has listed as an owner or administrator. */
  readonly named: readonly string[]
}

/**
 * Finds the first action that each actor took in a room, in chronological order. An actor is an account or an API credential (for this
 * service or for the vendor's REST API). The room's very first actor is not reported. If an event confirms a request made through this
 * service, the action is attributed to the requester.
 *
 * Each result may include:
 * - `life`: the broadcast number. It is omitted for a request, because requests do not belong to a broadcast.
 * - `onBehalfOf`: the person that the credential claimed to act for.
 * - `namedBefore`: whether an earlier event listed the account as an owner or administrator of the room.
 * - `newOwner`: the account that received the room, if the action was an owner change.
 * - `routine`: set if the actor owned the room at that time, or sent a command through this service. Such actions rarely need a review.
 */
export const findFirstTimeOperators = (input: AnomalySearchInput) => scanActors(input).operatorsNewToRoom

export const getActorKey = ({ kind, id }: Actor): string => JSON.stringify([kind, id])

/**
 * Scans the events that occurred after `after`, and returns the operators that are new among them, and all actors so far.
 * @param known The actors up to that time.
 */
export const scanActors = ({ placed, calls, operations }: AnomalySearchInput, after = '', known: RoomActors = { acted: [], named: [] }) => {
  const isScanned = ({ metadata }: RoomEvent): boolean => metadata.occurredAt > after
  // The sort is stable, so vendor events keep their order and come before requests with the same timestamp.
  const events = [...placed.map(({ fact }) => fact), ...calls].filter(isScanned).toSorted(compareByEventTime)
  const lifeByFactId = new Map(placed.map(({ fact, life }) => [fact.id, life]))
  const ownerByFactId = findOwnersAtFacts(placed)
  const operationIds = new Set(operations.map(({ operationId }) => operationId))
  const actorKeys = new Set(known.acted)
  let { firstRecordedAt } = known
  const mentionedAccounts = new Set(known.named)
  const operatorsNewToRoom = events.flatMap((event) => {
    const { id, type, metadata } = event
    const { actor, operationId } = metadata
    const isAction = isFact(event) ? operationId === undefined || !operationIds.has(operationId) : isRequest(event)
    const actorKey = getActorKey(actor)
    const isNew = isAction && actor.kind !== 'system' && !actorKeys.has(actorKey)
    const namedBefore = actor.kind === 'account' && mentionedAccounts.has(actor.id)
    for (const account of listAccountsOfFact(event)) {
      mentionedAccounts.add(account)
    }
    if (!isNew) {
      return []
    }
    actorKeys.add(actorKey)
    if (firstRecordedAt === undefined) {
      firstRecordedAt = metadata.recordedAt
      return []
    }
    const life = lifeByFactId.get(id)
    const onBehalfOf = isRequest(event) ? event.data.requestedBy.onBehalfOf : undefined
    const details = { ...(life !== undefined && { life }), ...getAnomalyTimes(event, firstRecordedAt), type, actor }
    const isRoutine = isRequest(event) || ownerByFactId.get(id) === actor.id
    return [
      {
        ...details,
        ...(onBehalfOf !== undefined && { onBehalfOf }),
        ...(event.type === 'OwnerChanged' && { newOwner: event.data.to }),
        ...(isRoutine && { routine: true as const }),
        namedBefore,
        eventIds: [id],
      },
    ]
  })
  const actors: RoomActors = {
    ...(firstRecordedAt !== undefined && { firstRecordedAt }),
    acted: [...actorKeys],
    named: [...mentionedAccounts],
  }
  return { operatorsNewToRoom, actors }
}

/** Returns who owned the room when each fact occurred, by event ID. For an owner change, that is the previous owner. */
const findOwnersAtFacts = (placed: AnomalySearchInput['placed']): ReadonlyMap<string, string | undefined> => {
  const owners = new Map<string, string | undefined>()
  let lastOwner: string | undefined
  for (const { summary, beginsLife, afterDestroy } of placed) {
    const ownerBefore = beginsLife || afterDestroy ? undefined : lastOwner
    const reportedOwner = summary.type === 'OwnerChanged' ? summary.from : summary.to
    owners.set(summary.eventId, reportedOwner ?? ownerBefore)
    lastOwner = summary.to ?? ownerBefore
  }
  return owners
}

const compareByEventTime = ({ metadata: a }: RoomEvent, { metadata: b }: RoomEvent): number =>
  a.occurredAt < b.occurredAt ? -1 : a.occurredAt > b.occurredAt ? 1 : 0
