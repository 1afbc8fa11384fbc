import { BroadcastChannel } from 'node:worker_threads'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { buildCreateCallback, buildDestroyCallback } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

// The read models never hear of a commit here, as if a batch lasted forever. They advance only when something waits for them.
let world: World
beforeAll(async () => {
  const { postMessage } = BroadcastChannel.prototype
  vi.spyOn(BroadcastChannel.prototype, 'postMessage').mockImplementation(function (message) {
    if (message !== null) {
      postMessage.call(this, message)
    }
  })
  world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '3600000' }, {}, 'sqlite')
})
afterAll(() => world.close())

const openRoom = (roomId: string, owner: string) => world.callback(buildCreateCallback(roomId, owner, Date.now())).expect(200)

it('lists a room as soon as its callback has been acknowledged', async () => {
  await openRoom('hall', 'carla')

  expect((await world.reader('get', '/v1/rooms?owner=carla')).body.items).toMatchObject([{ roomId: 'hall' }])
})

it('includes the later writes of this instance in a list with an earlier minPosition', async () => {
  const minPosition = (await openRoom('first', 'dora')).headers['ledger-position']
  const list = async () => (await world.reader('get', '/v1/rooms').query({ owner: 'dora', minPosition })).body
  expect((await list()).items).toHaveLength(1)
  await openRoom('second', 'dora')

  const page = await list()

  expect(page.items).toHaveLength(2)
  expect(page).not.toHaveProperty('indexLag')
})

it('confirms a command that gets no callback while its caller waits', async () => {
  const steps = createRoomSteps(world)
  await steps.prepare('update-room', 'studio')
  await steps.setFaults({ drop: 1 })

  const { body } = await steps.update('studio', { notice: 'At seven' }).set('Prefer', 'wait=10')

  expect(body.status).toBe('confirmed')
})

it('does not mistake a new room for an erased one in the access log', async () => {
  await openRoom('stage', 'former-host')
  await world.callback(buildDestroyCallback('stage', Date.now() + 1)).expect(200)
  await world.api('post', '/v1/erasures').send({ account: 'former-host', reason: 'Request 17' }).expect(202)
  await expect.poll(async () => (await world.api('get', '/v1/erasures')).body.items[0].status).toBe('done')
  await openRoom('lounge', 'emil')

  await world.api('get', '/v1/audit/owner?roomId=lounge').expect(200)

  const { items } = (await world.api('get', '/v1/audit/access-log')).body
  expect(items.find(({ path }) => path === '/v1/audit/owner').query).toEqual({ roomId: 'lounge' })
})
