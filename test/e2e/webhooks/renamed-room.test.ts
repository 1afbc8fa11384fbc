import { expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, eventually } from '../../support/service/world.js'

it('a single-room webhook follows its room to the new ID after an erasure, and receives SubjectErased without a service restart', async () => {
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  const world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
  onTestFinished(() => world.close())
  const [account, RoomId] = ['quux', 'live_quux']
  await world.api('put', '/v1/webhooks/renamed-room').send({ url: receiver.url, from: 'now', roomId: RoomId }).expect(201)
  const created = { CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: { RoomId, Owner_Account: account } }
  const destroyed = { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId, EventType: 'DestroyByUser' }
  for (const [index, body] of [created, destroyed].entries()) {
    await world.callback({ ...body, Operator_Account: account, EventTime: Date.now() - 10_000 + index }).expect(200)
  }
  const getDeliveries = () => receiver.deliveries.map(({ body }) => JSON.parse(body) as { type: string; subject: string })
  await eventually(() => getDeliveries().length === 2)

  await world.api('post', '/v1/erasures').send({ account, reason: 'Request 17' }).expect(202)

  const { roomId } = (await world.api('get', '/v1/webhooks/renamed-room').expect(200)).body
  expect(roomId).toMatch(/^live_erased:\d+$/)
  await eventually(() => getDeliveries().length > 2)
  expect(getDeliveries().slice(2)).toMatchObject([{ type: 'room-ledger.SubjectErased', subject: roomId }])
})
