import { randomUUID } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { KeyedMutex } from '#async'
import { addMilliseconds, decideVendorEvents } from '#room'
import { reconcileInBackground } from '../../src/reconciliation/reconcile-room.js'
import { createRoomIds, ownedBy, rejectedWith, setUpDriftScan, unreachable } from './drift-fixture.js'

const graceMs = 10_000
const roundMs = 60_000
const roomId = 'room-000'
const notFound = rejectedWith(100004)
const found = ownedBy('anna')

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] }))
afterEach(() => void vi.useRealTimers())

/** The first room gets the responses in turn, and then the last one again. */
const setUp = async (responses, overrides = {}) => {
  // The scan rests only after a whole round, so it starts behind the last room.
  const schedule = { graceMs, minRoundMs: roundMs, pauses: {}, randomActiveRoom: () => 'room-019' }
  const setup = await setUpDriftScan(createRoomIds(20), { ...schedule, ...overrides })
  const readTimes: string[] = []
  setup.vendor.respond = (id) => (id === roomId ? (responses[readTimes.push(setup.now()) - 1] ?? responses.at(-1))(id) : found(id))
  const listEnds = async () =>
    (await setup.ledger.load(roomId)).facts.filter(({ type }) => type === 'RoomDestroyed').map(({ metadata }) => metadata.occurredAt)
  return { ...setup, readTimes, listEnds }
}

describe('a room that the scan finds missing', () => {
  const passGracePeriod = async (responses, overrides = {}) => {
    const setup = await setUp(responses, overrides)
    await vi.advanceTimersByTimeAsync(roundMs)
    setup.drift.start()
    await vi.advanceTimersByTimeAsync(graceMs + 2_000)
    return setup
  }
  const createdAgain = () => ({ ...found(roomId), room: { ...found(roomId).room, createdAt: new Date(Date.now() - 3_000).toISOString() } })

  it('stays open if the second read finds it', async () => {
    const { listEnds, readTimes } = await passGracePeriod([notFound, found])
    expect([await listEnds(), readTimes.length]).toEqual([[], 2])
  })

  it.each([
    ['is still missing', notFound],
    ['was created again', createdAgain],
  ])('ends at the first read if it %s after the grace period', async (_, secondResponse) => {
    const { listEnds, readTimes } = await passGracePeriod([notFound, secondResponse])
    expect([await listEnds(), readTimes.length]).toEqual([[readTimes[0]], 2])
    expect(Date.parse(readTimes[1]) - Date.parse(readTimes[0])).toBeGreaterThanOrEqual(graceMs)
  })

  it.each([
    ['times out', unreachable],
    ['is rejected', rejectedWith(100002)],
  ])('ends only in the next scan if the second read %s', async (_, failure) => {
    const { listEnds } = await passGracePeriod([notFound, failure, notFound])
    expect(await listEnds()).toEqual([])
    await vi.advanceTimersByTimeAsync(roundMs)
    expect(await listEnds()).toHaveLength(1)
  })

  it('keeps the first read while our own rate limit holds back the second', async () => {
    const { listEnds, readTimes } = await passGracePeriod([notFound, () => ({ outcome: 'held', cause: 'busy' }), notFound])
    expect(await listEnds()).toEqual([readTimes[0]])
  })

  it('waits for a backlog that begins during the second read', async () => {
    let hasBacklog = false
    const beginBacklog = () => {
      hasBacklog = true
      return notFound()
    }
    const { listEnds, readTimes } = await passGracePeriod([notFound, beginBacklog, notFound], { hasBacklog: () => hasBacklog })
    expect(await listEnds()).toEqual([])
    hasBacklog = false
    await vi.advanceTimersByTimeAsync(1_000)
    expect(await listEnds()).toEqual([readTimes[0]])
  })
})

it.each([
  [0, 'once', found],
  [1, 'twice', notFound],
])('records %i ends if the check after a contradicting callback gets "not found" %s', async (count, _, secondResponse) => {
  const { ledger, live, now, listEnds } = await setUp([notFound, secondResponse])
  const transfer = {
    id: randomUUID(),
    fact: { type: 'OwnerChanged', data: { roomId, from: 'anna', to: 'ben' } },
    occurredAt: addMilliseconds(now(), -500),
    timeSource: 'eventTime',
    source: 'callback',
    actor: { kind: 'account', id: 'anna' },
    ours: false,
  }
  await ledger.record(roomId, (state) => decideVendorEvents(state, [transfer]).flat())

  const deps = {
    ledger,
    live,
    now,
    graceMs,
    roomMutex: new KeyedMutex(),
    isImporting: async () => false,
    mayRecordAsGone: async () => true,
  }
  await reconcileInBackground(deps, roomId)

  expect(await listEnds()).toHaveLength(count)
})
