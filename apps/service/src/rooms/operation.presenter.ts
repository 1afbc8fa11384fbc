import { encodeRoomPosition } from '#ledger'
import { Problem } from '#platform'
import { notAppliedRejectionCause, type Operation } from '#room'
import { toVendorProblem } from '../common/errors/vendor-problem.js'

export interface PresentedOperation extends ReturnType<typeof presentOperation> {}

export const presentOperation = (operation: Operation) => {
  const { operationId, roomId, kind, status, requestedBy, requestedAt, reason, parameters, vendor, confirmation, cause } = operation
  const position = encodeRoomPosition(roomId, operation.revision)
  const erasureMark: Pick<Operation, 'reasonErased'> = operation.reasonErased ? { reasonErased: true } : {}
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
    confirmation,
    cause,
  }
}

/** Converts a rejected operation to the error response for the client that sent the command. */
export const rejectedOperationProblem = ({ operationId, vendor, cause }: Operation): Problem => {
  const headers = { Location: `/v1/operations/${operationId}` }
  if (cause === notAppliedRejectionCause) {
    const { statistics: _, ...vendorResponse } = vendor ?? {}
    return new Problem({
      type: 'accepted-but-not-done',
      detail: 'The vendor accepted the command, but the room does not show the change. Check the room before you retry.',
      vendor: vendorResponse,
      operationId,
      headers,
    })
  }
  // `cause` is set only if this service rejected the operation. If it is null, use the vendor's error code to explain the rejection.
  if (cause === null && vendor?.errorCode !== undefined) {
    return toVendorProblem(vendor, { operationId, headers })
  }
  return new Problem({
    type: 'not-as-requested',
    detail:
      "The vendor's response was inconclusive, and the room does not show the change. Nothing was applied. A new request may succeed: send the command again, with a new Idempotency-Key if you use one.",
    operationId,
    ...(vendor?.errorCode !== undefined && { vendor }),
    headers,
  })
}
