import { join } from 'node:path'
import { Webhook } from 'standardwebhooks'
import { describe, expect, it } from 'vitest'
import type { Delivery } from '../../support/servers/receiver.js'
import { setUpWebhookSteps } from '../../support/steps/webhook-steps.js'
import { eventually } from '../../support/service/world.js'

describe('the webhook API', () => {
  const { world, requestAs, put, post, getWebhook, rename, listEvents, waitForEvents, startReceiver } = setUpWebhookSteps()

  it('accepts a repeated PUT with the same settings, and rejects one with different settings', async () => {
    const { url } = await startReceiver()
    const settings = { url, roomId: 'set', types: ['RoomUpdated', 'OwnerChanged'], from: 'now', batch: 10 }
    const creation = await put('set', settings).expect(201)
    expect(creation.headers['location']).toBe('/v1/webhooks/set')
    expect(creation.body).toMatchObject({ url, roomId: 'set', batch: 10, state: 'active', secret: expect.stringMatching(/^whsec_/) })
    const repeatedPut = await put('set', { ...settings, types: settings.types.toReversed() }).expect(200)
    expect(repeatedPut.body).not.toHaveProperty('secret')
    const changes = [{ url: `${url}/2` }, { roomId: 'other' }, { types: ['OwnerChanged'] }, { from: 'start' }, { batch: 11 }]
    const secret = `whsec_${Buffer.alloc(32, 1).toString('base64')}`
    for (const overrides of [...changes, { secret }]) {
      expect((await put('set', { ...settings, ...overrides }).expect(409)).body.type).toBe('/problems/webhook-exists')
    }
    expect((await requestAs('warehouse', 'put', '/set').send(settings).expect(409)).body.type).toBe('/problems/webhook-exists')
    expect((await put('own-secret', { ...settings, secret }).expect(201)).body.secret).toBe(secret)
    expect((await put('own-secret', { ...settings, secret }).expect(200)).body).not.toHaveProperty('secret')
  })

  it('hides a webhook from other credentials unless they belong to administrators', async () => {
    const { url } = await startReceiver()
    await put('own', { url, roomId: 'own', from: 'now' }).expect(201)
    const calls = ['pause', 'resume', 'test', 'secret', 'seek', 'skip'].map((call) => ['post', `/own/${call}`] as const)
    for (const [method, path] of [['get', '/own'], ['get', '/own/attempts'], ['delete', '/own'], ...calls] as const) {
      const request = requestAs('warehouse', method, path)
      const response = await (path.endsWith('seek')
        ? request.send({ to: 'now' })
        : path.endsWith('skip')
          ? request.send({ cursor: 'a' })
          : request)
      expect([path, response.status, response.body.type]).toEqual([path, 403, '/problems/forbidden'])
      expect(JSON.stringify(response.body)).not.toContain(url)
    }
    expect((await requestAs('warehouse', 'get').expect(200)).body.items).toEqual([])
    for (const key of ['operator', 'admin']) {
      const visibleNames = (await requestAs(key, 'get').expect(200)).body.items.map(({ name }: { name: string }) => name)
      expect(visibleNames).toContain('own')
      await requestAs(key, 'post', '/own/pause').expect(200)
    }
    // A credential that may not read events may not have them delivered either.
    await requestAs('admin', 'put', '/theirs').send({ url, from: 'now' }).expect(403)
    await requestAs('operator', 'delete', '/own').expect(204)
    await requestAs('analytics', 'get', '/own').expect(404)
  })

  it('lists webhooks in pages', async () => {
    const settings = { url: 'https://example.com/', roomId: 'paged', from: 'now' }
    for (const name of ['one', 'two']) {
      await requestAs('pages', 'put', `/page-${name}`).send(settings).expect(201)
    }
    const first = (await requestAs('pages', 'get', '?limit=1').expect(200)).body
    const second = (await requestAs('pages', 'get', `?limit=1&cursor=${first.nextCursor}`).expect(200)).body
    expect([...first.items, ...second.items].map(({ name }) => name)).toEqual(['page-one', 'page-two'])
    expect(second.nextCursor).toBeNull()
    await requestAs('pages', 'get', '?cursor=nowhere').expect(400)
  })

  it.each([
    ['from', { from: 'yesterday' }],
    ['batch', { batch: 501 }],
    ['batch', { batch: 0 }],
    ['secret', { secret: 'whsec_short' }],
    ['types', { types: ['NoSuchType'] }],
    ['types', { types: [] }],
    ['url', { url: 'nowhere' }],
    ['colour', { colour: 'red' }],
  ])('rejects an invalid %s (%o) and names the field', async (field, invalidSettings) => {
    const { status, body } = await put('bad', { url: 'https://example.com/', from: 'now', ...invalidSettings })
    expect([status, Object.keys(body.errors)]).toEqual([400, [field]])
    await requestAs('analytics', 'get', '/bad').expect(404)
  })

  it('delivers the selected event types starting from the beginning, the current position, a cursor, or a timestamp', async () => {
    await rename('from', 4)
    const events = await listEvents('from')
    const since = events[2]!.recordedtime
    const expectedCountByStart = {
      start: 4,
      now: 0,
      [events[1]!.cursor]: 2,
      [since]: events.filter(({ recordedtime }) => recordedtime >= since).length,
    }
    for (const [index, [from, count]] of Object.entries(expectedCountByStart).entries()) {
      const endpoint = await startReceiver()
      const filteredEndpoint = await startReceiver()
      await put(`from-${index}`, { url: endpoint.url, roomId: 'from', from }).expect(201)
      await put(`types-${index}`, { url: filteredEndpoint.url, roomId: 'from', from, types: ['OwnerChanged'] }).expect(201)
      const expected = events.slice(4 - count).map(({ revision }) => revision)
      expect(await waitForEvents(endpoint, count)).toEqual(expected)
      await eventually(async () => (await getWebhook(`types-${index}`)).lag === 0)
      expect(filteredEndpoint.deliveries).toEqual([])
      for (const name of ['from', 'types']) {
        await requestAs('analytics', 'delete', `/${name}-${index}`).expect(204)
      }
    }
  })

  it('delivers batches as arrays with one signature', async () => {
    await rename('batched', 5)
    const endpoint = await startReceiver()
    const { secret } = (await put('batched', { url: endpoint.url, roomId: 'batched', from: 'start', batch: 2 }).expect(201)).body
    expect(await waitForEvents(endpoint, 5)).toEqual([0, 1, 2, 3, 4])
    expect(endpoint.deliveries).toHaveLength(3)
    for (const { body, headers } of endpoint.deliveries) {
      expect(new Webhook(secret).verify(body, headers as Record<string, string>)).toHaveProperty('length')
      expect(headers).toMatchObject({
        'content-type': 'application/cloudevents-batch+json',
        'webhook-id': expect.stringMatching(/^batch-/),
      })
    }
  })

  it('delivers nothing while paused, and does not lose or repeat events after resuming', async () => {
    const endpoint = await startReceiver()
    await put('paused', { url: endpoint.url, roomId: 'paused', from: 'now' }).expect(201)
    await rename('paused')
    await waitForEvents(endpoint, 1)
    expect((await post('paused/pause').expect(200)).body).toMatchObject({ state: 'paused', why: null })
    await rename('another', 3)
    await rename('paused', 2)
    expect((await getWebhook('paused')).lag).toBe(2)
    await world().restart({ API_KEYS_FILE: join(world().directory, 'owners.json') })
    expect(await getWebhook('paused')).toMatchObject({ state: 'paused', lag: 2 })
    expect(endpoint.deliveries).toHaveLength(1)
    expect((await post('paused/resume').expect(200)).body.state).toBe('active')
    expect(await waitForEvents(endpoint, 3)).toEqual([0, 1, 2])
  })

  it('continues from the new position after seeking backward, forward, or past the end', async () => {
    const endpoint = await startReceiver()
    await rename('sought', 3)
    const [first] = await listEvents('sought')
    await put('sought', { url: endpoint.url, roomId: 'sought', from: 'now' }).expect(201)
    await post('sought/seek', { to: first!.cursor }).expect(200)
    expect(await waitForEvents(endpoint, 2)).toEqual([1, 2])
    await post('sought/pause').expect(200)
    await rename('sought')
    await post('sought/seek', { to: new Date(Date.now() + 3_600_000).toISOString() }).expect(200)
    await post('sought/resume').expect(200)
    await rename('sought')
    expect(await waitForEvents(endpoint, 3)).toEqual([1, 2, 4])
    expect((await post('sought/seek', { to: 'nowhere' }).expect(400)).body.errors).toHaveProperty('to')
  })

  it('delivers events for rooms named after Object.prototype keys, even after a failure', async () => {
    const rooms = ['constructor', '__proto__', 'toString']
    const endpoint = await startReceiver((_, count) => (count === 2 ? 500 : 204))
    await put('odd', { url: endpoint.url, from: 'now', types: ['RoomUpdated'] }).expect(201)
    for (const roomId of rooms) {
      await rename(roomId, 2)
    }
    const getDeliveredEvents = () =>
      new Set(endpoint.deliveries.map(({ body }) => `${JSON.parse(body).subject} ${JSON.parse(body).revision}`))
    await eventually(getDeliveredEvents, ({ size }) => size === 2 * rooms.length)
    await requestAs('analytics', 'delete', '/odd').expect(204)
  })

  it('sends one test event and reports the result', async () => {
    const endpoint = await startReceiver((_, count) => (count === 1 ? 204 : 503))
    const { secret } = (await put('tested', { url: endpoint.url, roomId: 'tested', from: 'now' }).expect(201)).body
    expect((await post('tested/test').expect(200)).body).toMatchObject({ ok: true, answer: '204', events: 1 })
    const [{ body, headers }] = endpoint.deliveries as [Delivery]
    expect(new Webhook(secret).verify(body, headers as Record<string, string>)).toMatchObject({
      type: 'room-ledger.Test',
      specversion: '1.0',
    })
    expect((await post('tested/test').expect(200)).body).toMatchObject({ ok: false, answer: '503' })
  })

  it('keeps old secrets valid when a new secret is added', async () => {
    const endpoint = await startReceiver()
    const secrets = [(await put('secret', { url: endpoint.url, roomId: 'secret', from: 'now' }).expect(201)).body.secret]
    for (let n = 0; n < 2; n += 1) {
      secrets.push((await post('secret/secret').expect(200)).body.secret)
    }
    await rename('secret')
    await waitForEvents(endpoint, 1)
    const [{ body, headers }] = endpoint.deliveries as [Delivery]
    for (const secret of secrets) {
      expect(new Webhook(secret).verify(body, headers as Record<string, string>)).toHaveProperty('id')
    }
    expect(new Set(secrets).size).toBe(3)
    expect(JSON.stringify([await getWebhook('secret'), (await requestAs('analytics', 'get')).body])).not.toContain('whsec_')
    expect((await post('secret/secret', { secret: 'mine' }).expect(400)).body.errors).toHaveProperty('secret')
  })

  it('pauses after a single 410 response and shows the failed attempt', async () => {
    const endpoint = await startReceiver((_, count) => (count === 1 ? 410 : 204))
    await put('gone', { url: endpoint.url, roomId: 'gone', from: 'now' }).expect(201)
    await rename('gone')
    const paused = await eventually(
      () => getWebhook('gone'),
      ({ state }) => state === 'paused',
    )
    expect(paused.why).toMatch('410')
    await eventually(async () => (await requestAs('analytics', 'get', '/gone/attempts').expect(200)).body.items.length === 1)
    expect((await requestAs('analytics', 'get', '/gone/attempts').expect(200)).body.items).toMatchObject([
      { ok: false, answer: '410', events: 1 },
    ])
    expect(endpoint.deliveries).toHaveLength(1)
    const getMetrics = async () => (await world().anonymous.get('/metrics').auth('admin', { type: 'bearer' }).expect(200)).text
    await expect.poll(getMetrics).toMatch(/^room_ledger_webhook_paused_by_service\{webhook="gone"\} 1$/m)
    await post('gone/pause').expect(200)
    await expect.poll(getMetrics).toMatch(/^room_ledger_webhook_paused_by_service\{webhook="gone"\} 0$/m)
    await post('gone/resume').expect(200)
    expect(await waitForEvents(endpoint, 2)).toEqual([0, 0])
  })

  it('reports a failing target in the status, readiness, and metrics endpoints, but the readiness check still passes', async () => {
    const endpoint = await startReceiver(() => 500)
    await put('fails', { url: endpoint.url, roomId: 'fails', from: 'now' }).expect(201)
    await rename('fails')
    const getStatus = () => world().anonymous.get('/v1/status').set('Authorization', 'Bearer operator').expect(200)
    const { failing, failed } = await eventually(
      async () => (await getStatus()).body.deliveries,
      (deliveries) => deliveries.failing > 0,
    )
    expect([failing, failed]).toEqual([1, 0])
    // On a busy machine, a check or a gauge may time out and report nothing.
    const getDeliveryReadiness = async () => (await world().anonymous.get('/health/ready').expect(200)).body.details.deliveries
    expect(await eventually(getDeliveryReadiness, (deliveries) => deliveries.failing > 0)).toMatchObject({ failing: 1, status: 'up' })
    const getMetrics = async () => (await world().anonymous.get('/metrics').auth('admin', { type: 'bearer' }).expect(200)).text
    await expect.poll(getMetrics).toMatch(/^room_ledger_webhook_attempts_total\{webhook="fails",result="failed"\} \d/m)
    await expect.poll(getMetrics).toMatch(/^room_ledger_webhook_lag\{webhook="fails"\} 1$/m)
    await expect.poll(getMetrics).toMatch(/^room_ledger_webhook_waiting_seconds\{webhook="fails"\} \d/m)
    await expect.poll(getMetrics).toMatch(/^room_ledger_webhooks\{state="failing"\} 1$/m)
    await requestAs('analytics', 'delete', '/fails').expect(204)
  })

  it('does not carry state over from a deleted webhook to a new one with the same name', async () => {
    const endpoint = await startReceiver()
    await rename('again', 2)
    const settings = { url: endpoint.url, roomId: 'again', from: 'start' }
    await put('again', settings).expect(201)
    await waitForEvents(endpoint, 2)
    await requestAs('analytics', 'delete', '/again').expect(204)
    await requestAs('analytics', 'delete', '/again').expect(404)
    await post('again/pause').expect(404)
    await put('again', { ...settings, from: 'now' }).expect(201)
    expect((await requestAs('analytics', 'get', '/again/attempts').expect(200)).body.items).toEqual([])
    await rename('again')
    expect(await waitForEvents(endpoint, 3)).toEqual([0, 1, 2])
  })
})
