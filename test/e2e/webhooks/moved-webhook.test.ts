import { Webhook } from 'standardwebhooks'
import { afterEach, describe, expect, it } from 'vitest'
import { closedAddress } from '../../support/faults/unreachable.js'
import { buildRevisionsByRoom, startRoomReceiver } from '../../support/servers/room-receiver.js'
import { eventually } from '../../support/service/world.js'
import { setUpWebhookSteps } from '../../support/steps/webhook-steps.js'

describe('moving a webhook', () => {
  const { world, requestAs, put, post, getWebhook, rename, listEvents, startReceiver } = setUpWebhookSteps()
  afterEach(async () => {
    for (const { name } of (await requestAs('operator', 'get').expect(200)).body.items) {
      await requestAs('operator', 'delete', `/${name}`).expect(204)
    }
  })

  /** Creates a webhook whose receiver fails, and records three events in each of five rooms. */
  const createFailingWebhook = async (name: string, respond: Parameters<typeof startReceiver>[0], settings: object = {}) => {
    const former = await startReceiver(respond)
    const { secret } = (await put(name, { url: former.url, from: 'now', ...settings }).expect(201)).body
    await post(`${name}/pause`).expect(200)
    const roomIds = [1, 2, 3, 4, 5].map((number) => `${name}-${number}`)
    for (const roomId of roomIds) {
      await rename(roomId, 3)
    }
    await post(`${name}/resume`).expect(200)
    return { former, secret, roomIds }
  }
  const waitForWebhook = (name: string, predicate) => eventually(() => getWebhook(name), predicate)
  const waitForBlockedRooms = (name: string) => waitForWebhook(name, ({ waitingRooms }) => waitingRooms.length === 5)
  const expectMoveToDeliverAll = async (name: string, roomIds: readonly string[]) => {
    const receiver = await startRoomReceiver()
    const { body } = await post(`${name}/move`, { url: receiver.url }).expect(200)
    expect(body).toMatchObject({ url: receiver.url, state: 'active', why: null, waitingRooms: [] })
    expect(body).not.toHaveProperty('secret')
    await waitForWebhook(name, ({ lag }) => lag === 0)
    expect(receiver.getRevisionsByRoom()).toEqual(buildRevisionsByRoom(roomIds, 3))
    return receiver
  }

  it.each([{}, { batch: 4 }])('delivers the events of five blocked rooms in order, with the settings %o', async (settings) => {
    const name = `blocked${Object.keys(settings).length}`
    const { roomIds } = await createFailingWebhook(name, () => 404, settings)
    await waitForBlockedRooms(name)
    await expectMoveToDeliverAll(name, roomIds)
  })

  it('resumes a webhook that a 410 has paused', async () => {
    const { roomIds } = await createFailingWebhook('gone', () => 410)
    await waitForWebhook('gone', ({ state }) => state === 'paused')
    await expectMoveToDeliverAll('gone', roomIds)
  })

  it('resumes a webhook that a client has paused', async () => {
    const { roomIds } = await createFailingWebhook('paused', () => 404)
    await waitForBlockedRooms('paused')
    await post('paused/pause').expect(200)
    await expectMoveToDeliverAll('paused', roomIds)
  })

  it('does not wait for the Retry-After of the former URL', async () => {
    const { roomIds } = await createFailingWebhook('throttled', () => ({ status: 503, headers: { 'retry-after': '3600' }, body: '' }))
    await waitForWebhook('throttled', ({ waitingRooms }) => waitingRooms.length > 0)
    await expectMoveToDeliverAll('throttled', roomIds)
  })

  it.each([204, 410, 503])('ignores a %i that the former URL sends after the move', async (status) => {
    const name = `in-flight-${status}`
    const moved = Promise.withResolvers<void>()
    const { former, roomIds } = await createFailingWebhook(name, async () => {
      await moved.promise
      return { status, headers: { 'retry-after': '3600' }, body: '' }
    })
    await eventually(() => former.deliveries.length >= 5)
    const receiver = await startRoomReceiver()

    await post(`${name}/move`, { url: receiver.url }).expect(200)
    moved.resolve()

    expect(await waitForWebhook(name, ({ lag, state }) => lag === 0 || state !== 'active')).toMatchObject({ state: 'active' })
    expect(receiver.getRevisionsByRoom()).toEqual(buildRevisionsByRoom(roomIds, 3))
  })

  it('signs with the current secret, and with a rotated one that is still valid', async () => {
    const { secret, roomIds } = await createFailingWebhook('signed', () => 404)
    const { body: rotation } = await post('signed/secret').expect(200)

    const { deliveries } = await expectMoveToDeliverAll('signed', roomIds)

    for (const key of [secret, rotation.secret]) {
      expect(new Webhook(key).verify(deliveries[0]!.body, deliveries[0]!.headers as Record<string, string>)).toHaveProperty('id')
    }
  })

  it('keeps the new URL and the position through every other action and a restart', async () => {
    const [former, receiver] = [await startReceiver(), await startReceiver(() => 500)]
    await rename('kept', 2)
    const [first, second] = await listEvents('kept')
    await put('kept', { url: `${former.url}/first`, roomId: 'kept', from: second!.cursor }).expect(201)
    await post('kept/move', { url: receiver.url }).expect(200)
    const actions = { seek: { to: first!.cursor }, skip: { cursor: second!.cursor }, secret: {}, pause: {}, resume: {}, test: {} }

    for (const [action, body] of Object.entries(actions)) {
      await post(`kept/${action}`, body).expect(200)
      expect([action, (await getWebhook('kept')).url]).toEqual([action, receiver.url])
    }
    await world().restart({ API_KEYS_FILE: `${world().directory}/owners.json` })

    expect(await getWebhook('kept')).toMatchObject({ url: receiver.url, roomId: 'kept', position: second!.cursor })
    expect(receiver.deliveries.map(({ body }) => JSON.parse(body).type)).toContain('room-ledger.Test')
    expect(former.deliveries).toEqual([])
  })

  it('compares a later PUT with the current URL, also after a move to the same URL or back', async () => {
    const { url } = await startReceiver()
    const [first, second] = [`${url}/first`, `${url}/second`]
    const putUrl = (target: string, batch = 2) => put('compared', { url: target, roomId: 'compared', from: 'now', batch })
    await putUrl(first).expect(201)

    for (const [current, other] of [
      [second, first],
      [second, first],
      [first, second],
    ] as const) {
      await post('compared/move', { url: current }).expect(200)
      expect((await putUrl(current).expect(200)).body.url).toBe(current)
      await putUrl(current, 3).expect(409)
      const { detail } = (await putUrl(other).expect(409)).body
      expect(detail).toMatch(/POST \/v1\/webhooks\/compared\/move.*Deleting a webhook drops its undelivered events/)
      expect(detail).not.toContain(url)
    }
  })

  it('does not pass the new URL on to a later webhook of the same name', async () => {
    const { url } = await startReceiver()
    await put('reused', { url, roomId: 'reused', from: 'now' }).expect(201)
    await post('reused/move', { url: `${url}/moved` }).expect(200)
    await requestAs('analytics', 'delete', '/reused').expect(204)

    await post('reused/move', { url }).expect(404)
    expect((await put('reused', { url, roomId: 'reused', from: 'now' }).expect(201)).body.url).toBe(url)
  })

  it('is allowed only for the owner, and for an administrator who may read events', async () => {
    const { url } = await startReceiver()
    await put('owned', { url, roomId: 'owned', from: 'now' }).expect(201)
    const { body: before } = await post('owned/pause').expect(200)
    const moveAs = (key: string) => requestAs(key, 'post', '/owned/move').send({ url: `${url}?token=only-for-us` })

    await moveAs('warehouse').expect(403)
    await moveAs('admin').expect(403)

    expect(await getWebhook('owned')).toEqual(before)
    const denials = (await world().store.events('auditAccess')).filter(({ data }) => data['path'] === '/v1/webhooks/owned/move')
    expect(denials).toHaveLength(2)
    expect(JSON.stringify(denials.map(({ data, metadata }) => [data, metadata]))).not.toContain('only-for-us')
    await moveAs('operator').expect(200)
    expect(await getWebhook('owned')).toMatchObject({ url: `${url}?token=only-for-us`, createdBy: before.createdBy })
  })

  it.each([
    ['is not a URL', 'nowhere', 400],
    ['is missing', undefined, 400],
    ['is not a string', 7, 400],
    ['is too long', `http://${closedAddress}/${'a'.repeat(2_000)}`, 400],
    ['has another scheme', `ftp://${closedAddress}/`, 422],
    ['has a password', `http://user:password@${closedAddress}/`, 422],
    ['has a host that DELIVERY_ALLOW lacks', `https://${closedAddress.replace('127.0.0.1', 'localhost')}/`, 422],
  ])('rejects a URL that %s as PUT does, and changes nothing', async (_, url, status) => {
    await put('unchanged', { url: (await startReceiver()).url, roomId: 'unchanged', from: 'now' }).expect(201)
    const { body: before } = await post('unchanged/pause').expect(200)

    const { type, detail, errors } = (await put('rejected', { url, from: 'now' }).expect(status)).body

    expect((await post('unchanged/move', { url }).expect(status)).body).toMatchObject({ type, detail, errors })
    expect(await getWebhook('unchanged')).toEqual(before)
  })

  it('rejects any setting other than the URL', async () => {
    const { url } = await startReceiver()
    await put('only-url', { url, roomId: 'only-url', from: 'now' }).expect(201)

    expect((await post('only-url/move', { url, batch: 10 }).expect(400)).body.errors).toHaveProperty('batch')
  })

  it("loses nothing when `batch` is changed with the reference's steps while rooms are blocked", async () => {
    const timeBeforeFailures = new Date().toISOString()
    const { secret, roomIds } = await createFailingWebhook('recreated', () => 400)
    await waitForBlockedRooms('recreated')
    const receiver = await startRoomReceiver()

    await requestAs('analytics', 'delete', '/recreated').expect(204)
    await put('recreated', { url: receiver.url, from: timeBeforeFailures, types: ['RoomUpdated'], batch: 10, secret }).expect(201)

    await waitForWebhook('recreated', ({ lag }) => lag === 0)
    expect(receiver.getRevisionsByRoom()).toMatchObject(buildRevisionsByRoom(roomIds, 3))
  })
})
