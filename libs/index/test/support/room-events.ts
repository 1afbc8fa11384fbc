import { createHash } from 'node:crypto'
import type { EventStore, EventToAppend, JsonObject } from '#store'
import type { Fact, Outcome, Request, RoomEventMetadata } from '#room'

/** Returns the timestamp that is `second` seconds after a fixed start time. */
export const at = (second: number): string => new Date(Date.UTC(2026, 2, 26, 17) + second * 1000).toISOString()

/** Derives a deterministic UUID from a name. */
export const createDeterministicId = (name: string): string =>
  createHash('sha256')
    .update(name)
    .digest('hex')
    .replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*$/, '$1-$2-5$3-8$4-$5')

/** Builds a stored room event. `second` is when it occurred and, unless overridden, when it was recorded. */
export const roomEvent = (
  event: Fact | Request | Outcome,
  second: number,
  overrides: Partial<RoomEventMetadata> & { readonly id?: string } = {},
): EventToAppend => {
  const { id = createDeterministicId(JSON.stringify([event, second, overrides])), ...metadata } = overrides
  const fullMetadata = {
    schema: 1,
    occurredAt: at(second),
    recordedAt: at(second),
    source: 'callback',
    timeSource: 'eventTime',
    salt: '',
    actor: { kind: 'account', id: 'anna' },
    sdkAppId: 1400000000,
    ...metadata,
  } satisfies RoomEventMetadata
  return { id, type: event.type, data: event.data as unknown as JsonObject, metadata: fullMetadata as unknown as JsonObject }
}

export const created = (roomId: string, owner: string | undefined, info: object = {}): Fact => ({
  type: 'RoomCreated',
  data: { roomId, ...(owner !== undefined && { owner }), info },
})
export const updated = (roomId: string, info: object): Fact => ({ type: 'RoomUpdated', data: { roomId, info } })
export const ownerChanged = (roomId: string, from: string | undefined, to: string): Fact => ({
  type: 'OwnerChanged',
  data: { roomId, ...(from !== undefined && { from }), to },
})
export const destroyed = (roomId: string, cause: string | null = 'Destroy'): Fact => ({ type: 'RoomDestroyed', data: { roomId, cause } })
export const observed = (roomId: string, owner: string): Fact => ({ type: 'RoomObserved', data: { roomId, exists: true, owner, info: {} } })

const createRequestBuilder =
  (type: Request['type']) =>
  (roomId: string, operationId: string, parameters: object = {}, apiKeyId = 'dashboard'): Request => ({
    type,
    data: { operationId, roomId, parameters, requestedBy: { kind: 'apiKey', id: apiKeyId } },
  })
export const updateRequested = createRequestBuilder('RoomUpdateRequested')
export const destructionRequested = createRequestBuilder('RoomDestructionRequested')
export const creationRequested = createRequestBuilder('RoomCreationRequested')
export const ownerChangeRequested = createRequestBuilder('OwnerChangeRequested')
export const accepted = (operationId: string): Outcome => ({
  type: 'RequestAccepted',
  data: { operationId, vendor: { errorCode: 0, requestId: 'r' }, statistics: { totalViewers: 3 } },
})
export const rejected = (operationId: string): Outcome => ({
  type: 'RequestRejected',
  data: { operationId, vendor: { errorCode: 100006 } },
})

/** Appends events to a room's stream. */
export const record = async (store: EventStore, roomId: string, ...events: EventToAppend[]): Promise<void> => {
  const result = await store.append(`room-${roomId}`, events, 'any')
  if (!result.ok) {
    throw new Error(`The append to room-${roomId} failed at revision ${result.actual}`)
  }
}
