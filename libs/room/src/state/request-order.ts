import type { RecordedFact } from '../events/events.js'
import type { Operation } from './operations.js'
import { addMilliseconds } from '../time/timeline.js'
import { clockToleranceMs, getVendorRequestTime } from '../time/vendor-time.js'

/**
 * True if a fact certainly happened before an operation was requested. The offset of the clocks is only an estimate, so a fact from the last few
 * seconds counts only if it was already recorded, or if one of our earlier operations caused it.
 * @param operations All operations of the room, in request order.
 */
export const precedesRequest = ({ metadata, revision }: RecordedFact, operation: Operation, operations: readonly Operation[]): boolean => {
  const { requestedAt } = operation
  if (metadata.recordedAt <= requestedAt && revision < operation.revision) {
    return true
  }
  if (metadata.occurredAt <= addMilliseconds(getVendorRequestTime(operation), -clockToleranceMs)) {
    return true
  }
  const causeIndex =
    metadata.operationId === undefined ? -1 : operations.findIndex(({ operationId }) => operationId === metadata.operationId)
  return causeIndex >= 0 && causeIndex < operations.indexOf(operation)
}
