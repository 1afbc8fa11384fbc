import { createHash } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import request from 'supertest'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { startService } from '../../../apps/service/src/startup/start.js'
import { createRelay, type Relay } from '../../support/chaos/relay.js'
import { settingsFor } from '../../support/settings-for.js'
import { commandKinds, stepsIn, vendorApi } from '../../support/steps.js'
import { engineUnderTest } from '../../support/test-store.js'
import { createWorld, type World } from '../../support/world.js'

describe('an Idempotency-Key', () => {
  let world: World
  let line: Relay
  let steps: ReturnType<typeof stepsIn>
  const room = (name: string): string => `${world.startedAt}-${name}`
  const otherSecret = 'another-secret'
  const giveAsOther = (url: string, roomId: string, key: string) =>
    request(url)
      .put(`/v1/rooms/${encodeURIComponent(roomId)}/owner`)
      .set('Authorization', `Bearer ${otherSecret}`)
      .set('Idempotency-Key', key)
      .send({ newOwner: 'carla' })
  const writes = (): number => line.exchanges.filter(({ path }) => !path.includes('/get_')).length

  beforeAll(async () => {
    line = await createRelay(() => world.sandbox.url)
    world = await createWorld({
      LIVE_BASE_URL: line.url,
      CONFIRMATION_TIMEOUT_MS: '300',
    })
    steps = stepsIn(world)
    const file = join(world.folder, 'keys.json')
    const sha256 = createHash('sha256').update(otherSecret).digest('hex')
    const scopes = ['rooms:command']
    await writeFile(file, JSON.stringify([...JSON.parse(await readFile(file, 'utf8')), { id: 'other', sha256, scopes }]))
    await world.restart()
  })
  afterEach(() => steps.faults())
  afterAll(async () => {
    await world.close()
    await line.close()
  })

  it.each([
    ['confirmed', {}],
    ['refused', { failWith: 100002 }],
    ['left without an answer', { acceptThenTimeout: 1 }],
    ['never done', { timeout: 1 }],
  ] as const)('prevents a command from running again when it is resent after a restart (first attempt: %s)', async (name, faults) => {
    const rooms = commandKinds.map((kind) => ({ kind, roomId: room(`${name.length}-${kind}`) }))
    for (const { kind, roomId } of rooms) {
      await steps.prepare(kind, roomId)
    }
    // The short timeout is used only when no response will come, because any call can be this slow on a busy machine.
    if ('timeout' in faults || 'acceptThenTimeout' in faults) {
      await world.restart({ LIVE_TIMEOUT_MS: '500' })
    }
    await steps.faults({ ...faults, commands: Object.values(vendorApi) })
    const send = async () => {
      const answers = await Promise.all(rooms.map(({ kind, roomId }) => steps.command(kind, roomId).set('Idempotency-Key', roomId)))
      return answers.map(({ body }) => body.operationId as string)
    }
    const first = await send()
    expect(new Set(first).size).toBe(4)
    for (const operationId of first) {
      await steps.ended(operationId)
    }
    await steps.faults()
    const before = writes()
    await world.restart()
    expect(await send()).toEqual(first)
    expect(writes()).toBe(before)
    for (const { roomId } of rooms) {
      const requests = (await world.store.events(`room-${roomId}`)).filter(({ type }) => type.endsWith('Requested'))
      expect(new Set(requests.map(({ data }) => data['operationId'])).size).toBe(requests.length)
    }
  })

  it('causes a 422 and has no side effects if it is reused after a restart with a different body, reason, room, or command', async () => {
    const [one, other] = [room('body'), room('body-2')]
    for (const roomId of [one, other]) {
      await steps.prepare('update-room', roomId)
    }
    const key = { 'Idempotency-Key': room('key') }
    await steps
      .update(one, { roomName: 'x', category: [1] })
      .set(key)
      .set('Prefer', 'wait=10')
      .expect(200)
    await world.restart()
    const before = writes()
    await steps
      .update(one, { roomName: 'y', category: [1] })
      .set(key)
      .expect(422)
    await steps
      .update(one, { roomName: 'x', category: [1], reason: 'why' })
      .set(key)
      .expect(422)
    await steps
      .update(other, { roomName: 'x', category: [1] })
      .set(key)
      .expect(422)
    await steps.destroy(one).set(key).expect(422)
    expect(writes()).toBe(before)
    // The order of the fields does not matter.
    await steps
      .update(one, { category: [1], roomName: 'x' })
      .set(key)
      .expect(200)
    expect(writes()).toBe(before)
  })

  it('starts a separate operation when another credential uses it', async () => {
    const roomId = room('two')
    await steps.prepare('change-owner', roomId)
    const mine = await steps.giveTo(roomId, 'ben').set('Idempotency-Key', roomId)
    const theirs = await giveAsOther(world.url, roomId, roomId)
    expect(theirs.status).toBeLessThan(300)
    expect(theirs.body.operationId).not.toBe(mine.body.operationId)
  })

  it('causes a 422 if it is reused with a different or missing On-Behalf-Of user, and the second request is not stored', async () => {
    const roomId = room('person')
    await steps.prepare('change-owner', roomId)
    const give = (onBehalfOf?: string) => {
      const command = steps.giveTo(roomId, 'ben').set('Idempotency-Key', roomId)
      return onBehalfOf === undefined ? command : command.set('On-Behalf-Of', onBehalfOf)
    }
    const first = await give('alice')
    expect(first.status).toBeLessThan(300)
    for (const other of ['bob', 'Alice', undefined]) {
      expect([other, (await give(other).expect(422)).body]).toMatchObject([other, { type: '/problems/idempotency-key-reused' }])
    }
    // The encoding of the name does not matter.
    expect((await give('%61lice')).body).toMatchObject({ operationId: first.body.operationId, requestedBy: { onBehalfOf: 'alice' } })
  })

  it('is not consumed by a request with invalid headers', async () => {
    const roomId = room('headers')
    const create = () => steps.create(roomId).set('Idempotency-Key', roomId)
    await create().set('On-Behalf-Of', 'x'.repeat(129)).expect(400)
    await create()
      .set('On-Behalf-Of', ['alice', 'bob'] as unknown as string)
      .expect(400)
    await create().set('If-Match', '4').expect(400)
    await create().set('On-Behalf-Of', 'bob').set('Prefer', 'wait=10').expect(200)
  })

  it('is not consumed by a malformed request', async () => {
    const roomId = room('bad')
    await steps
      .create(roomId, { category: [1, 2, 3, 4] })
      .set('Idempotency-Key', roomId)
      .expect(400)
    await steps.create(roomId, { unknown: 1 }).set('Idempotency-Key', roomId).expect(400)
    await steps.create(roomId).set('Idempotency-Key', roomId).set('Prefer', 'wait=10').expect(200)
  })

  // A SQLite file belongs to one process, so only EventStoreDB can have several instances.
  if (engineUnderTest === 'eventstoredb') {
    it('identifies the same operation on another instance', async () => {
      const roomId = room('instance')
      await steps.prepare('change-owner', roomId)
      const made = await giveAsOther(world.url, roomId, roomId)
      expect(made.status).toBeLessThan(300)
      const before = writes()
      const second = await startService({
        ...settingsFor(world.folder, line.url),
        DATA_DIR: join(world.folder, 'second'),
        ...world.store.env,
        LOG_LEVEL: 'fatal',
      })
      try {
        const again = await giveAsOther(second.url, roomId, roomId)
        expect(again.body.operationId).toBe(made.body.operationId)
        expect(writes()).toBe(before)
      } finally {
        await second.stop()
      }
    })
  }
})
