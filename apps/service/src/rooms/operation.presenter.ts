import { encodeRoomPosition, wasThrottled, type RoomBeforeOperation } from '#ledger'
import { Problem, type ProblemOptions } from '#platform'
import { getConfirmation, isDoubtfulOperation, notAppliedRejectionCause, type Operation } from '#room'
import { describeVendorError } from '../common/errors/vendor-problem.js'

export interface PresentedOperation extends ReturnType<typeof presentOperation>, Partial<RoomBeforeOperation> {}

interface DoubtMark {
  /**
   * Present if the status may be wrong. A confirmed operation may have had no effect: the room is as requested, but the vendor did not respond
   * with OK, and no callback is certainly the operation's own. A destroy without an OK is always doubtful. An operation that only a check has
   * rejected was probably not applied, but may have been done and undone unseen.
   */
  readonly doubtful?: true
}

export const presentOperation = (operation: Operation) => {
  const { operationId, roomId, kind, status, requestedBy, requestedAt, reason, parameters, vendor, cause } = operation
  const position = encodeRoomPosition(roomId, operation.revision)
  const erasureMark: Pick<Operation, 'reasonErased'> = operation.reasonErased ? { reasonErased: true } : {}
  const doubtMark: DoubtMark = isDoubtfulOperation(operation) ? { doubtful: true } : {}
  return {
    ...erasureMark,
    operationId,
    roomId,
    kind,
    status,
    requestedBy,
    requestedAt,
    reason,
    parameters,
    position,
    vendor,
    confirmation: getConfirmation(operation),
    cause,
    ...doubtMark,
  }
}

/**
 * Converts a rejected operation to the error response for the client that sent the command.
 * @param hasIdempotencyKey If true, the problem says whether the same key sends the command again.
 */
export const rejectedOperationProblem = (operation: Operation, hasIdempotencyKey: boolean): Problem => {
  const { operationId } = operation
  const { detail, retryAfter, ...problem } = describeRejection(operation)
  const isThrottled = wasThrottled(operation)
  const advice = isThrottled
    ? 'Nothing was changed. Retry with the same Idempotency-Key.'
    : 'The same key would repeat this rejection. To send the command again, use a new Idempotency-Key.'
  return new Problem({
    ...problem,
    detail: hasIdempotencyKey ? `${detail.replace(/[.。]?\s*$/, '.')} ${advice}` : detail,
    retryAfter: isThrottled ? retryAfter : undefined,
    operationId,
    headers: { Location: `/v1/operations/${operationId}` },
  })
}

const describeRejection = ({ vendor, cause }: Operation): ProblemOptions => {
  if (cause === notAppliedRejectionCause) {
    const { statistics: _, ...vendorResponse } = vendor ?? {}
    return {
      type: 'accepted-but-not-done',
      detail:
        'The vendor accepted the command, but the room does not show the change. It was probably not applied. Check the room before you retry.',
      vendor: vendorResponse,
    }
  }
  // `cause` is set only if this service rejected the operation. If it is null, use the vendor's error code to explain the rejection.
  if (cause === null && vendor?.errorCode !== undefined) {
    return describeVendorError(vendor)
  }
  return {
    type: 'not-as-requested',
    detail:
      "The vendor's response was inconclusive, and the room does not show the change. It was probably not applied. A new request may succeed.",
    ...(vendor?.errorCode !== undefined && { vendor }),
  }
}
