import { onTestFinished } from 'vitest'
import { chunkForAppend, type EventStore, type JsonObject } from '#store'
import { erasureRequester, now, type ErasureFixture } from './erasure-fixture.js'
import { createApiClientEventMetadata, deriveId } from '../../libs/ledger/src/envelope.js'
import { createAccountErasureService, createRetentionService, LegalHoldService } from '#ledger'

export const request = { reason: 'Request 17', by: erasureRequester }

type RetentionOverrides = Partial<Parameters<typeof createRetentionService>[0]>

/** Creates the services of one process. It does not retry, so a failure acts like a crash. */
export const createInstance = (
  fixture: ErasureFixture,
  store: EventStore,
  destroyedRoomIds: string[] = [],
  overrides: RetentionOverrides = {},
) => {
  const deps = { ...fixture.dependencies, store: { ...store, compact: undefined }, retryPolicy: { initialMs: 3_600_000 } }
  const items = destroyedRoomIds.map((roomId) => ({ roomId, updatedAt: '2020-01-01T00:00:00.000Z' }))
  const roomIndex = { waitFor: async () => true, listRooms: () => ({ items, nextCursor: null }) } as never
  const retention = createRetentionService({ ...deps, roomIndex, days: 30, scope: 'all', ...overrides })
  const erasures = createAccountErasureService({ ...deps, retention, loadCursorEncoder: async () => () => '' })
  onTestFinished(retention.stop)
  return { erasures, retention, holds: new LegalHoldService({ ...deps, erasures, retention }) }
}

export type EventDraft = readonly [type: string, data: JsonObject, second: number, metadata?: JsonObject]

/** Appends events that occurred in 2020, with IDs that are derived from their content. */
export const appendDrafts = async (store: EventStore, stream: string, drafts: readonly EventDraft[]): Promise<void> => {
  const events = drafts.map(([type, data, second, metadata], index) => {
    const occurredAt = new Date(Date.UTC(2020, 0, 1, 0, 0, second)).toISOString()
    const envelope = {
      ...createApiClientEventMetadata('vendor', now),
      source: 'callback',
      timeSource: 'eventTime',
      occurredAt,
      ...metadata,
    }
    return { id: deriveId(stream, type, second, index), type, data, metadata: envelope }
  })
  for (const chunk of chunkForAppend(events, () => 500)) {
    await store.append(stream, chunk, 'any')
  }
}

/** Records one broadcast with `length` events. Its updates share a few times, and its only handover is on the last page. */
export const recordLongLife = ({ store, account }: ErasureFixture, roomId: string, length: number): Promise<void> =>
  appendDrafts(store, `room-${roomId}`, [
    ['RoomCreated', { roomId, owner: account, info: {} }, 0],
    ...Array.from({ length: length - 3 }, (_, index): EventDraft => [
      'RoomUpdated',
      { roomId, info: { roomName: `Part ${index}` } },
      1 + (index % 97),
    ]),
    ['OwnerChanged', { roomId, from: account, to: 'ben' }, 100],
    ['RoomDestroyed', { roomId, cause: 'DestroyByUser' }, 101],
  ])

/** Wraps a store so that `interrupt` runs before the first append to a stream. */
export const beforeAppendTo = (store: EventStore, target: string, interrupt: () => Promise<unknown>): EventStore => {
  let interruption: Promise<unknown> | undefined
  const append: EventStore['append'] = async (stream, events, expected) => {
    if (stream === target) {
      await (interruption ??= interrupt())
    }
    return store.append(stream, events, expected)
  }
  return { ...store, append }
}
