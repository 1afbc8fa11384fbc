import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { Clock } from '../../../apps/service/src/infrastructure/clock.js'
import type { StoredEvent } from '../../support/service/test-store.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const hour = 3_600_000
let world: World
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() })
  // The sandbox shares the faked clock, so the service would take a jump back for a correction, after which recordedAt may decrease.
  vi.spyOn(Clock.prototype, 'startupLeadMs', 'get').mockReturnValue(0)
  world = await createWorld({ CONFIRMATION_TIMEOUT_MS: '300' })
})
afterEach(async () => {
  vi.useRealTimers()
  await world.close()
  vi.restoreAllMocks()
})

const shiftClock = (hours: number) => vi.setSystemTime(Date.now() + hours * hour)
const getRecordedTime = ({ metadata }: StoredEvent) => Date.parse(String(metadata['recordedAt']))

it('recordedAt never decreases, and events stay in order, when the clock jumps by hours', async () => {
  const roomId = `jumping-${Date.now()}`
  const startedAt = Date.now() - 100 * hour
  const owners = ['anna', 'ben', 'carol', 'dora', 'emil', 'fay']
  const jumps = [0, 5, -9, 3, -2, 0.001]
  await world.callback({
    CallbackCommand: 'Live.CallbackAfterCreateRoom',
    Operator_Account: 'anna',
    EventTime: startedAt,
    RoomInfo: { RoomId: roomId, RoomName: 'Jumping', RoomType: 'Live', Owner_Account: 'anna' },
  })
  // The callbacks arrive in a different order than the events occurred.
  for (const [index, n] of [3, 1, 5, 2, 4].entries()) {
    shiftClock(jumps[index]!)
    await world
      .callback({
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        Operator_Account: 'anna',
        EventTime: startedAt + n * 1000,
        RoomId: roomId,
        OriginalOwner_Account: owners[n - 1],
        CurrentOwner_Account: owners[n],
      })
      .expect(200)
  }
  const times = (await world.store.events(`room-${roomId}`)).map(getRecordedTime)
  expect(times).toHaveLength(6)
  expect(times).toEqual(times.toSorted((a, b) => a - b))
  const { body } = await eventually(
    () => world.api('get', `/v1/rooms/${roomId}/owners`),
    (response) => response.body.items?.length === 6,
  )
  expect(body.items.map(({ to }: { to: string }) => to)).toEqual(owners)
  expect(body).toMatchObject({ continuous: true, gaps: [] })
})

it('open operations are resolved on time when the clock is set back or frozen', async () => {
  await fetch(`${world.sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify({ drop: 1 }) })
  const create = (roomId: string) => world.api('post', '/v1/rooms').send({ roomId, seatTemplate: 'Karaoke', owner: 'anna' }).expect(202)
  const first = await create(`before-${Date.now()}`)
  shiftClock(-7)
  const second = await create(`after-${Date.now()}`)
  shiftClock(12)
  const third = await create(`ahead-${Date.now()}`)
  for (const { body } of [first, second, third]) {
    await eventually(
      () => world.api('get', `/v1/operations/${body.operationId}`),
      (response) => response.body.status === 'confirmed',
    )
  }
  const testStreams = [first, second, third].map(({ body }) => `room-${body.roomId}`)
  const times = (await world.store.events('room-')).filter(({ stream }) => testStreams.includes(stream)).map(getRecordedTime)
  expect(times.length).toBeGreaterThan(6)
  expect(times).toEqual(times.toSorted((a, b) => a - b))
})
