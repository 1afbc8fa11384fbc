import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'

const path = '/v1/audit/events'

describe('reading an event by ID', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '100' })
  })
  afterAll(() => world.close())

  it("returns a callback's event as it appears in an export, with the exact body and the sender", async () => {
    const body = '{ "CallbackCommand":"Live.CallbackAfterCreateRoom", "RoomInfo":{"RoomId":"kept","Owner_Account":"anna"} }'
    await world.callback(body, { command: 'Live.CallbackAfterCreateRoom' }).expect(200)
    const [storedEvent] = await world.store.events('room-kept')
    const response = await world.api('get', `${path}/${storedEvent!.id}`).expect(200)
    const headers = { authorization: `Bearer ${world.secret}` }
    const exported = await (await fetch(`${world.url}/v1/audit/export?roomId=kept`, { headers })).text()
    expect(response.body.content).toEqual(JSON.parse(exported.split('\n')[1]!).content)
    expect(response.body).toMatchObject({
      recordedAt: storedEvent!.metadata['recordedAt'],
      callback: { body, command: 'Live.CallbackAfterCreateRoom', clientIp: '127.0.0.1', receivedFrom: '127.0.0.1', optPlatform: 'Android' },
    })
    await world.api('get', `/v1/rooms/kept?minPosition=${response.body.position}`).expect(200)
  })

  it('finds every event, even when the log has checkpoints between the events', async () => {
    for (let n = 0; n < 12; n += 1) {
      await world.api('get', `/v1/audit/access-log?limit=${n + 1}`).expect(200)
    }
    const events = await world.store.events('auditAccess')
    for (const { id, type } of events) {
      const { body } = await world.api('get', `${path}/${id}`).expect(200)
      expect([body.content.id, body.content.type, body.callback]).toEqual([id, type, null])
    }
  })

  it('returns 404 for an unknown ID and rejects a key without the scope', async () => {
    await world.api('get', `${path}/${randomUUID()}`).expect(404)
    await world.reader('get', `${path}/${randomUUID()}`).expect(403)
  })
})
