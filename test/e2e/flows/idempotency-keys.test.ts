import { createHash } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import request from 'supertest'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { createRelay, type Relay } from '../../chaos/harness/relay.js'
import { commandKinds, createRoomSteps, vendorApiByCommand } from '../../support/steps/room-steps.js'
import { createFlowWorld } from '../../support/service/flow-world.js'
import type { World } from '../../support/service/world.js'

describe('an Idempotency-Key', () => {
  let world: World
  let relay: Relay
  let steps: ReturnType<typeof createRoomSteps>
  const uniqueRoomId = (name: string): string => `${world.startedAt}-${name}`
  const otherSecret = 'another-secret'
  const changeOwnerWithOtherKey = (url: string, roomId: string, key: string) =>
    request(url)
      .put(`/v1/rooms/${encodeURIComponent(roomId)}/owner`)
      .set('Authorization', `Bearer ${otherSecret}`)
      .set('Idempotency-Key', key)
      .send({ newOwner: 'carla' })
  const countVendorWrites = (): number => relay.exchanges.filter(({ path }) => !path.includes('/get_')).length

  beforeAll(async () => {
    relay = await createRelay(() => world.sandbox.url)
    world = await createFlowWorld({
      LIVE_BASE_URL: relay.url,
      CONFIRMATION_TIMEOUT_MS: '300',
    })
    steps = createRoomSteps(world)
    const file = join(world.directory, 'keys.json')
    const sha256 = createHash('sha256').update(otherSecret).digest('hex')
    const scopes = ['rooms:command']
    await writeFile(file, JSON.stringify([...JSON.parse(await readFile(file, 'utf8')), { id: 'other', sha256, scopes }]))
    await world.restart()
  })
  afterEach(() => steps.setFaults())
  afterAll(async () => {
    await world.close()
    await relay.close()
  })

  it.each([
    ['confirmed', {}],
    ['refused', { failWith: 100002 }],
    ['left without an answer', { acceptThenTimeout: 1 }],
    ['never done', { timeout: 1 }],
  ] as const)('prevents a command from running again when it is resent after a restart (first attempt: %s)', async (name, faults) => {
    const rooms = commandKinds.map((kind) => ({ kind, roomId: uniqueRoomId(`${name.length}-${kind}`) }))
    for (const { kind, roomId } of rooms) {
      await steps.prepare(kind, roomId)
    }
    // The short timeout is used only when no response will come, because any call can be this slow on a busy machine.
    if ('timeout' in faults || 'acceptThenTimeout' in faults) {
      await world.restart({ LIVE_TIMEOUT_MS: '500' })
    }
    await steps.setFaults({ ...faults, commands: Object.values(vendorApiByCommand) })
    const send = async () => {
      const responses = await Promise.all(rooms.map(({ kind, roomId }) => steps.sendCommand(kind, roomId).set('Idempotency-Key', roomId)))
      return responses.map(({ body }) => body.operationId as string)
    }
    const operationIds = await send()
    expect(new Set(operationIds).size).toBe(4)
    for (const operationId of operationIds) {
      await steps.waitForOutcome(operationId)
    }
    await steps.setFaults()
    const before = countVendorWrites()
    await world.restart()
    expect(await send()).toEqual(operationIds)
    expect(countVendorWrites()).toBe(before)
    for (const { roomId } of rooms) {
      const requests = (await world.store.events(`room-${roomId}`)).filter(({ type }) => type.endsWith('Requested'))
      expect(new Set(requests.map(({ data }) => data['operationId'])).size).toBe(requests.length)
    }
  })

  it('causes a 422 and has no side effects if it is reused after a restart with a different body, reason, room, or command', async () => {
    const [firstRoomId, secondRoomId] = [uniqueRoomId('body'), uniqueRoomId('body-2')]
    for (const roomId of [firstRoomId, secondRoomId]) {
      await steps.prepare('update-room', roomId)
    }
    const key = { 'Idempotency-Key': uniqueRoomId('key') }
    await steps
      .update(firstRoomId, { roomName: 'x', category: [1] })
      .set(key)
      .set('Prefer', 'wait=30')
      .expect(200)
    await world.restart()
    const before = countVendorWrites()
    await steps
      .update(firstRoomId, { roomName: 'y', category: [1] })
      .set(key)
      .expect(422)
    await steps
      .update(firstRoomId, { roomName: 'x', category: [1], reason: 'why' })
      .set(key)
      .expect(422)
    await steps
      .update(secondRoomId, { roomName: 'x', category: [1] })
      .set(key)
      .expect(422)
    await steps.destroy(firstRoomId).set(key).expect(422)
    expect(countVendorWrites()).toBe(before)
    // The order of the fields does not matter.
    await steps
      .update(firstRoomId, { category: [1], roomName: 'x' })
      .set(key)
      .expect(200)
    expect(countVendorWrites()).toBe(before)
  })

  it('starts a separate operation when another credential uses it', async () => {
    const roomId = uniqueRoomId('two')
    await steps.prepare('change-owner', roomId)
    const firstResponse = await steps.changeOwner(roomId, 'ben').set('Idempotency-Key', roomId)
    const otherKeyResponse = await changeOwnerWithOtherKey(world.url, roomId, roomId)
    expect(otherKeyResponse.status).toBeLessThan(300)
    expect(otherKeyResponse.body.operationId).not.toBe(firstResponse.body.operationId)
  })

  it('causes a 422 if it is reused with a different or missing On-Behalf-Of user, and the second request is not stored', async () => {
    const roomId = uniqueRoomId('person')
    await steps.prepare('change-owner', roomId)
    const changeOwner = (onBehalfOf?: string) => {
      const command = steps.changeOwner(roomId, 'ben').set('Idempotency-Key', roomId)
      return onBehalfOf === undefined ? command : command.set('On-Behalf-Of', onBehalfOf)
    }
    const first = await changeOwner('alice')
    expect(first.status).toBeLessThan(300)
    for (const otherUser of ['bob', 'Alice', undefined]) {
      expect([otherUser, (await changeOwner(otherUser).expect(422)).body]).toMatchObject([
        otherUser,
        { type: '/problems/idempotency-key-reused' },
      ])
    }
    // The encoding of the name does not matter.
    expect((await changeOwner('%61lice')).body).toMatchObject({ operationId: first.body.operationId, requestedBy: { onBehalfOf: 'alice' } })
  })

  it('is not consumed by a request with invalid headers', async () => {
    const roomId = uniqueRoomId('headers')
    const create = () => steps.create(roomId).set('Idempotency-Key', roomId)
    await create().set('On-Behalf-Of', 'x'.repeat(129)).expect(400)
    await create()
      .set('On-Behalf-Of', ['alice', 'bob'] as unknown as string)
      .expect(400)
    await create().set('If-Match', '4').expect(400)
    await create().set('On-Behalf-Of', 'bob').set('Prefer', 'wait=30').expect(200)
  })

  it('is not consumed by a malformed request', async () => {
    const roomId = uniqueRoomId('bad')
    await steps
      .create(roomId, { category: [1, 2, 3, 4] })
      .set('Idempotency-Key', roomId)
      .expect(400)
    await steps.create(roomId, { unknown: 1 }).set('Idempotency-Key', roomId).expect(400)
    await steps.create(roomId).set('Idempotency-Key', roomId).set('Prefer', 'wait=30').expect(200)
  })
})
