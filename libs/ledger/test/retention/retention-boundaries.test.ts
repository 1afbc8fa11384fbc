import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createRoomLedger } from '#ledger'
import { erasureRequester, now, openErasureFixture } from '../../../../test/support/fixtures/erasure-fixture.js'
import { appendDrafts, createInstance, runRetention } from '../../../../test/support/fixtures/rewrite-fixture.js'
import { createTestLogger } from '../../../../test/support/service/test-logger.js'
import { ExpiryCheck } from '../../src/admission/expiry-check.js'

const dayMs = 86_400_000
/** `runRetention` keeps 30 days. The other events of these tests are from the first minute of 2020. */
const cutoff = Date.UTC(2026, 1, 1)
const toTimestamp = (time: number): string => new Date(time).toISOString()
const roomId = 'hall'
const life = [
  ['RoomCreated', { roomId, owner: 'ann', info: {} }, 0],
  ['RoomDestroyed', { roomId, cause: 'DestroyByUser' }, 1],
]

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: cutoff + 30 * dayMs }))
afterEach(() => void vi.useRealTimers())

describe.each([
  [-1, 'expired'],
  [0, 'kept'],
  [1, 'kept'],
])('%i ms after the retention cutoff', (offset, outcome) => {
  const occurredAt = toTimestamp(cutoff + offset)
  const destroy = ['RoomDestroyed', { roomId, cause: 'DestroyByUser' }, 0, { occurredAt }]
  const missingRoom = ['RoomDestroyed', { roomId, cause: null }, 0, { occurredAt, source: 'reconciliation', timeSource: 'observed' }]
  const nextCreate = ['RoomCreated', { roomId, owner: 'ben', info: {} }, 0, { occurredAt: toTimestamp(cutoff + dayMs) }]
  const operation = { roomId, operationId: '00000000-0000-4000-8000-000000000001' }
  const rejectedRequest = [
    ['RoomUpdateRequested', { ...operation, parameters: {}, requestedBy: erasureRequester }, 0, { occurredAt, recordedAt: occurredAt }],
    ['RequestRejected', { ...operation, vendor: { errorCode: 100002 } }, 0, { occurredAt, recordedAt: occurredAt }],
  ]

  it.each([
    ['a room that ends', 'room-hall', [life[0], destroy], 'RoomDestroyed'],
    ['a room that a check finds missing', 'room-hall', [life[0], missingRoom], 'RoomDestroyed'],
    ['a broadcast that a check ends in a room that is still in use', 'room-hall', [life[0], missingRoom, nextCreate], 'RoomDestroyed'],
    ['a broadcast that ends in a room that is still in use', 'room-hall', [life[0], destroy, nextCreate], 'RoomDestroyed'],
    [
      'a room that changes after its destroy',
      'room-hall',
      [...life, ['RoomUpdated', { roomId, info: {} }, 0, { occurredAt }]],
      'RoomDestroyed',
    ],
    ['a request for an expired room', 'room-hall', [...life, ...rejectedRequest], 'RoomUpdateRequested'],
    ['a seat in an unknown room', 'onAir-hall', [['SeatsChanged', { roomId, seats: [] }, 0, { occurredAt }]], 'SeatsChanged'],
    ['a kept callback', 'callbackKept-Gift', [['CallbackKept', { command: 'Gift' }, 0, { occurredAt }]], 'CallbackKept'],
  ])(`%s is ${outcome}`, async (_, stream, drafts, type) => {
    const fixture = await openErasureFixture()
    await appendDrafts(fixture.store, stream, drafts)

    await runRetention(fixture, [roomId])

    expect((await fixture.events()).some((event) => event.type === type) ? 'kept' : 'expired').toBe(outcome)
  })

  it.each([
    ['the cutoff that emptied data', 30],
    ["today's cutoff, after the period was lengthened", 31],
  ])(`a late callback at %s is ${outcome}`, async (_, days) => {
    const fixture = await openErasureFixture()
    const { store, dependencies } = fixture
    await appendDrafts(store, 'room-hall', life)
    // Of the two cutoffs, the one that the row does not name is a day later.
    vi.setSystemTime(cutoff + days * dayMs)
    await runRetention(fixture, [roomId])
    vi.setSystemTime(cutoff + 31 * dayMs)
    const check = new ExpiryCheck({ store, ledger: createRoomLedger(store, dependencies.stamp), now }, { days, scope: 'all' })
    const callback = {
      id: 'late',
      stream: 'room-stage',
      type: 'RoomCreated',
      data: { roomId: 'stage', info: {} },
      metadata: { occurredAt },
    }

    expect((await check.findExpired([callback])).length > 0 ? 'expired' : 'kept').toBe(outcome)
  })
})

it.each([
  [[], 0],
  [life, 1],
])('compacts the files only after a run that emptied something (row %#)', async (drafts, compactions) => {
  const fixture = await openErasureFixture()
  await appendDrafts(fixture.store, 'room-hall', drafts)
  const logged = Promise.withResolvers()
  const { retention, runner } = createInstance(fixture, fixture.store, [roomId], { logger: createTestLogger(logged.resolve) })
  const compact = vi.spyOn(runner, 'compactInBackground').mockReturnValue()

  retention.start()
  await logged.promise
  await retention.stop()

  expect(compact).toHaveBeenCalledTimes(compactions)
})
