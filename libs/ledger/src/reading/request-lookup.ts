import type { Requester, RoomState } from '#room'

export interface RequestAttribution {
  readonly requestedBy?: Requester
  readonly reason?: string
}

/**
 * Creates a function that looks up an operation's requester and reason. It returns an empty object if the change was not requested through
 * this service.
 */
export const createRequestLookup = ({ operations }: RoomState): ((operationId: string | undefined) => RequestAttribution) => {
  const byId = new Map(operations.map((operation) => [operation.operationId, operation]))
  return (operationId) => {
    const operation = operationId === undefined ? undefined : byId.get(operationId)
    return operation ? { requestedBy: operation.requestedBy, ...(operation.reason !== null && { reason: operation.reason }) } : {}
  }
}
