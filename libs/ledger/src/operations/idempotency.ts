import { hash } from 'node:crypto'
import { createNonRoomEvent, appendPastForeignEvents, readFirstOwnEvent, type EventStore, type RecordedEvent } from '#store'
import type { OperationCommand, Operation, Requester } from '#room'
import { deriveId } from '../common/envelope.js'

/** Derives the operation ID for an `Idempotency-Key`. Keys are scoped to the credential. */
export const deriveOperationId = (requestedBy: Requester, key: string): string =>
  deriveId('operation', requestedBy.kind, requestedBy.id, key)

/**
 * The placeholder that replaces an idempotency key's request hash when an account is erased. A later request with the same key receives the
 * redacted operation.
 */
export const erasedRequestHash = 'erased'

/** Returns the name of the stream that records the use of an operation's idempotency key. */
export const getIdempotencyStreamName = (operationId: string): string => `idempotency-${operationId}`

/**
 * Finds the record of an operation's idempotency key, if there is one. `data.roomId` is set only after an account erasure, which may have
 * changed the room's ID.
 */
const findIdempotencyKeyClaim = (store: EventStore, operationId: string): Promise<RecordedEvent | undefined> =>
  readFirstOwnEvent(store, getIdempotencyStreamName(operationId))

/**
 * Reserves an idempotency key for one command, permanently and across all instances. The credential and the key determine the operation ID.
 * Each operation ID has its own stream, and only the first append to it succeeds.
 * @param recorded the existing operation with that ID, if there is one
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
  // The event ID includes the request hash. An identical request therefore counts as a retry, while a different body or `On-Behalf-Of`
  // value causes a conflict.
  const claim = createNonRoomEvent(
    'IdempotencyKeyClaimed',
    { operationId, sha256, version: 2 },
    now(),
    deriveId('claim', operationId, sha256),
  )
  if (recorded === undefined && (await appendPastForeignEvents(store, getIdempotencyStreamName(operationId), [claim], -1)).ok) {
    return true
  }
  const claimedHash = (await findIdempotencyKeyClaim(store, operationId))?.data['sha256']
  // An earlier release (9db1f1e) did not include `On-Behalf-Of` in the hash, so compare that header with the stored operation instead.
  if (recorded !== undefined && claimedHash === hashOf(command)) {
    return isSamePerson(recorded.requestedBy.onBehalfOf, requestedBy.onBehalfOf)
  }
  return claimedHash === sha256 || claimedHash === erasedRequestHash
}

/** One use of an idempotency key. The key is used again, with a new operation ID, each time the vendor has throttled its command. */
export interface KeyAttempt {
  readonly operationId: string
  readonly claim: RecordedEvent
}

/** Every instance derives the same ID, so concurrent retries record one request between them. */
export const deriveRetryOperationId = (throttledOperationId: string): string => deriveId('retry', throttledOperationId)

/** Lists the attempts that have been claimed for a key, oldest first. */
export const listKeyAttempts = async (store: EventStore, firstOperationId: string): Promise<readonly KeyAttempt[]> => {
  const attempts: KeyAttempt[] = []
  for (let operationId = firstOperationId; ; operationId = deriveRetryOperationId(operationId)) {
    const claim = await findIdempotencyKeyClaim(store, operationId)
    if (!claim) {
      return attempts
    }
    attempts.push({ operationId, claim })
  }
}

/** Claims the operation ID of a retry, unless it is claimed already. The hash of the request is only in the key's first claim. */
export const claimRetry = async (store: EventStore, now: () => string, operationId: string): Promise<void> => {
  const data = { operationId, sha256: 'retry', version: 2 }
  const claim = createNonRoomEvent('IdempotencyKeyClaimed', data, now(), deriveId('claim', operationId))
  await appendPastForeignEvents(store, getIdempotencyStreamName(operationId), [claim], -1)
}

/**
 * Compares a stored `On-Behalf-Of` name with the decoded name in a new request. Release 9db1f1e stored the name without percent-decoding
 * it, so a stored `ann%20lee` matches `ann lee`.
 */
const isSamePerson = (recordedName: string | undefined, requestedName: string | undefined): boolean => {
  if (recordedName === undefined || recordedName === requestedName) {
    return recordedName === requestedName
  }
  try {
    return decodeURIComponent(recordedName).trim() === requestedName
  } catch {
    // The recorded name is not valid percent-encoding, as in `100%`, so it could only have matched exactly.
    return false
  }
}

const hashOf = ({ kind, roomId, parameters, reason, life }: OperationCommand, person?: string): string => {
  const sorted = Object.entries(parameters).toSorted(([a], [b]) => (a < b ? -1 : 1))
  // Stored hashes must stay valid, so an absent value adds nothing.
  const optionalValues = [person, life].filter((value) => value !== undefined)
  return hash('sha256', JSON.stringify([kind, roomId, sorted, reason ?? null, ...optionalValues]))
}
