import { randomUUID } from 'node:crypto'
import { expect, it } from 'vitest'
import { filterForeignEvents } from '#store'
import {
  accepted,
  at,
  created,
  destroyed,
  observed,
  ownerChanged,
  recorded,
  requested,
  roomId as fixtureRoomId,
} from '../../../room/test/support/fixtures.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createApiClientEventMetadata } from '../../src/common/envelope.js'
import { planRoomExpiry, readExpiredCallbacks } from '../../src/retention/expired-data.js'
import { findEventDefect } from '../../src/open/find-defect.js'

it("expires the seat events of a room whose stream contains only another program's events", async () => {
  const store = filterForeignEvents(createMemoryStore(), findEventDefect)
  const metadata = createApiClientEventMetadata('test', () => '2020-01-01T00:00:00.000Z')
  const createdByRoom = { known: { roomId: 'known', info: {} }, unknown: { hotel: 'x' } }
  for (const [roomId, data] of Object.entries(createdByRoom)) {
    await store.append(`room-${roomId}`, [{ id: randomUUID(), type: 'RoomCreated', data, metadata }], 'any')
    await store.append(`onAir-${roomId}`, [{ id: randomUUID(), type: 'SeatsChanged', data: { roomId, seats: [] }, metadata }], 'any')
  }

  const expired = await Array.fromAsync(readExpiredCallbacks(store, '2021-01-01T00:00:00.000Z'))

  expect(expired.map(({ stream }) => stream)).toEqual(['onAir-unknown'])
})

const createPlanner = async (events) => {
  const store = createMemoryStore()
  await store.append(
    `room-${fixtureRoomId}`,
    events.map(({ type, data, metadata }) => ({ id: randomUUID(), type, data, metadata })),
    'any',
  )
  return (cutoffMs: number) => planRoomExpiry(store, { roomId: fixtureRoomId, cutoff: at(cutoffMs) })
}

it('postpones the expiry of a broadcast while a request whose result depends on it is newer than the cutoff', async () => {
  const check = { source: 'reconciliation', timeSource: 'observed', occurredAt: at(26_000), operationId: 'op' } as const
  const events = [
    created('anna').at(0),
    destroyed().at(10_000),
    requested('OwnerChangeRequested', 'op', { newOwner: 'ben' }, 25_000),
    accepted('op', 25_100),
    recorded(observed(false), check),
    created('carla').at(30_000),
  ]
  const planAt = await createPlanner(events)

  expect(await planAt(20_000)).toBeUndefined()
  expect(await planAt(28_000)).toMatchObject({ lives: 1 })
})

it.each([
  ['a room', [], { isWholeRoom: true }],
  ['a broadcast', [created('dora').at(30_000)], { lives: 1 }],
])('postpones the expiry of %s while a change after its destroy is newer than the cutoff', async (_, laterEvents, plan) => {
  const check = observed(false).at(29_000, { source: 'reconciliation', timeSource: 'observed' })
  const planAt = await createPlanner([
    created('anna').at(0),
    destroyed().at(10_000),
    ownerChanged('ben', 'cy').at(25_000),
    check,
    ...laterEvents,
  ])

  expect(await planAt(20_000)).toBeUndefined()
  expect(await planAt(28_000)).toMatchObject(plan)
})

it('postpones the expiry of a room for a recent callback that has no time of its own', async () => {
  const change = ownerChanged('ben', 'cy').at(25_000, { timeSource: 'received' })
  const planAt = await createPlanner([created('anna').at(0), destroyed().at(10_000), change])

  expect(await planAt(20_000)).toBeUndefined()
  expect(await planAt(28_000)).toMatchObject({ isWholeRoom: true })
})
