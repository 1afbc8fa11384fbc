import { randomBytes } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

describe('the running service after an erasure', () => {
  let world: World
  let backend: Awaited<ReturnType<typeof startReceiver>>
  let eventTime = Date.now() - 3_600_000
  const createUniqueName = (): string => `xyzzy${randomBytes(4).toString('hex')}`
  const sendCallback = (command: string, body: object) =>
    world.callback({ CallbackCommand: `Live.Callback${command}`, EventTime: (eventTime += 1_000), ...body }).expect(200)
  const recordLife = async (roomId: string, owner: string): Promise<void> => {
    await sendCallback('AfterCreateRoom', { RoomInfo: { RoomId: roomId, Owner_Account: owner }, Operator_Account: owner })
    await sendCallback('AfterDestroyRoom', { RoomId: roomId, EventType: 'DestroyByUser', Operator_Account: owner })
  }
  const erase = (account: string) => world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(202)
  const get = async (path: string) => (await world.api('get', path).expect(200)).body

  beforeAll(async () => {
    backend = await startReceiver(() => 200)
    world = await createWorld({ LIVE_CALLBACK_FORWARD_URL: backend.url, DELIVERY_ALLOW: '127.0.0.1' })
  })
  afterAll(async () => {
    await world.close()
    await backend.close()
  })

  it("serves only the new room's history and owners when the ID of an erased room is reused", async () => {
    const account = createUniqueName()
    const roomId = `live_${account}`
    await recordLife(roomId, account)
    await Promise.all([get(`/v1/rooms/${roomId}/history`), get(`/v1/rooms/${roomId}/owners`)])
    await erase(account)
    await recordLife(roomId, 'carla')
    expect((await get(`/v1/rooms/${roomId}/owners`)).items).toMatchObject([{ to: 'carla' }])
    expect(JSON.stringify(await get(`/v1/rooms/${roomId}/history`))).not.toContain(`"${account}"`)
  })

  it("keeps delivering to a single-room webhook after the erasure changes the room's ID", async () => {
    const account = createUniqueName()
    const receiver = await startReceiver()
    await recordLife(`live_${account}`, account)
    await world
      .api('put', '/v1/webhooks/one-room')
      .send({ url: receiver.url, from: 'now', roomId: `live_${account}` })
      .expect(201)
    await erase(account)
    expect(JSON.stringify(await get('/v1/webhooks'))).not.toContain(account)
    await eventually(() => receiver.deliveries.some(({ body }) => body.includes('SubjectErased')))
    await world.api('delete', '/v1/webhooks/one-room')
    await receiver.close()
  })

  it('forwards each new callback exactly once', async () => {
    const account = createUniqueName()
    await recordLife(`live_${account}`, account)
    await erase(account)
    const roomIds = Array.from({ length: 10 }, createUniqueName)
    const countDeliveries = (roomId: string): number => backend.deliveries.filter(({ body }) => body.includes(roomId)).length
    for (const roomId of roomIds) {
      await recordLife(roomId, 'ben')
      await eventually(() => countDeliveries(roomId) >= 2)
    }
    expect(roomIds.map(countDeliveries)).toEqual(roomIds.map(() => 2))
  })
})
