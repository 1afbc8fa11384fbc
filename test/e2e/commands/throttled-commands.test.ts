import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { commandKinds } from '../../support/steps/room-steps.js'
import { createThrottleSteps, outdated, throttleAtOnce } from '../../support/steps/throttle-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('a command that the vendor throttled', () => {
  let world: World
  let steps: ReturnType<typeof createThrottleSteps>
  beforeAll(async () => {
    world = await createWorld()
    steps = createThrottleSteps(world)
  })
  afterAll(() => world.close())

  const actAndWait = async (action: string, roomId: string, overrides = {}): Promise<void> => {
    const { revision } = await steps.getRoom(roomId)
    await steps.actAtVendor(action, roomId, overrides)
    await expect.poll(async () => (await steps.getRoom(roomId)).revision).toBeGreaterThan(revision)
  }

  it.each(commandKinds)('is sent again with the same key, which then returns the new operation (%s)', async (kind) => {
    const roomId = randomUUID()
    await steps.prepare(kind, roomId)
    const repeat = await steps.sendRejected(() => steps.sendCommand(kind, roomId))

    const retry = await repeat().expect(200)

    expect(retry.body.operationId).not.toBe(repeat.response.body.operationId)
    expect((await repeat().expect(200)).body.operationId).toBe(retry.body.operationId)
    expect(await steps.getOperation(repeat.response.body.operationId)).toMatchObject({ status: 'rejected' })
  })

  it('can be throttled several times, and takes effect once if its retries overlap', async () => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.destroy(roomId), { code: 60007 })
    await steps.setFaults({ failWith: { code: throttleAtOnce, probability: 1 } })
    await repeat().expect(429)
    await steps.setFaults()

    const retries = await Promise.all([repeat().expect(200), repeat().expect(200), repeat().expect(200)])

    expect(repeat.response).toMatchObject({
      headers: { 'retry-after': '1' },
      body: { detail: expect.stringContaining('same Idempotency-Key') },
    })
    expect(new Set(retries.map(({ body }) => body.operationId)).size).toBe(1)
    await expect.poll(() => steps.listStatuses(roomId)).toEqual(['confirmed', 'confirmed', 'rejected', 'rejected'])
  })

  it('needs the same body', async () => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.changeOwner(roomId, 'ben'))
    const sendOtherBody = () => steps.changeOwner(roomId, 'carla').set('Idempotency-Key', repeat.key)

    await sendOtherBody().expect(422)
    await repeat().expect(200)
    await sendOtherBody().expect(422)
  })

  it('checks If-Match again, and can continue with the new tag', async () => {
    const roomId = await steps.openRoom()
    const readEtag = async () => (await world.api('get', `/v1/rooms/${roomId}`)).headers['etag']
    let etag = await readEtag()
    const repeat = await steps.sendRejected(() => steps.changeOwner(roomId, 'ben').set('If-Match', etag))
    await actAndWait('rename', roomId, { roomName: 'Renamed' })

    await repeat().expect(412)
    etag = await readEtag()
    expect((await repeat().expect(200)).body.parameters).toEqual({ newOwner: 'ben' })
  })

  it('does not undo a later change at the vendor, even one that was reverted', async () => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.changeOwner(roomId, 'ben'))
    await actAndWait('transferOwner', roomId, { newOwner: 'carla' })
    await actAndWait('transferOwner', roomId, { account: 'carla', newOwner: 'anna' })

    expect(await repeat()).toMatchObject(outdated)
    expect(await steps.getVendorRoom(roomId)).toMatchObject({ owner: 'anna' })
  })

  it('yields to a later request for the same value, even if that was throttled too', async () => {
    const roomId = await steps.openRoom()
    const repeatFirst = await steps.sendRejected(() => steps.update(roomId, { roomName: 'Older', activityStatus: 1 }))
    const repeatOther = await steps.sendRejected(() => steps.update(roomId, { maxMemberCount: 50 }))
    const repeatLast = await steps.sendRejected(() => steps.update(roomId, { roomName: 'Newer' }))

    expect(await repeatFirst()).toMatchObject(outdated)
    await repeatLast().expect(200)
    await repeatOther().expect(200)
    expect((await steps.getRoom(roomId)).info).toMatchObject({ roomName: 'Newer', maxMemberCount: 50 })
  })

  it.each([
    ["a host's edit", (roomId) => actAndWait('rename', roomId, { roomName: 'Renamed' })],
    ['an update', (roomId) => steps.update(roomId, { notice: 'New' }).set('Prefer', 'wait=10').expect(200)],
    ['a create that finds the room', (roomId) => steps.create(roomId).set('Prefer', 'wait=10').expect(200)],
    ['another throttled destroy', (roomId) => steps.sendRejected(() => steps.destroy(roomId))],
    ['a refused transfer', (roomId) => steps.sendRejected(() => steps.changeOwner(roomId, 'ben'), { code: 100006, status: 409 })],
  ])('still destroys the room after %s', async (_, interfere) => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.destroy(roomId))
    await interfere(roomId)

    await repeat().expect(200)
    expect(await steps.getRoom(roomId)).toMatchObject({ status: 'destroyed' })
  })

  it('does not yield to a request for the same value that the vendor refused', async () => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.changeOwner(roomId, 'ben'))
    await steps.sendRejected(() => steps.changeOwner(roomId, 'carla'), { code: 100006, status: 409 })

    await repeat().expect(200)
    expect(await steps.getVendorRoom(roomId)).toMatchObject({ owner: 'ben' })
  })

  it.each(['change-owner', 'update-room'])('repeats %s after a create that only found the room', async (kind) => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.sendCommand(kind, roomId))
    await steps.create(roomId).set('Prefer', 'wait=10').expect(200)

    expect((await repeat()).body.status).toBe('confirmed')
  })

  it('does not destroy the next broadcast', async () => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.destroy(roomId))
    await actAndWait('dissolve', roomId)
    await steps.create(roomId).set('Prefer', 'wait=10').expect(200)

    expect(await repeat()).toMatchObject(outdated)
    expect(await steps.getVendorRoom(roomId)).toMatchObject({ status: 'active' })
  })

  it('is not outdated by the late callback of an earlier command', async () => {
    const roomId = await steps.openRoom()
    await steps.setFaults({ drop: 1 })
    await steps.changeOwner(roomId, 'ben').expect(202)
    const repeat = await steps.sendRejected(() => steps.changeOwner(roomId, 'carla'))
    const change = { RoomId: roomId, Operator_Account: 'administrator', OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' }
    const body = { CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: Date.now(), ...change }
    await world.callback(body, { query: { OptPlatform: 'RESTAPI' } }).expect(200)

    await repeat().expect(200)
    expect(await steps.getRoom(roomId)).toMatchObject({ owner: 'carla' })
  })

  it.each([
    [100006, 409],
    [100026, 422],
    [60010, 502],
    [987654, 502],
  ])('differs from the rejection %i, which is replayed with the advice to use a new key', async (code, status) => {
    const roomId = await steps.openRoom()
    const repeat = await steps.sendRejected(() => steps.destroy(roomId), { code, status })

    const { body, headers } = await repeat().expect(status)

    expect(body).toMatchObject({ operationId: repeat.response.body.operationId, detail: expect.stringContaining('new Idempotency-Key') })
    expect(headers).not.toHaveProperty('retry-after')
  })
})
