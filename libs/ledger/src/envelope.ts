import { randomBytes } from 'node:crypto'
import { v5 as uuidV5 } from 'uuid'
import { decryptCursor, encryptCursor, type EventToAppend, type JsonObject, type RecordedEvent } from '#store'
import { currentSchemaVersion, toRoomStreamName, type DecidedEvent } from '#room'

/** Namespace of the event ids that this service derives. Fixed for good: ids must repeat across versions. */
const namespace = '0f2c6f0e-6a51-5c0b-9a44-3f0a7f1d5b7e'

/** The same parts always give the same id, so what is tried again is recognised. */
export const deriveId = (...parts: readonly (string | number)[]): string => uuidV5(JSON.stringify(parts), namespace)

export interface EnvelopeContext {
  readonly sdkAppId: number
  /** RFC 3339; never falls within one process. */
  readonly now: () => string
}

/**
 * Adds to a decided event what every event of ours carries from the first day on.
 * @param life the life that a fact belongs to as known now
 */
export const toEventToAppend = (
  { id, event, metadata }: DecidedEvent,
  { sdkAppId, now }: EnvelopeContext,
  life?: number,
): EventToAppend => {
  const recordedAt = now()
  const made = {
    id,
    type: event.type,
    data: event.data as unknown as JsonObject,
    metadata: {
      schema: currentSchemaVersion,
      ...metadata,
      occurredAt: metadata.occurredAt ?? recordedAt,
      recordedAt,
      salt: createSalt(),
      sdkAppId,
      ...(life !== undefined && { life }),
    } as unknown as JsonObject,
  }
  // Metadata of a callback is JSON already. That of code or a client may hold `undefined`, which is not stored.
  return metadata.callback ? made : (JSON.parse(JSON.stringify(made)) as EventToAppend)
}

/**
 * The metadata of an event that belongs to no room: something that a client of the API did just now.
 * @param by id of its credential
 */
export const createActionMetadata = (by: string, now: () => string) => {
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
let pool = Buffer.alloc(0)

/** 32 random bytes, base64: content can be erased later together with its salt, and every proof still holds. */
export const createSalt = (): string => {
  // A call for each would take longer than all else that an event needs beside its JSON.
  if (pool.length === 0) {
    pool = randomBytes(saltBytes * 256)
  }
  const salt = pool.toString('base64', 0, saltBytes)
  pool = pool.subarray(saltBytes)
  return salt
}

/** Where an event stands, as clients see it: opaque, and the same whichever store holds the ledger. */
export const encodePosition = ({ stream, revision }: Pick<RecordedEvent, 'stream' | 'revision'>): string =>
  encryptCursor(`${revision}@${stream}`)

/** The same of an event of a room. */
export const encodeRoomPosition = (roomId: string, revision: number): string =>
  encodePosition({ stream: toRoomStreamName(roomId), revision })

/** @returns undefined for anything that `positionOf` did not make */
export const decodePosition = (position: string): { readonly stream: string; readonly revision: number } | undefined => {
  const found = /^(\d{1,15})@(.+)$/s.exec(decryptCursor(position) ?? '')
  return found ? { stream: found[2]!, revision: Number(found[1]) } : undefined
}
