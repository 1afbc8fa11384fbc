import { expect, onTestFinished } from 'vitest'
import { chunkForAppend, type EventStore, type JsonObject } from '#store'
import { erasureRequester, now, type ErasureFixture } from './erasure-fixture.js'
import { createApiClientEventMetadata, deriveId } from '../../libs/ledger/src/common/envelope.js'
import { AccountErasureService, createRetentionService, LegalHoldService, RewriteRunner, type SettledCheck } from '#ledger'
import { createTestLogger } from './test-logger.js'

export const request = { reason: 'Request 17', by: erasureRequester }

type RetentionOverrides = Partial<Parameters<typeof createRetentionService>[0]>

type RunnerDeps = ConstructorParameters<typeof RewriteRunner>[0]

/** Creates an erasure service with a runner of its own. */
export const createErasuresAlone = (deps: RunnerDeps & ConstructorParameters<typeof AccountErasureService>[0]) =>
  new AccountErasureService(deps, new RewriteRunner(deps))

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
  const runner = new RewriteRunner({ ...deps, ...overrides })
  const retention = createRetentionService({ ...deps, roomIndex, days: 30, scope: 'all', ...overrides }, runner)
  const erasures = new AccountErasureService({ ...deps, loadCursorEncoder: async () => () => '' }, runner)
  onTestFinished(retention.stop)
  return { runner, erasures, retention, holds: new LegalHoldService({ ...deps, erasures, retention }) }
}

/** Runs retention until it logs its result or a pause. Returns the number of rooms that it emptied. */
export const runRetention = async (
  fixture: ErasureFixture,
  destroyedRoomIds: string[],
  { check, ...overrides }: RetentionOverrides & { check?: SettledCheck } = {},
): Promise<number> => {
  const logged = Promise.withResolvers<unknown>()
  const { retention } = createInstance(fixture, fixture.store, destroyedRoomIds, { ...overrides, logger: createTestLogger(logged.resolve) })
  retention.start(check)
  expect(await logged.promise).not.toHaveProperty('err')
  await retention.stop()
  return retention.status()!.rooms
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
