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
  const erasures = createAccountErasureService({ ...deps, loadCursorEncoder: async () => () => '' })
  const retention = createRetentionService({ ...deps, roomIndex, days: 30, scope: 'all', ...overrides })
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
