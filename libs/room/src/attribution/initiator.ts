/** Says who changed a room's owner or ended its broadcast. Every view of either goes by this one rule. */
import { unknownActor, type RecordedFact, type RoomEventMetadata } from '../events/events.js'
import { getReportedOwners } from '../time/timeline.js'
import type { Operation } from './operation.js'

export const initiators = ['owner', 'command', 'other', 'system', 'unknown'] as const
export type Initiator = (typeof initiators)[number]

/** The `cause` that the vendor reports when it closes a room after an idle period. */
export const idleTimeoutCause = 'DestroyBySystem'

interface Action extends Pick<RoomEventMetadata, 'actor' | 'source' | 'operationId'> {
  readonly cause?: string | null | undefined
}

/**
 * @param owner The account that owned the room until the action, if it is known.
 * @param isCommandRejected A callback can be linked to a command before the vendor rejects that command. Someone else has then acted.
 */
export const getInitiator = (
  { actor = unknownActor, source, operationId, cause }: Action,
  owner: string | null | undefined,
  isCommandRejected = false,
): Initiator => {
  const isReported = source === 'callback'
  if (operationId !== undefined && !(isReported && isCommandRejected)) {
    return 'command'
  }
  if (!isReported) {
    return 'unknown'
  }
  if (cause === idleTimeoutCause || (actor.kind === 'system' && actor.id !== unknownActor.id)) {
    return 'system'
  }
  if (actor.kind === 'system' || (actor.kind === 'account' && !owner)) {
    return 'unknown'
  }
  return actor.id === owner ? 'owner' : 'other'
}

type StoredFact = Pick<RecordedFact, 'type' | 'data' | 'metadata'>

/**
 * Returns the initiator of an owner change or a destroy, and undefined for any other event.
 * @param lastOwner The owner before the fact. It counts only if the fact does not name that owner itself.
 */
export const getFactInitiator = (fact: StoredFact, lastOwner?: string | null, isCommandRejected?: boolean): Initiator | undefined => {
  if (fact.type !== 'OwnerChanged' && fact.type !== 'RoomDestroyed') {
    return undefined
  }
  const { actor, source, operationId } = fact.metadata
  const cause = 'cause' in fact.data ? fact.data.cause : undefined
  return getInitiator({ actor, source, operationId, cause }, getOwnerBefore(fact) ?? lastOwner, isCommandRejected)
}

/**
 * True if a destroy names an owner who may be the host under another ID. The vendor's sample of that callback has an internal number of 18
 * digits in place of the account. An account can have such an ID too.
 */
export const mayNameInternalId = (fact: StoredFact): boolean => {
  const { to = '' } = getReportedOwners(fact as RecordedFact)
  return fact.type === 'RoomDestroyed' && /^1441\d{14}$/.test(to) && to !== fact.metadata.actor?.id
}

/** Returns the owner that an owner change has replaced, or that a destroy names as the last one. */
export const getOwnerBefore = (fact: StoredFact): string | undefined =>
  mayNameInternalId(fact) ? undefined : getReportedOwners(fact as RecordedFact)[fact.type === 'OwnerChanged' ? 'from' : 'to']

export const getRejectedIds = (operations: readonly Operation[]): ReadonlySet<string | undefined> =>
  new Set(operations.filter(({ status }) => status === 'rejected').map(({ operationId }) => operationId))

/** True if the vendor has rejected an operation after a callback was linked to it, which changes that callback's initiator. */
export const hasDisownedCallback = (previous: readonly Operation[], operations: readonly Operation[]): boolean =>
  previous !== operations &&
  previous.some(
    ({ status, confirmation, hasCallback }, index) =>
      (confirmation?.source === 'callback' || hasCallback) && status !== 'rejected' && operations[index]?.status === 'rejected',
  )
