import type { Requester, RoomState } from '#room'

export interface RequestAttribution {
  readonly requestedBy?: Requester
  readonly reason?: string
}

/** The requester and the reason of the request that a fact or an outcome answers; nothing if it was not ours. */
export const createRequestLookup = ({ operations }: RoomState): ((operationId: string | undefined) => RequestAttribution) => {
  const byId = new Map(operations.map((operation) => [operation.operationId, operation]))
  return (operationId) => {
    const operation = operationId === undefined ? undefined : byId.get(operationId)
    return operation ? { requestedBy: operation.requestedBy, ...(operation.reason !== null && { reason: operation.reason }) } : {}
  }
}
