import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { downloadAndVerifyExport } from '../../support/checks/export-verification.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { realServerUrl } from '../../support/service/test-store.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

/** The double delays every commit. On a real server, only a small share of the conflicts arrive during a commit. */
const rounds = realServerUrl ? 150 : 4
const run = randomUUID().slice(0, 8)
const start = Date.now() - 600_000
const settings = { LIVE_RECORD_ON_AIR: 'true', LIVE_CALLBACK_KEEP: `Live.Kept${run}`, LIVE_CALLBACK_INBOX_MB: '0' }

describe('two instances that write to the same stream', () => {
  let first: World
  let second: World
  beforeAll(async () => {
    first = await createWorld(settings, {}, 'eventstoredb')
    // Another secret under the same key ID would count as a rotation.
    const shared = { ...first.store.env, LIVE_BASE_URL: first.sandbox.url, API_KEYS_FILE: join(first.directory, 'keys.json') }
    const world = await createWorld({ ...settings, ...shared }, {}, 'sqlite')
    const { secret } = first
    second = { ...world, secret, api: (method, path) => world.api(method, path).set('Authorization', `Bearer ${secret}`) }
    first.store.double?.faults.always({ on: 'append', kind: 'late-commit', ms: 30 })
  })
  afterAll(async () => {
    await second?.close()
    await first?.close()
  })
  const onBoth = <Result>(act: (world: World, index: number) => PromiseLike<Result>) => Promise.all([first, second].map(act))

  it.each([
    [
      `room-${run}`,
      (n: number) => ({
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        RoomId: run,
        OriginalOwner_Account: `host${n}`,
        CurrentOwner_Account: `host${n + 1}`,
        EventTime: start + n,
      }),
    ],
    [`onAir-${run}`, (n: number) => buildSeatsCallback(run, { 0: `host${n}` }, start + n)],
    [`callbackKept-Live.Kept${run}`, (n: number) => ({ CallbackCommand: `Live.Kept${run}`, EventTime: start + n })],
    [`callbackQuarantine-Live.Unknown${run}`, (n: number) => ({ CallbackCommand: `Live.Unknown${run}`, EventTime: start + n })],
  ])('store each callback once (stream %#)', async (stream, buildCallback) => {
    await sendCallbacks(second, buildCallback(0))
    for (let round = 1; round <= rounds; round += 1) {
      // The second instance misses one event, so its next append conflicts and is not mistaken for a retry.
      await sendCallbacks(first, buildCallback(2 * round - 1))
      await onBoth((world, index) => delay(index).then(() => sendCallbacks(world, buildCallback(2 * round))))
    }
    expect(await first.store.events(stream)).toHaveLength(2 * rounds + 1)
  })

  it('record one request for an idempotency key, and reject the key for another command', async () => {
    const create = (world: World, roomId: string, key: string) => createRoomSteps(world).create(roomId).set('Idempotency-Key', key)
    const repeats = await onBoth((world) => create(world, `same${run}`, `same${run}`))
    expect(repeats.map(({ ok }) => ok)).toEqual([true, true])
    expect((await first.store.events(`room-same${run}`)).filter(({ type }) => type === 'RoomCreationRequested')).toHaveLength(1)

    const rivals = await onBoth((world, index) => create(world, `other${index}${run}`, `other${run}`))
    expect(rivals.filter(({ status }) => status === 422)).toHaveLength(1)
  })

  it.each([
    ['consumers', {}],
    ['webhooks', { url: 'https://hooks.example/never-called', roomId: 'no-such-room' }],
  ])('give a name to only one of two %s', async (resource, body) => {
    for (let round = 0; round < Math.min(rounds, 20); round += 1) {
      const path = `/v1/${resource}/n${run}${round}`
      const types = ['RoomCreated', 'RoomDestroyed']
      const responses = await onBoth((world, index) => world.api('put', path).send({ ...body, from: 'now', types: [types[index]] }))
      expect(responses.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([201, 409])
      await first.api('delete', path).expect(204)
    }
  })

  it("keep the later of two acknowledgments as a consumer's position", async () => {
    const path = `/v1/consumers/acks${run}`
    await first
      .api('put', path)
      .send({ from: 'now', types: ['RoomDestroyed'] })
      .expect(201)
    await sendCallbacks(first, buildDestroyCallback(`a${run}`, start), buildDestroyCallback(`b${run}`, start))
    const readEvents = async () => (await first.api('get', `${path}/events`)).body.events
    const events = await eventually(readEvents, ({ length }) => length === 2)
    await onBoth((world, index) => world.api('post', `${path}/ack`).send({ cursor: events[index].cursor }))
    expect(await readEvents()).toEqual([])
  })

  it('log each audit request once, and sign checkpoints that verify', async () => {
    const reports = await onBoth((world) => downloadAndVerifyExport(world, `?roomId=${run}`))
    expect(reports).toMatchObject([{ ok: true }, { ok: true }])
    const readLog = async () => (await first.api('get', `/v1/audit/access-log?roomId=${run}`)).body.items
    expect((await readLog()).filter(({ call }: { call: string }) => call.includes('export'))).toHaveLength(2)
  })

  it('complete two erasures under different aliases', async () => {
    await onBoth((world, index) =>
      sendCallbacks(
        world,
        buildCreateCallback(`e${index}${run}`, `person${index}${run}`, start),
        buildDestroyCallback(`e${index}${run}`, start + 9),
      ),
    )
    await onBoth((world, index) =>
      world
        .api('post', '/v1/erasures')
        .send({ account: `person${index}${run}`, reason: 'Request' })
        .expect(202),
    )
    const owners = await onBoth(async (world, index) => (await createRoomSteps(world).getRoom(`e${index}${run}`)).owner)
    expect(owners).toEqual([expect.stringMatching(/^erased:/), expect.stringMatching(/^erased:/)])
    expect(owners[0]).not.toBe(owners[1])
  })
})
