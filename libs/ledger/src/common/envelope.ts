import { randomBytes } from 'node:crypto'
import { v5 as uuidV5 } from 'uuid'
import { decryptCursor, encryptCursor, type EventToAppend, type JsonObject, type RecordedEvent } from '#store'
import { addMilliseconds, currentSchemaVersion, toRoomStreamName, type UncommittedRoomEvent } from '#room'
import { getClockOffsetMs, type VendorTimeDeps } from './vendor-time.js'

/** The UUID namespace of derived event IDs. Never change it: every release must derive the same IDs. */
const eventIdNamespace = '0f2c6f0e-6a51-5c0b-9a44-3f0a7f1d5b7e'

/** Derives a deterministic ID. The same parts always give the same ID, so a retry is recognized as a duplicate. */
export const deriveId = (...parts: readonly (string | number)[]): string => uuidV5(JSON.stringify(parts), eventIdNamespace)

export interface EnvelopeContext extends VendorTimeDeps {
  readonly sdkAppId: number
}

/**
 * Adds the standard metadata to a new domain event.
 * @param life The number of the room's life (creation to destruction) that the event belongs to, based on the events known so far.
 */
export const addEventMetadata = ({ id, event, metadata }: UncommittedRoomEvent, context: EnvelopeContext, life?: number): EventToAppend => {
  const { sdkAppId, now } = context
  const recordedAt = now()
  const envelope = {
    id,
    type: event.type,
    data: event.data as unknown as JsonObject,
    metadata: {
      schema: currentSchemaVersion,
      ...metadata,
      occurredAt: metadata.occurredAt ?? addMilliseconds(recordedAt, getClockOffsetMs(context)),
      recordedAt,
      salt: createSalt(),
      sdkAppId,
      ...(life !== undefined && { life }),
    } as unknown as JsonObject,
  }
  // Callback metadata is already plain JSON. Other metadata may contain `undefined` values, so serialize and parse it to remove them.
  return metadata.callback ? envelope : (JSON.parse(JSON.stringify(envelope)) as EventToAppend)
}

/**
 * Builds the metadata of an event that records an API client's action at the current time.
 * @param by the ID of the client's credential
 */
export const createApiClientEventMetadata = (by: string, now: () => string) => {
  const recordedAt = now()
  return {
    schema: 1,
    occurredAt: recordedAt,
    recordedAt,
    source: 'command',
    timeSource: 'received',
    salt: createSalt(),
    actor: { kind: 'apiClient', id: by },
  }
}

const saltBytes = 32
let randomPool = Buffer.alloc(0)

/**
 * Returns 32 random bytes in base64. Salting an event's hash allows its content and salt to be erased later without invalidating Merkle
 * proofs.
 */
export const createSalt = (): string => {
  // Generate random bytes in bulk. Generating them for each event would cost more than any other step except serialization.
  if (randomPool.length === 0) {
    randomPool = randomBytes(saltBytes * 256)
  }
  const salt = randomPool.toString('base64', 0, saltBytes)
  randomPool = randomPool.subarray(saltBytes)
  return salt
}

/** Encodes an event's position for clients. The position is opaque and does not depend on which store holds the ledger. */
export const encodePosition = ({ stream, revision }: Pick<RecordedEvent, 'stream' | 'revision'>): string =>
  encryptCursor(`${revision}@${stream}`)

/** Encodes the position of an event in a room's stream. */
export const encodeRoomPosition = (roomId: string, revision: number): string =>
  encodePosition({ stream: toRoomStreamName(roomId), revision })

/** Returns undefined if the string did not come from `encodePosition`. */
export const decodePosition = (position: string): { readonly stream: string; readonly revision: number } | undefined => {
  const match = /^(\d{1,15})@(.+)$/s.exec(decryptCursor(position) ?? '')
  return match ? { stream: match[2]!, revision: Number(match[1]) } : undefined
}
