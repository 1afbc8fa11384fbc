import { describe, expect, it } from 'vitest'
import { setUpWebhookSteps, type DeliveredEvent } from '../../support/steps/webhook-steps.js'
import { eventually } from '../../support/service/world.js'

describe('webhook delivery', () => {
  const { requestAs, put, post, getWebhook, rename, listEvents, waitForEvents, startReceiver } = setUpWebhookSteps()

  it('blocks only the affected room until an undeliverable event is skipped', async () => {
    const failingRoomId = 'poisoned'
    const endpoint = await startReceiver(({ body }) =>
      body.includes(`"subject":"${failingRoomId}","time"`) && body.includes('"revision":1') ? 500 : 204,
    )
    await put('skips', { url: endpoint.url, from: 'now' }).expect(201)
    await rename(failingRoomId, 3)
    await rename('healthy', 2)
    const getDeliveredEvents = (room: string) =>
      endpoint.deliveries.map(({ body }) => JSON.parse(body) as DeliveredEvent).filter(({ subject }) => subject === room)
    await eventually(() => getDeliveredEvents('healthy').length === 2)
    const { position } = (
      await eventually(
        () => getWebhook('skips'),
        ({ waitingRooms }) => waitingRooms.length === 1,
      )
    ).waitingRooms[0]
    const [stuckEvent] = (await listEvents(failingRoomId)).slice(1)
    expect(position).toBe((await listEvents(failingRoomId))[0]!.cursor)
    await post('skips/skip', { cursor: stuckEvent!.cursor }).expect(200)
    await eventually(() => getDeliveredEvents(failingRoomId).some(({ revision }) => revision === 2))
    await eventually(async () => (await getWebhook('skips')).waitingRooms.length === 0)
    expect((await post('skips/skip', { cursor: 'nothing' }).expect(400)).body.errors).toHaveProperty('cursor')
    await requestAs('analytics', 'delete', '/skips').expect(204)
  })

  it("skips a room's unsent events up to the cursor, and still delivers its later events and those of other rooms", async () => {
    const endpoint = await startReceiver()
    await put('ahead', { url: endpoint.url, from: 'now' }).expect(201)
    await post('ahead/pause').expect(200)
    await rename('left-out', 3)
    await rename('passed', 2)
    await rename('left-out')
    const cursor = (await listEvents('left-out'))[2]!.cursor
    expect((await post('ahead/skip', { cursor }).expect(200)).body.lag).toBe(3)
    await post('ahead/resume').expect(200)
    await waitForEvents(endpoint, 3)
    const deliveredEvents = endpoint.deliveries
      .map(({ body }) => JSON.parse(body) as DeliveredEvent)
      .map(({ subject, revision }) => `${subject} ${revision}`)
    expect(deliveredEvents.toSorted()).toEqual(['left-out 3', 'passed 0', 'passed 1'])
    await requestAs('analytics', 'delete', '/ahead').expect(204)
  })

  it("does not let a single-room webhook skip another room's event", async () => {
    await rename('foreign')
    await put('one-room', { url: 'https://example.com/', roomId: 'skipping', from: 'now' }).expect(201)
    const { body } = await post('one-room/skip', { cursor: (await listEvents('foreign'))[0]!.cursor }).expect(400)
    expect(body.errors.cursor).toEqual([expect.stringContaining('skipping')])
  })
})
