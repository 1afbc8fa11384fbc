import { afterAll, beforeAll, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

let world: World
let steps: ReturnType<typeof createRoomSteps>
const act = (action: string, roomId: string, more = {}) => steps.actAtVendor(action, roomId, { wait: true, ...more })

beforeAll(async () => {
  world = await createWorld({ RECONCILE_RATE: '0' })
  steps = createRoomSteps(world)
})
afterAll(() => world.close())

it.each(['update-room', 'change-owner', 'destroy-room'] as const)('sends %s with life only to that broadcast', async (kind) => {
  const send = (life: unknown) => steps.sendCommand(kind, kind).query({ life }).set('Prefer', 'wait=30')
  await send(1).expect(412)
  await act('create', kind)
  await act('dissolve', kind)
  await send(1).expect(412)
  await act('create', kind)
  await act('rename', kind, { roomName: 'Edited' })

  await send(1).expect(412)
  await send('').expect(400)
  expect((await world.api('get', `/v1/rooms/${kind}/operations`)).body.items).toEqual([])
  await send(2).expect(200)
})

it('rejects an idempotency key that was used for another broadcast', async () => {
  const send = (life: number) => steps.destroy('keyed').query({ life }).set({ 'Idempotency-Key': 'sweep-keyed', Prefer: 'wait=30' })
  await act('create', 'keyed')
  const { body } = await send(1).expect(200)
  await act('create', 'keyed')

  await send(2).expect(422)
  expect((await send(1).expect(200)).body.operationId).toBe(body.operationId)
})

it('accepts a tag from before a check that only learned values, but not from before one that found a change', async () => {
  const readTag = async (roomId: string) => (await world.api('get', `/v1/rooms/${roomId}`)).headers['etag']
  await act('create', 'learned', { notice: 'Welcome' })
  await act('create', 'changed', { roomName: 'First' })
  const [learnedTag, changedTag] = [await readTag('learned'), await readTag('changed')]
  await steps.setFaults({ drop: 1 })
  await steps.actAtVendor('rename', 'changed', { roomName: 'Second' })
  await steps.setFaults()
  await steps.reconcile('learned').expect(200)
  await steps.reconcile('changed').expect(200)

  expect(await readTag('learned')).not.toBe(learnedTag)
  await steps.destroy('changed').set('If-Match', changedTag).expect(412)
  await steps.destroy('learned').set('If-Match', learnedTag).set('Prefer', 'wait=30').expect(200)
})
