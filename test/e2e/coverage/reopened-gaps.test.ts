import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>

const advance = (seconds: number): void => void vi.setSystemTime(Date.now() + seconds * 1000)
const listResolutions = async () => (await world.api('get', '/v1/coverage')).body.items.map(({ resolution }) => resolution?.reason)
const resolve = (reason: string) =>
  world.api('post', '/v1/coverage/resolutions').send({ from: '2000-01-01T00:00:00Z', to: '2999-01-01T00:00:00Z', reason }).expect(201)
const stopFor = async (seconds: number): Promise<void> => {
  advance(30)
  await world.restart({}, () => advance(seconds))
  advance(30)
}

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
  world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
  steps = createRoomSteps(world)
  for (const roomId of ['hall', 'bystander']) {
    await steps.create(roomId).set('Prefer', 'wait=10').expect(200)
  }
  await steps.actAtVendor('enter', 'hall', { account: 'ben' })
})
afterEach(async () => {
  await world.close()
  vi.useRealTimers()
})

it.each([
  ['transferOwner', { newOwner: 'ben' }],
  ['dissolve', {}],
  ['takeSeat', { account: 'ben', seat: 1 }],
])('reopens only the gap in which a check later finds a lost %s, until it is resolved again', async (action, fields) => {
  await stopFor(100)
  await steps.reconcile('hall').expect(200)
  await stopFor(100)
  await steps.setFaults({ callbacks: { drop: 1 } })
  await steps.actAtVendor(action, 'hall', fields)
  await resolve('Too early')
  advance(30)

  await steps.reconcile('hall').expect(200)
  advance(30)

  await expect.poll(listResolutions).toEqual(['Too early', undefined])
  expect((await world.api('get', '/v1/broadcasts?roomId=bystander')).body.items).toMatchObject([{ overlapsGap: true }])
  await resolve('Checked')
  await world.restart()
  await steps.reconcile('hall').expect(200)
  expect((await listResolutions()).slice(0, 2)).toEqual(['Too early', 'Checked'])
})

it('keeps a gap resolved if a check finds a seat in a room that was created after it', async () => {
  await stopFor(100)
  await resolve('Complete')
  advance(3_600)
  await steps.setFaults({ callbacks: { drop: 1 } })
  await steps.create('late').expect(202)
  await steps.actAtVendor('enter', 'late', { account: 'ben' })
  await steps.actAtVendor('takeSeat', 'late', { account: 'ben', seat: 1 })
  advance(30)

  await steps.reconcile('late').expect(200)

  expect((await world.api('get', '/v1/rooms/late/on-air')).body.items).toMatchObject([{ account: 'ben' }])
  expect((await listResolutions())[0]).toBe('Complete')
})
