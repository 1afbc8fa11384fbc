import { hash } from 'node:crypto'
import { createNonRoomEvent, type EventStore } from '#store'
import type { OperationCommand, Operation, Requester } from '#room'
import { deriveId } from '../envelope.js'

/** The operation that an `Idempotency-Key` stands for: one for each credential and key. */
export const deriveOperationId = (requestedBy: Requester, key: string): string =>
  deriveId('operation', requestedBy.kind, requestedBy.id, key)

/** Stands in the place of the hash where the operation was erased: the key then answers with what is left of it. */
export const erasedClaimHash = 'erased'

/** The stream that holds the claim of an operation's key. */
export const claimStreamOf = (operationId: string): string => `idempotency-${operationId}`

/** Looks up an earlier claim of the operation's key. @returns `roomId`: of an erased operation, whose room may have another id since */
export const findClaim = async (
  store: EventStore,
  operationId: string,
): Promise<Partial<Record<'roomId' | 'sha256', string>> | undefined> => {
  for await (const { data } of store.readStream(claimStreamOf(operationId), { limit: 1 })) {
    return data
  }
  return undefined
}

/**
 * Claims a key for one command, for good and on every instance: the operation id follows from the credential and the key, and
 * a stream named after it takes a single claim.
 * @param recorded the operation of that id, if there is one
 * @returns false when the key was used for another command, or for another person
 */
export const claimIdempotencyKey = async (
  store: EventStore,
  now: () => string,
  command: OperationCommand,
  recorded?: Operation,
): Promise<boolean> => {
  const { operationId, requestedBy } = command
  const sha256 = hashOf(command, requestedBy.onBehalfOf)
  // The claim's id names the command too: the same claim again is a retry, another body or person is a conflict.
  const claim = createNonRoomEvent('IdempotencyKeyClaimed', { operationId, sha256 }, now(), deriveId('claim', operationId, sha256))
  if (recorded === undefined && (await store.append(claimStreamOf(operationId), [claim], 'noStream')).ok) {
    return true
  }
  const claimedHash = (await findClaim(store, operationId))?.sha256
  // Release 9db1f1e left the person out of the hash, so only the recorded operation identifies them.
  if (recorded !== undefined && claimedHash === hashOf(command)) {
    return isSamePerson(recorded.requestedBy.onBehalfOf, requestedBy.onBehalfOf)
  }
  return claimedHash === sha256 || claimedHash === erasedClaimHash
}

/** Release 9db1f1e recorded `On-Behalf-Of` without percent-decoding it, whereas the name in a new request is decoded. */
const isSamePerson = (recordedName: string | undefined, requestedName: string | undefined): boolean => {
  if (recordedName === undefined || recordedName === requestedName) {
    return recordedName === requestedName
  }
  try {
    return decodeURIComponent(recordedName).trim() === requestedName
  } catch {
    // The recorded name contains a literal percent sign.
    return false
  }
}

const hashOf = ({ kind, roomId, parameters, reason }: OperationCommand, person?: string): string => {
  const sorted = Object.entries(parameters).toSorted(([a], [b]) => (a < b ? -1 : 1))
  return hash('sha256', JSON.stringify([kind, roomId, sorted, reason ?? null, ...(person === undefined ? [] : [person])]))
}
