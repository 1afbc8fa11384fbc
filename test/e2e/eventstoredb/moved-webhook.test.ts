import { expect, it, onTestFinished } from 'vitest'
import { callProgram } from '../../support/programs/call-program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { buildRevisionsByRoom, startRoomReceiver } from '../../support/servers/room-receiver.js'
import { startTwoInstances } from '../../support/service/two-instances.js'
import { eventually } from '../../support/service/world.js'

it.each([204, 404, 410, 503])('moves a webhook while another instance waits for a %i from the former URL', async (status) => {
  const { world, second, get, recordOldBroadcast } = await startTwoInstances()
  const moved = Promise.withResolvers<void>()
  const former = await startReceiver(async () => {
    await moved.promise
    return { status, headers: { 'retry-after': '3600' }, body: '' }
  })
  onTestFinished(former.close)
  const receiver = await startRoomReceiver()
  const roomIds = ['a', 'b', 'c', 'd', 'e']
  for (const roomId of roomIds) {
    await recordOldBroadcast(roomId, 'ann', 'ben')
  }
  // The first instance claims the deliveries while it is alone.
  await second.stop()
  await world.api('put', '/v1/webhooks/shared').send({ url: former.url, from: 'start' }).expect(201)
  await eventually(() => former.deliveries.length >= 5)
  await second.start()

  await second.api('post', '/v1/webhooks/shared/move').send({ url: receiver.url }).expect(200)
  moved.resolve()

  const webhook = await eventually(
    () => get('/v1/webhooks/shared'),
    ({ lag, state }) => lag === 0 || state !== 'active',
  )
  expect(webhook).toMatchObject({ url: receiver.url, state: 'active' })
  expect(receiver.getRevisionsByRoom()).toEqual(buildRevisionsByRoom(roomIds, 3))
})

it("lets doctor say that the server's disk still has a webhook's former settings", async () => {
  const { world, getEnv } = await startTwoInstances()
  const receiver = await startRoomReceiver()
  await world.api('put', '/v1/webhooks/shared').send({ url: receiver.url, from: 'now' }).expect(201)

  await world.api('delete', '/v1/webhooks/shared').expect(204)

  const { stdout } = await callProgram(['doctor'], getEnv(), world.directory)
  expect(stdout).toContain("the server's disk still has a webhook's former settings")
})
