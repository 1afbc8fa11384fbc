/** Decides which operation a new fact is stored with, and how certain that link is. */
import { getCheckAttribution } from './certainty.js'
import { hasChangedNothing } from './confirm-operation.js'
import { isOperationContradicted } from './evidence.js'
import type { FactToMatch, KnownRoom } from './match-candidates.js'
import { findMatchingOperation } from './match-operations.js'
import type { Confirmation, Operation } from './operation.js'
import type { RoomEventMetadata } from '../events/events.js'

/** `operationId` is set on a finding that a check stores for that operation. */
type FactToLink = FactToMatch & Pick<RoomEventMetadata, 'operationId' | 'occurredAfter'>

export interface FactLink extends Pick<Confirmation, 'attribution'> {
  readonly operation: Operation
}

export const linkFact = (room: KnownRoom, incoming: FactToLink): FactLink | undefined => {
  const { operations } = room
  const match = incoming.operationId === undefined ? findMatchingOperation(room, incoming) : undefined
  const operation =
    match?.operation ?? (incoming.operationId && operations.findLast(({ operationId }) => operationId === incoming.operationId))
  if (!operation) {
    return undefined
  }
  return { operation, attribution: match?.isAmbiguous ? 'ambiguous' : getLinkAttribution(operation, incoming, operations) }
}

const getLinkAttribution = (operation: Operation, incoming: FactToLink, operations: readonly Operation[]): Confirmation['attribution'] => {
  const { fact, source, timeSource, occurredAfter } = incoming
  if (source === 'callback') {
    return 'unique'
  }
  if (fact.type !== 'RoomObserved' || timeSource !== 'observed') {
    return getCheckAttribution(operation)
  }
  // The read does not show the operation's effect, but a later change may hide it.
  if (isOperationContradicted(operation, fact.data, operations)) {
    return 'ambiguous'
  }
  return getCheckAttribution(
    hasChangedNothing(operation, { ...fact, metadata: { occurredAfter } }) ? { ...operation, changedNothing: true } : operation,
  )
}
