import { encodeRoomPosition } from '#ledger'
import { Problem } from '#platform'
import { acceptedButNotDone, type Operation } from '#room'
import { toVendorProblem } from '../common/errors/vendor-problem.js'

export interface PresentedOperation extends ReturnType<typeof presentOperation> {}

export const presentOperation = (operation: Operation) => {
  const { operationId, roomId, kind, status, requestedBy, requestedAt, reason, parameters, vendor, confirmation, cause } = operation
  const position = encodeRoomPosition(roomId, operation.revision)
  return { operationId, roomId, kind, status, requestedBy, requestedAt, reason, parameters, position, vendor, confirmation, cause }
}

/** Returns the problem that reports a rejected operation to the client that sent the command. */
export const rejectedOperationProblem = ({ operationId, vendor, cause }: Operation): Problem => {
  const headers = { Location: `/v1/operations/${operationId}` }
  if (cause === acceptedButNotDone) {
    const { statistics: _, ...vendorResponse } = vendor ?? {}
    return new Problem({
      type: 'accepted-but-not-done',
      detail: 'The vendor said OK, but its room is not as requested. Look at the room before you ask again.',
      vendor: vendorResponse,
      operationId,
      headers,
    })
  }
  // An operation has a cause only if the ledger rejected it. The vendor's error code, if any, was then not a rejection.
  if (cause === null && vendor?.errorCode !== undefined) {
    return toVendorProblem(vendor, { operationId, headers })
  }
  return new Problem({
    type: 'not-as-requested',
    detail: 'The vendor gave no clear answer, and its room is not as requested. Nothing was done; ask again if it is still wanted.',
    operationId,
    ...(vendor?.errorCode !== undefined && { vendor }),
    headers,
  })
}
