import { Webhook } from 'standardwebhooks'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readFeedSchemas } from '../../support/checks/feed-schemas.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createFlowWorld } from '../../support/service/flow-world.js'
import { eventually, type World } from '../../support/service/world.js'

describe('the webhook service', () => {
  let world: World
  beforeAll(async () => void (world = await createFlowWorld({ DELIVERY_ALLOW: '127.0.0.1' })))
  afterAll(() => world.close())

  const createWebhook = async (name: string, settings: object) =>
    (await world.api('put', `/v1/webhooks/${name}`).send(settings).expect(201)).body

  it("delivers a room's events in order with valid signatures", async () => {
    const receiver = await startReceiver()
    const { secret } = await createWebhook('signed', { url: receiver.url, from: 'now', roomId: 'signed-1' })
    await createRoomSteps(world).create('signed-1').set('Prefer', 'wait=30').expect(200)
    const deliveries = await eventually(
      async () => receiver.deliveries,
      ({ length }) => length === 3,
    )
    const events = deliveries.map(({ body, headers }) => new Webhook(secret).verify(body, headers as Record<string, string>))
    expect(events).toMatchObject([{ revision: 0, subject: 'signed-1' }, { revision: 1 }, { revision: 2 }])
    expect(deliveries[0]!.headers['content-type']).toBe('application/cloudevents+json')
    expect((await world.api('get', '/v1/webhooks/signed').expect(200)).body).toMatchObject({
      state: 'active',
      lag: 0,
      lastAnswers: [{ ok: true }, {}, {}],
    })
    await receiver.close()
  })

  it('delivers single events, batches, and test events as docs/asyncapi.yaml describes', async () => {
    const receiver = await startReceiver()
    await createWebhook('described', { url: receiver.url, from: 'now', roomId: 'described-1' })
    await createWebhook('described-batch', { url: receiver.url, from: 'now', roomId: 'described-1', batch: 10 })
    await world.api('post', '/v1/webhooks/described/test').expect(200)
    await createRoomSteps(world).create('described-1').set('Prefer', 'wait=30').expect(200)
    const getDeliveredEvents = () => receiver.deliveries.flatMap(({ body }) => JSON.parse(body) as object)
    await eventually(getDeliveredEvents, ({ length }) => length === 1 + 2 * 3)

    const getValidator = await readFeedSchemas()
    const getSchemaErrors = (schema: string, value: unknown) => (getValidator(schema)(value) ? [] : getValidator(schema).errors)
    expect(receiver.deliveries.flatMap(({ headers }) => getSchemaErrors('DeliveryHeaders', headers))).toEqual([])
    expect(getDeliveredEvents().flatMap((event) => getSchemaErrors('DeliveredEvent', event))).toEqual([])
    const contentTypes = receiver.deliveries.map(({ headers, body }) => [Array.isArray(JSON.parse(body)), headers['content-type']])
    expect(contentTypes).toContainEqual([false, 'application/cloudevents+json'])
    expect(contentTypes).toContainEqual([true, 'application/cloudevents-batch+json'])
    await receiver.close()
  })

  it.each([
    'https://169.254.169.254/latest',
    'https://0x0a000001/',
    'https://[fe80::1%25eth0]/',
    'http://example.org/',
    'https://a:b@example.org/',
  ])('rejects the URL %s with a reason', async (url) => {
    const { body } = await world.api('put', '/v1/webhooks/hostile').send({ url, from: 'now' }).expect(422)
    expect(body).toMatchObject({ type: '/problems/address-not-allowed', errors: { url: [expect.stringMatching(/^must/)] } })
    await world.api('get', '/v1/webhooks/hostile').expect(404)
  })
})
