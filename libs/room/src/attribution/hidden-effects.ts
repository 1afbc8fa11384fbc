/** Tells a command that the vendor accepted and ignored from one whose effect a later change hides. */
import { precedesRequest } from './call-times.js'
import { getLaterCommands, getUnexplainedFields, hasUnexplainedPreviousValue } from './evidence.js'
import type { KnownRoom } from './match-candidates.js'
import { setsValues, type Operation } from './operation.js'
import type { ObservedRoom } from '../events/compare-values.js'
import type { RecordedFact } from '../events/events.js'
import { getReportedInfo } from '../time/timeline.js'
import { addMilliseconds } from '../time/timestamps.js'
import { estimateErrorMs, getVendorRequestTime } from '../time/vendor-time.js'

/** A read of the room, and what the ledger knows beside it. */
interface Situation extends Pick<KnownRoom, 'facts' | 'operations'> {
  readonly observed: ObservedRoom
  /** True if the read shows that the room which the request went to is gone. */
  readonly hasEnded: boolean
}

/**
 * True if the room is not as an accepted operation requested, and nothing hides its effect. An update callback hides it, because it has no
 * previous values. So does an end of the room that shows no other value, and a callback that shows the value of a later command.
 */
export const seemsIgnored = (operation: Operation, { facts, operations, observed, hasEnded }: Situation): boolean => {
  const fields = getUnexplainedFields(operation, observed, operations)
  if (!setsValues(operation)) {
    return fields.length > 0 && !(operation.kind === 'destroy-room' && hasEnded)
  }
  const laterFacts = facts.filter((fact) => !precedesRequest(fact, operation, operations) && mayFollowRequest(fact, operation))
  const end = laterFacts.findIndex(({ type }) => type === 'RoomDestroyed' || type === 'RoomCreated')
  const isSetSince = (field: string): boolean =>
    laterFacts.slice(0, end < 0 ? undefined : end).some((fact) => isUpdateByOthers(fact, operation) && field in getReportedInfo(fact))
  const hasPreviousValue = (field: string): boolean =>
    operation.evidence?.some((clue) => clue.kind === 'former-value' && clue.field === field) === true
  const isExplained = (field: string): boolean =>
    (hasEnded || end >= 0 || hasPreviousValue(field)) &&
    !hasUnexplainedPreviousValue(operation, field, getLaterCommands(operation, operations))
  // The vendor's clock can date the next transfer just before the request.
  const isPreviousOwner = (field: string): boolean =>
    field === 'newOwner' && laterFacts.some((fact) => isTransferFrom(fact, operation.parameters.newOwner))
  return fields.some((field) => !isSetSince(field) && !isPreviousOwner(field) && !isExplained(field))
}

const mayFollowRequest = ({ metadata }: RecordedFact, operation: Operation): boolean =>
  metadata.occurredAt >= addMilliseconds(getVendorRequestTime(operation), -estimateErrorMs)

const isTransferFrom = (fact: RecordedFact, owner: string | undefined): boolean =>
  fact.type === 'OwnerChanged' && fact.metadata.source === 'callback' && fact.data.from === owner

const isUpdateByOthers = ({ type, metadata }: RecordedFact, { operationId }: Operation): boolean =>
  type === 'RoomUpdated' && metadata.source === 'callback' && metadata.operationId !== operationId
