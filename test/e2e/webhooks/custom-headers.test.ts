import { Webhook } from 'standardwebhooks'
import { afterEach, describe, expect, it } from 'vitest'
import { buildRevisionsByRoom, startRoomReceiver } from '../../support/servers/room-receiver.js'
import { eventually } from '../../support/service/world.js'
import { setUpWebhookSteps } from '../../support/steps/webhook-steps.js'

const marker = 'm4rk3r'
const headers = { Authorization: `Bearer ${marker}` }
const manyHeaders = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`X-${index + 1}`, marker]))

describe("a webhook's own headers", () => {
  const { world, requestAs, put, post, getWebhook, rename, startReceiver, waitForEvents } = setUpWebhookSteps()
  afterEach(async () => {
    for (const { name } of (await requestAs('operator', 'get').expect(200)).body.items) {
      await requestAs('operator', 'delete', `/${name}`).expect(204)
    }
  })
  const create = (name: string, url: string, settings: object = { headers }) => put(name, { url, from: 'now', roomId: name, ...settings })
  const sendTest = async (name: string, receiver) => {
    await post(`${name}/test`).expect(200)
    return receiver.deliveries.at(-1).headers
  }

  it.each([{}, { batch: 5 }])('are in each delivery, retry, and test, beside a valid signature, with %o', async (settings) => {
    const name = `sent${Object.keys(settings).length}`
    const receiver = await startReceiver((_, count) => (count === 1 ? 500 : 204))
    const own = { 'X-Key': ' \tpadded key ', ...headers, 'User-Agent': 'ours', 'content-TYPE': 'application/json' }
    const { body } = await create(name, receiver.url, { ...settings, headers: own }).expect(201)

    await rename(name)
    await eventually(async () => (await getWebhook(name)).waitingRooms.length === 1)
    await post(`${name}/resume`).expect(200)
    await waitForEvents(receiver, 2)
    await post(`${name}/test`).expect(200)

    expect(body.headerNames).toEqual(['authorization', 'content-type', 'user-agent', 'x-key'])
    expect(receiver.deliveries.length).toBeGreaterThanOrEqual(3)
    for (const delivery of receiver.deliveries) {
      const expected = {
        authorization: headers.Authorization,
        'x-key': 'padded key',
        'user-agent': 'ours',
        'content-type': 'application/json',
      }
      expect(delivery.headers).toMatchObject(expected)
      expect(() => new Webhook(body.secret).verify(delivery.body, delivery.headers)).not.toThrow()
    }
  })

  it('are replaced as a whole, and removed by {}, without resuming a paused webhook', async () => {
    const receiver = await startReceiver()
    await create('replaced', receiver.url).expect(201)
    await post('replaced/pause').expect(200)

    const { body } = await post('replaced/headers', { headers: { 'X-Key': 'new' } }).expect(200)

    expect(body).toMatchObject({ state: 'paused', headerNames: ['x-key'], movedBy: null })
    expect(await sendTest('replaced', receiver)).toSatisfy((sent) => sent['x-key'] === 'new' && !('authorization' in sent))
    expect((await post('replaced/headers', { headers: {} }).expect(200)).body.headerNames).toEqual([])
    expect(await sendTest('replaced', receiver)).not.toHaveProperty('x-key')
  })

  it.each([401, 410, 429])('take effect at once, although a %i to the former ones is on its way', async (status) => {
    const name = `in-flight-${status}`
    const replaced = Promise.withResolvers<void>()
    const accepted: number[] = []
    const receiver = await startReceiver(async (delivery) => {
      if (delivery.headers.authorization === headers.Authorization) {
        accepted.push(JSON.parse(delivery.body).revision)
        return 204
      }
      await replaced.promise
      return { status, headers: { 'retry-after': '3600' }, body: '' }
    })
    await create(name, receiver.url, {}).expect(201)
    await rename(name, 3)
    await waitForEvents(receiver, 1)

    await post(`${name}/headers`, { headers }).expect(200)
    replaced.resolve()

    const webhook = await eventually(
      () => getWebhook(name),
      ({ lag, state }) => lag === 0 || state !== 'active',
    )
    expect(webhook.state).toBe('active')
    expect([...new Set(accepted)]).toEqual([0, 1, 2])
  })

  it('are in no response or export after they are replaced', async () => {
    await create('forgotten', (await startReceiver()).url).expect(201)
    await post('forgotten/headers', { headers: { Authorization: 'Bearer new' } }).expect(200)

    for (const path of ['webhooks', 'webhooks/forgotten/attempts', 'events', 'audit/access-log', 'audit/export']) {
      const response = await fetch(`${world().url}/v1/${path}`, { headers: { authorization: 'Bearer auditor' } })
      expect([path, response.status]).toEqual([path, 200])
      expect(await response.text()).not.toContain(marker)
    }
  })

  it('stay through a repeated PUT, which must not name other ones', async () => {
    const receiver = await startReceiver()
    await create('repeated', receiver.url, { headers: { ...headers, 'X-Key': 'a' } }).expect(201)

    await create('repeated', receiver.url, {}).expect(200)
    await create('repeated', receiver.url, { headers: { 'x-key': 'a ', AUTHORIZATION: headers.Authorization } }).expect(200)
    for (const other of [{}, headers, { ...headers, 'X-Key': 'b' }]) {
      const { body } = await create('repeated', receiver.url, { headers: other }).expect(409)
      expect(body.detail).toContain('POST /v1/webhooks/repeated/headers')
      expect(body.detail).toContain('webhooks.md#changing-a-filter-or-batch')
    }

    expect(await sendTest('repeated', receiver)).toMatchObject({ authorization: headers.Authorization, 'x-key': 'a' })
  })

  it('follow a move within their origin, and need a decision for any other move', async () => {
    const [former, receiver] = [await startReceiver(), await startReceiver()]
    await create('moved', former.url).expect(201)

    await post('moved/move', { url: `${former.url}/v2` }).expect(200)
    expect(await sendTest('moved', former)).toHaveProperty('authorization', headers.Authorization)

    for (const url of [receiver.url, former.url.replace('http:', 'https:')]) {
      expect((await post('moved/move', { url }).expect(400)).body.errors).toHaveProperty('headers')
    }
    expect((await getWebhook('moved')).url).toBe(`${former.url}/v2`)

    await post('moved/move', { url: receiver.url, headers: { 'X-Key': 'theirs' } }).expect(200)
    expect(await sendTest('moved', receiver)).toSatisfy((sent) => sent['x-key'] === 'theirs' && !('authorization' in sent))

    expect((await post('moved/move', { url: former.url, headers: {} }).expect(200)).body.headerNames).toEqual([])
    await post('moved/move', { url: receiver.url }).expect(200)
    expect(await sendTest('moved', receiver)).not.toHaveProperty('x-key')
  })

  it('do not reach another origin with the deliveries that are being retried', async () => {
    const former = await startReceiver(() => 500)
    const receiver = await startRoomReceiver()
    await create('retried', former.url).expect(201)
    await rename('retried', 3)
    await waitForEvents(former, 1)

    await post('retried/move', { url: receiver.url, headers: { 'X-Key': 'theirs' } }).expect(200)

    await expect.poll(receiver.getRevisionsByRoom).toEqual(buildRevisionsByRoom(['retried'], 3))
    expect(JSON.stringify(receiver.deliveries)).not.toContain(marker)
    expect(JSON.stringify(former.deliveries)).not.toContain('theirs')
  })

  it('need the same rights as a move', async () => {
    await create('owned', (await startReceiver()).url, {}).expect(201)
    const replaceAs = (key: string) => requestAs(key, 'post', '/owned/headers').send({ headers })

    await replaceAs('warehouse').expect(403)
    await replaceAs('admin').expect(403)
    expect((await getWebhook('owned')).headerNames).toEqual([])
    await replaceAs('operator').expect(200)
  })

  it('can be as many and as large as the limits allow', async () => {
    const receiver = await startReceiver()
    await create('large', receiver.url, { headers: manyHeaders(20) }).expect(201)

    await post('large/headers', { headers: { 'X-Key': 'k'.repeat(8_192 - 5) } }).expect(200)

    expect((await sendTest('large', receiver))['x-key']).toHaveLength(8_187)
  })

  const reservedNames = 'Host content-length Content-Encoding Expect Connection Keep-Alive TE Trailer Transfer-Encoding Upgrade'.split(' ')
  it.each([
    ...[...reservedNames, 'Proxy-Authorization', 'Webhook-Id'].map((name) => [`the name ${name}`, { [name]: marker }, name]),
    ['a space in a name', { 'Api Key': marker }, 'Api Key'],
    ['a whole line as a name', { [`X-Key: ${marker}`]: '' }, 'X-Key'],
    ['a name that has its value after an equals sign', { [`X-Key=${marker}`]: 'rest' }, 'X-Key'],
    ['a name that has its value after a space', { [`Authorization Basic ${marker}`]: 'rest' }, 'Authorization'],
    ['names that differ only in case', { 'x-key': marker, 'X-Key': marker }, 'X-Key'],
    ['a line break', { 'X-Key': `${marker}\r\nX-Other: 1` }, 'X-Key'],
    ['a trailing line break', { 'X-Key': `${marker}\n` }, 'X-Key'],
    ['a tab inside a value', { 'X-Key': `a\t${marker}` }, 'X-Key'],
    ['a value outside ASCII', { 'X-Key': `${marker}é` }, 'X-Key'],
    ['a value that is a list', { 'X-Key': [marker] }, 'X-Key'],
    ['a null value', { 'X-Key': null }, 'X-Key'],
    ['21 headers', manyHeaders(21), 'X-21'],
    ['one byte too many', { A: 'a', 'X-Key': marker.padEnd(8_192 - 6, 'k') }, 'X-Key'],
    ['a string in place of the object', `X-Key: ${marker}`, 'headers'],
    ['a list in place of the object', [marker], 'headers'],
  ])('are rejected for %s, by name and without a change', async (_, invalid, name) => {
    const { url } = await startReceiver()
    await create('unchanged', url, { headers: { 'X-Kept': 'kept' } }).expect(201)
    const { body: before } = await post('unchanged/pause').expect(200)

    const responses = [
      await create('rejected', url, { headers: invalid }).expect(400),
      await post('unchanged/move', { url: `${url}/moved`, headers: invalid }).expect(400),
      await post('unchanged/headers', { headers: invalid }).expect(400),
    ]

    for (const { body, text } of responses) {
      expect(body.errors.headers.join()).toContain(name)
      expect(text).not.toContain(marker)
    }
    expect(await getWebhook('unchanged')).toEqual(before)
    await requestAs('analytics', 'get', '/rejected').expect(404)
  })

  it.each([
    `{"headers":{"X-Key":${marker}}}`,
    `{"headers":{"X-Key":'${marker}'},"and":"a long rest"}`,
    `{"headers":{"A":"${marker}",}}`,
    marker,
  ])('are not quoted from the invalid JSON %s', async (json) => {
    const { body, text } = await requestAs('analytics', 'post', '/any/headers').type('json').send(json).expect(400)

    expect(body.detail).toMatch(/is not valid JSON: \w/)
    expect(text).not.toContain(marker.slice(1))
  })

  it('keep a value that names an erased account, whatever their name', async () => {
    const receiver = await startReceiver()
    const account = `tenant-${Date.now()}`
    await create('erased', receiver.url, { headers: { account, reason: `for ${account}` } }).expect(201)

    await world().anonymous.post('/v1/erasures').auth('admin', { type: 'bearer' }).send({ account, reason: 'Requested' }).expect(202)

    expect(await sendTest('erased', receiver)).toMatchObject({ account, reason: `for ${account}` })
  })
})
