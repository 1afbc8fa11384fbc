import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('a command endpoint', () => {
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  it('returns 200 if the client waits for a slow callback, and returns 202 immediately if the client does not wait', async () => {
    await steps.prepare('change-owner', 'wait')
    await steps.setFaults({ delayMs: 1500 })
    const withWait = await steps.changeOwner('wait', 'ben').set('Prefer', 'respond-async, wait=10')
    expect(withWait.status).toBe(200)
    expect(withWait.body).toMatchObject({ status: 'confirmed', confirmation: { source: 'callback' } })
    const withoutWait = await steps.changeOwner('wait', 'carla').set('Prefer', 'wait=0')
    expect(withoutWait.status).toBe(202)
    expect(withoutWait.body).toMatchObject({ status: 'accepted', confirmation: null })
    expect((await steps.getRoom('wait')).pendingOperations).toMatchObject([
      { operationId: withoutWait.body.operationId, kind: 'change-owner' },
    ])
    expect((await steps.waitForOutcome(withoutWait.body.operationId)).status).toBe('confirmed')
    await steps.setFaults({ drop: 1 })
    const timedOut = await steps.changeOwner('wait', 'dora').set('Prefer', 'wait=1')
    expect(timedOut.status).toBe(202)
    expect(timedOut.body.status).toBe('accepted')
    await steps.setFaults()
  })

  it('accepts If-Match: * for a known room, and does not call the vendor for an unknown one', async () => {
    const unknownRoom = await steps.changeOwner('star', 'ben').set('If-Match', '*')
    expect([unknownRoom.status, unknownRoom.body.type]).toEqual([412, '/problems/precondition-failed'])
    expect((await world.api('get', '/v1/rooms/star/operations')).body.items).toEqual([])
    await steps.prepare('change-owner', 'star')
    expect((await steps.changeOwner('star', 'ben').set('If-Match', '*').set('Prefer', 'wait=10')).status).toBe(200)
    expect((await steps.changeOwner('star', 'carla').set('If-Match', '"99", "0"')).status).toBe(412)
    expect((await steps.changeOwner('star', 'carla').set('If-Match', 'W/"1"')).status).toBe(412)
  })

  it('stores On-Behalf-Of in the operation and owner history, and rejects an overlong or unauthorized value', async () => {
    await steps.prepare('change-owner', 'behalf')
    const ownerChange = await steps.changeOwner('behalf', 'ben').set('On-Behalf-Of', 'zoe@support').set('Prefer', 'wait=10')
    const requestedBy = { kind: 'apiKey', id: 'all', onBehalfOf: 'zoe@support' }
    expect(ownerChange.body.requestedBy).toEqual(requestedBy)
    const trail = (await world.api('get', `/v1/rooms/behalf/owners?minPosition=${ownerChange.body.position}`)).body
    expect(trail.items.at(-1)).toMatchObject({ to: 'ben', requestedBy })
    const overlong = await steps.changeOwner('behalf', 'ben').set('On-Behalf-Of', 'x'.repeat(129))
    expect([overlong.status, Object.keys(overlong.body.errors)]).toEqual([400, ['On-Behalf-Of']])
    expect((await world.reader('get', '/v1/rooms').set('On-Behalf-Of', 'Zoe')).status).toBe(403)
  })
})

describe('a service with optional command and callback settings', () => {
  const secret = 'kept-secret.of-the-path'
  const keptCommand = 'Live.CallbackAfterEndBattle'
  let world: World
  let steps: ReturnType<typeof createRoomSteps>
  beforeAll(async () => {
    world = await createWorld({ REQUIRE_REASON: 'true', LIVE_CALLBACK_PATH_SECRET: secret, LIVE_CALLBACK_KEEP: keptCommand })
    steps = createRoomSteps(world)
  })
  afterAll(() => world.close())

  const buildCreateCallback = (RoomId: string) => ({
    CallbackCommand: 'Live.CallbackAfterCreateRoom',
    Operator_Account: 'anna',
    RoomInfo: { RoomId, RoomName: 'Name', RoomType: 'Live', Owner_Account: 'anna' },
    EventTime: 1_774_546_156_000,
  })
  const countRejectedCallbacks = async (): Promise<number> =>
    Number(/live_callbacks_total\{[^}]*result="refused"[^}]*\} (\d+)/.exec((await world.anonymous.get('/metrics')).text)?.[1] ?? 0)

  it('rejects a command that has no reason when REQUIRE_REASON is set, and does not consume its Idempotency-Key', async () => {
    for (const command of [
      steps.create('why'),
      steps.update('why', { roomName: 'x' }),
      steps.changeOwner('why', 'ben'),
      steps.destroy('why'),
    ]) {
      const response = await command.set('Idempotency-Key', 'why-1')
      expect([response.status, Object.keys(response.body.errors)]).toEqual([400, ['reason']])
    }
    expect((await steps.create('why', { reason: '   ' })).status).toBe(400)
    // The confirmation arrives at the path with the secret, which is where this sandbox sends its callbacks.
    const creation = await steps.create('why', { reason: 'opening' }).set('Idempotency-Key', 'why-1').set('Prefer', 'wait=10')
    expect(creation.body).toMatchObject({ status: 'confirmed', reason: 'opening', confirmation: { source: 'callback' } })
    const misplaced = await world.api('delete', '/v1/rooms/why').send({ reason: 'closing time' }).expect(400)
    expect(misplaced.body.detail).toMatch(/^reason .* only query parameters/)
    const deletion = await world.api('delete', '/v1/rooms/why?reason=closing%20time').set('Prefer', 'wait=10')
    expect(deletion.body).toMatchObject({ status: 'confirmed', reason: 'closing time' })
  })

  it.each([
    '/callbacks/live',
    '/callbacks/live/',
    '/callbacks/%6Cive',
    '/callbacks/%6Cive/',
    '/callbacks/%6Cive/wrong',
    '/%63allbacks/live/wrong',
    '/callbacks//live',
    '/callbacks/./live',
    '/callbacks/live//',
    '/callbacks/live/%00',
    '/callbacks/live/%zz',
    '/callbacks/live/kept-secret%2e1x',
    `/callbacks/live/${secret}/`,
    `/callbacks/live/${secret}/more`,
    `/callbacks/live/${secret}%2Fmore`,
    `/CALLBACKS/live/${secret}`,
    `/callbacks/live;${secret}`,
  ])('does not store a signed callback that is sent to %s instead of the secret callback path', async (path) => {
    const before = await countRejectedCallbacks()
    const response = await world.callback(buildCreateCallback('intruder'), { path })
    expect([400, 403, 404]).toContain(response.status)
    expect(response.headers['content-type']).toContain('application/problem+json')
    expect((await steps.getRoom('intruder')).status).toBe(404)
    expect((await countRejectedCallbacks()) - before).toBe(response.status === 403 ? 1 : 0)
  })

  it('accepts a percent-encoded path secret', async () => {
    await world.callback(buildCreateCallback('spelled'), { path: `/callbacks/live/kept%2Dsecret.of-the-path` }).expect(200)
    await world.callback(buildCreateCallback('spelled'), { path: `/callbacks/%6Cive/${secret}` }).expect(200)
    expect(await steps.getRoom('spelled')).toMatchObject({ owner: 'anna' })
  })

  it('stores only the callback types listed in LIVE_CALLBACK_KEEP, in full and without duplicates', async () => {
    const path = `/callbacks/live/${secret}`
    const battle = { CallbackCommand: keptCommand, RoomId: 'battles', Operator_Account: 'anna' }
    for (let i = 0; i < 2; i += 1) {
      await world.callback(battle, { path }).expect(200, { ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 0 })
    }
    await world.callback({ ...battle, CallbackCommand: 'Live.CallbackAfterStartBattle' }, { path }).expect(200)
    const events = await world.store.events('callbackKept-')
    expect(events).toMatchObject([
      { stream: `callbackKept-${keptCommand}`, type: 'CallbackKept', metadata: { callback: { body: JSON.stringify(battle) } } },
    ])
  })

  it('accepts callbacks only from LIVE_CALLBACK_ALLOWED_IPS', async () => {
    const path = `/callbacks/live/${secret}`
    await world.restart({ LIVE_CALLBACK_ALLOWED_IPS: '10.0.0.0/8,2001:db8::/32' })
    const response = await world.callback(buildCreateCallback('elsewhere'), { path }).set('X-Forwarded-For', '10.0.0.1')
    expect([response.status, response.body.type]).toEqual([403, '/problems/forbidden'])
    expect((await steps.getRoom('elsewhere')).status).toBe(404)
    await world.restart({ LIVE_CALLBACK_ALLOWED_IPS: '10.0.0.0/8,127.0.0.0/8' })
    await world.callback(buildCreateCallback('elsewhere'), { path }).expect(200)
    expect(await steps.getRoom('elsewhere')).toMatchObject({ owner: 'anna' })
  })
})
