import { hash } from 'node:crypto'
import { createNonRoomEvent, type EventStore } from '#store'
import type { OperationCommand, Operation, Requester } from '#room'
import { deriveId } from '../envelope.js'

/** Derives the operation ID for an `Idempotency-Key`. Keys are scoped to the credential. */
export const deriveOperationId = (requestedBy: Requester, key: string): string =>
  deriveId('operation', requestedBy.kind, requestedBy.id, key)

/** Replaces the request hash after an erasure. A request with that key then returns the redacted operation. */
export const erasedClaimHash = 'erased'

/** Returns the stream that stores the claim of an operation's key. */
export const claimStreamOf = (operationId: string): string => `idempotency-${operationId}`

/** Finds an existing claim of the operation's key. `roomId` is set only after an erasure, which may have changed the room's ID. */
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
 * Claims a key for one command, permanently and across all instances. The operation ID is derived from the credential and the key, and
 * the stream with that ID accepts only one claim.
 * @param recorded is the existing operation with that ID, if there is one
 * @returns false if the key was already used for a different command or on behalf of a different person
 */
export const claimIdempotencyKey = async (
  store: EventStore,
  now: () => string,
  command: OperationCommand,
  recorded?: Operation,
): Promise<boolean> => {
  const { operationId, requestedBy } = command
  const sha256 = hashOf(command, requestedBy.onBehalfOf)
  // The event ID includes the request hash, so an identical claim is a retry, and a different body or person is a conflict.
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
