/** Decides whether a read confirms or rejects an operation that no callback has confirmed. */
import { matchesRequestedState } from '../attribution/evidence.js'
import { notAppliedRejectionCause, notAsRequestedRejectionCause, setsValues, type Operation } from '../attribution/operation.js'
import { decideOkFindings, isIgnoredByVendor } from './decide-ok-findings.js'
import { decideOutcome, type UncommittedRoomEvent } from './decide-vendor-event.js'
import { decideObservation, isDestroyProvenBy } from './observation.js'
import { decideEarlierLifeStart } from './reopened-room.js'
import { getEarliestReadTime, isReadOvertaken, type Observation } from './room-read.js'
import type { VendorAnswer } from '../events/events.js'
import { FullHistoryRequiredError, type RoomState } from '../state/room-state.js'
import { addMilliseconds } from '../time/timeline.js'
import { toVendorTime } from '../time/vendor-time.js'

export interface ResolutionOptions {
  /** How long the vendor might still execute a call after the call ended without a clear outcome, in milliseconds. */
  readonly lateExecutionMs: number
  /** True if an earlier read, at least 5 s ago, has already contradicted the operation. */
  readonly wasContradictedBefore: boolean
  readonly rejectionEventId: string
}

/**
 * The operation is confirmed if the room matches the request, or if the vendor accepted the request and does not seem to have ignored it.
 * Otherwise, it is rejected.
 * @returns no events if the room must be read again, and `contradicted` if rejecting an accepted operation needs a second read
 * @throws FullHistoryRequiredError if the state is compacted and the decision needs older events
 */
export const decideResolution = (
  state: RoomState,
  operation: Operation,
  observation: Observation,
  { lateExecutionMs, wasContradictedBefore, rejectionEventId }: ResolutionOptions,
): readonly UncommittedRoomEvent[] | 'contradicted' => {
  const { operationId, kind, status, answeredAt, requestedAt } = operation
  const { operationId: _, ...unattributed } = observation
  /** The read's other findings are not the operation's work. */
  const reject = (
    vendor: VendorAnswer,
    cause: string,
    okFindings: readonly UncommittedRoomEvent[] = [],
  ): readonly UncommittedRoomEvent[] => {
    const otherOperations = state.operations.filter((other) => other !== operation)
    const hasOk = okFindings.length > 0
    const findings = [
      ...okFindings,
      ...decideObservation({ ...state, operations: otherOperations }, { ...unattributed, isRequired: hasOk }),
    ]
    return [
      ...decideOutcome(state, rejectionEventId, { type: 'RequestRejected', data: { operationId, vendor, cause } }),
      // The read may show that the room was opened again before the vendor accepted the command. The new life must then begin before that OK.
      ...(hasOk ? decideEarlierLifeStart(state, findings, () => observation.eventId('life start before OK')) : []),
      ...findings,
    ]
  }
  if (status !== 'accepted') {
    // A missing room shows that a destroy took effect only if the room is known to have existed.
    const wasAbsent = !state.life || (state.life.status === 'destroyed' && state.heardAt <= requestedAt)
    if (matchesRequestedState(operation, observation) && !(kind === 'destroy-room' && wasAbsent)) {
      return decideObservation(state, observation)
    }
    const executionDeadline = addMilliseconds(toVendorTime(operation, answeredAt ?? requestedAt), lateExecutionMs)
    return getEarliestReadTime(observation) < executionDeadline ? [] : reject({}, notAsRequestedRejectionCause)
  }
  if (isDestroyProvenBy(state, operation, observation)) {
    return decideObservation(state, unattributed)
  }
  if (state.snapshot) {
    throw new FullHistoryRequiredError()
  }
  if (!isIgnoredByVendor(state, operation, observation)) {
    return decideObservation(state, observation)
  }
  // Events that were recorded during the vendor call may be newer than its response.
  if (isReadOvertaken(observation, state)) {
    return []
  }
  if (!wasContradictedBefore) {
    return 'contradicted'
  }
  const { statistics: _statistics, ...vendor } = operation.vendor ?? {}
  const storesOk = setsValues(operation) && !operation.hasCallback && !operation.hasOkFinding
  return reject(vendor, notAppliedRejectionCause, storesOk ? decideOkFindings(state, operation, observation, true) : [])
}
