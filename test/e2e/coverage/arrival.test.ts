import { randomBytes } from 'node:crypto'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { callbackCommands, createLiveEngine } from '#live-engine'
import { signCallback } from '#live-engine/wire'
import { callProgram } from '../../support/programs/call-program.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { startTcpProxy } from '../../support/faults/tcp-proxy.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { adminAccount, createWorld, sdkAppId, secretKey, token, type CallbackOptions, type World } from '../../support/service/world.js'

let world: World
afterEach(async () => {
  await world.close()
  vi.useRealTimers()
})

const get = async (path: string) => (await world.api('get', path).expect(200)).body
const listGaps = async () => (await get('/v1/coverage?briefRestarts=false')).items
const sendCallback = (options?: CallbackOptions) =>
  world.callback(buildCreateCallback(randomBytes(4).toString('hex'), 'anna', Date.now()), options)
const advance = (seconds: number): string => {
  vi.setSystemTime(Date.now() + seconds * 1000)
  return new Date().toISOString()
}
const signAt = (offsetSeconds: number, key = token): CallbackOptions => {
  const RequestTime = String(Math.floor(Date.now() / 1000) + offsetSeconds)
  return { query: { RequestTime, Sign: signCallback(key, RequestTime) } }
}
const poll = <Value>(read: () => Promise<Value>) => {
  return expect.poll(read)
}
const runDoctor = (settings = {}) =>
  callProgram(['doctor'], { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...settings }, world.directory)

const start = async (settings: Record<string, string> = {}): Promise<void> => {
  vi.useFakeTimers({ toFake: ['Date'], shouldAdvanceTime: true, advanceTimeDelta: 1 })
  world = await createWorld(settings)
  await get('/health/ready')
}

/** Waits until readiness, the status, the callback report, and the metric all say the same. */
const expectOutage = async (problem: string | undefined): Promise<void> => {
  await poll(async () => (await get('/v1/callbacks')).outage?.problem).toBe(problem)
  const isOutage = problem !== undefined
  expect((await get('/health/ready')).details.callbacks).toMatchObject({ isOutage, state: problem ?? expect.any(String) })
  expect((await get('/v1/status')).callbacks.unreportedChanges.isOutage).toBe(isOutage)
  expect((await world.anonymous.get('/metrics')).text).toContain(`\nroom_ledger_callback_outage ${Number(isOutage)}\n`)
}

describe('a wrong configuration at the vendor', () => {
  it.each([
    ['other-token', '/callbacks/live', 'another-token'],
    ['other-address', '/another-backend', token],
  ])('is a gap from the last callback to the next: %s', async (problem, path, vendorToken) => {
    await start()
    advance(5)
    await sendCallback().expect(200)
    const from = (await get('/v1/callbacks')).lastReceived.at
    world.sandbox.setCallback(world.url + path, vendorToken)
    advance(75)

    await expectOutage(problem)
    expect(await listGaps()).toEqual([{ from, to: null, cause: 'not-arriving' }])
    await poll(async () => (await runDoctor()).stdout).toContain(`callbacks have not been arriving since ${from}`)

    await world.restart()
    await get('/health/ready')
    advance(1)
    await sendCallback().expect(200)

    expect(await listGaps()).toEqual([{ from, to: (await get('/v1/callbacks')).lastReceived.at, cause: 'not-arriving' }])
    await expectOutage(undefined)
  })
})

it('only warns of a command that is not essential', async () => {
  await start()
  const vendor = createLiveEngine({ baseUrl: world.sandbox.url, sdkAppId, adminAccount, secretKey, timeoutMs: 30_000 })
  onTestFinished(() => vendor.close())
  const commands = Object.values(callbackCommands).filter((command) => command !== callbackCommands.metadataDeleted)
  await vendor.setCallback({ url: `${world.url}/callbacks/live`, commands }, false)

  await poll(async () => (advance(15), await get('/v1/callbacks')).missingCommands).toEqual([callbackCommands.metadataDeleted])
  advance(15)
  await expectOutage(undefined)
  expect(await listGaps()).toEqual([])
  expect((await world.anonymous.get('/metrics')).text).toContain('\nroom_ledger_callback_commands_missing 1\n')
  expect((await runDoctor()).stdout).toMatch(/^note +connection +the vendor does not send Live.CallbackAfterDelMetadata/m)
})

describe('reconciliation', () => {
  it('takes attributes that differ for a warning, and not for an outage', async () => {
    await start()
    const steps = createRoomSteps(world)
    const roomIds = ['hall', 'stage', 'garden']
    await Promise.all(roomIds.map((roomId) => steps.prepare('change-owner', roomId)))
    await steps.setFaults({ drop: 1 })
    advance(5)
    await Promise.all(roomIds.map((roomId) => steps.actAtVendor('update', roomId, { roomName: 'Renamed' })))
    await Promise.all(roomIds.map((roomId) => steps.reconcile(roomId).expect(200)))

    await poll(async () => (await get('/v1/callbacks')).unreportedChanges.lastHour).toBe(roomIds.length)
    await poll(async () => (await runDoctor()).stdout).toMatch(/^note +arrival +.*room attribute/m)
    await expectOutage(undefined)
    expect(await listGaps()).toEqual([])
  })

  const loseTransfers = async (
    roomIds: readonly string[],
    whileLost: (lose: () => Promise<unknown>) => Promise<unknown> = (lose) => lose(),
  ) => {
    await start()
    const steps = createRoomSteps(world)
    await Promise.all(roomIds.map((roomId) => steps.prepare('change-owner', roomId)))
    await steps.setFaults({ drop: 1 })
    const lostAt = advance(5)
    await whileLost(() => Promise.all(roomIds.map((roomId) => steps.actAtVendor('transferOwner', roomId, { newOwner: 'ben' }))))
    await Promise.all(roomIds.map((roomId) => steps.reconcile(roomId).expect(200)))
    await poll(async () => (await get('/v1/callbacks')).unreportedChanges.lastHour).toBe(roomIds.length)
    return lostAt
  }

  it('does not take one lost callback for an outage, however long the silence lasts', async () => {
    await loseTransfers(['hall'])
    await expectOutage(undefined)
    advance(7_200)
    await expectOutage(undefined)
    expect(await listGaps()).toEqual([])
  })

  it('takes several losses for an outage that lasts until the next callback', async () => {
    const lostAt = await loseTransfers(['hall', 'stage', 'garden'])
    await expectOutage('callbacks-missing')
    advance(5)
    await sendCallback().expect(200)

    await expectOutage(undefined)
    const to = (await get('/v1/callbacks')).lastReceived.at
    expect(await listGaps()).toEqual([{ from: expect.toSatisfy((from) => from < lostAt), to, cause: 'not-arriving' }])
  })

  it('does not blame the running service for what a stop lost', async () => {
    await loseTransfers(['hall', 'stage', 'garden'], (lose) => world.restart({}, () => lose().then(() => advance(90))))
    await expectOutage(undefined)
    expect(await listGaps()).toMatchObject([{ cause: 'not-running' }])
  })

  describe('of rooms that were reopened without their create callbacks', () => {
    const roomIds = ['hall', 'stage']
    const actInRooms = (action: string, fields?: object) =>
      Promise.all(roomIds.map((roomId) => createRoomSteps(world).actAtVendor(action, roomId, fields)))
    const waitForRooms = (expected: object) =>
      poll(() => Promise.all(roomIds.map(createRoomSteps(world).getRoom))).toMatchObject(roomIds.map(() => expected))
    /** Returns `overlapsGap` for each broadcast of a room, newest first. */
    const listOverlaps = async (roomId: string) =>
      (await get(`/v1/broadcasts?roomId=${roomId}`)).items.map(({ overlapsGap }) => overlapsGap)

    const endRooms = async (): Promise<void> => {
      await start()
      await actInRooms('create')
      await waitForRooms({ status: 'active' })
      advance(5)
      await actInRooms('dissolve')
      await waitForRooms({ status: 'destroyed' })
    }
    const reopenRooms = async (): Promise<void> => {
      await createRoomSteps(world).setFaults({ drop: 1 })
      await actInRooms('create')
      await createRoomSteps(world).setFaults()
    }
    const checkRooms = async (): Promise<void> => {
      await Promise.all(roomIds.map((roomId) => createRoomSteps(world).reconcile(roomId).expect(200)))
      await poll(async () => (await get('/v1/callbacks')).unreportedChanges.lastHour).toBe(roomIds.length)
      advance(10)
    }

    it.each([
      ['their first callbacks reveal them', { isRenamed: true, isRestarted: false }],
      ['the service was restarted since they ended', { isRenamed: true, isRestarted: true }],
      ['a check finds them first', { isRenamed: false, isRestarted: false }],
    ])('marks only the new broadcasts, if %s', async (_, { isRenamed, isRestarted }) => {
      await endRooms()
      if (isRestarted) {
        await world.restart({}, async () => advance(5))
        await get('/health/ready')
      }
      const startedAt = Date.parse(advance(60))
      await sendCallbacks(world, buildCreateCallback('garden', 'ben', startedAt))
      const endedAt = Date.parse(advance(3_600))
      await sendCallbacks(world, buildDestroyCallback('garden', endedAt))
      advance(5)
      await sendCallback().expect(200)
      advance(2)

      await reopenRooms()
      advance(5)
      if (isRenamed) {
        await actInRooms('update', { roomName: 'Renamed' })
        await world.sandbox.idle()
      }
      await checkRooms()

      await poll(listGaps).toMatchObject([{ cause: 'not-arriving' }])
      expect(Date.parse((await listGaps())[0].from)).toBeGreaterThan(endedAt)
      expect(await listOverlaps('garden')).toEqual([false])
      expect(await listOverlaps('hall')).toEqual([true, false])
    })

    it('does not blame the running service if they were reopened during a stop', async () => {
      await endRooms()
      await world.restart({}, () => reopenRooms().then(() => advance(90)))
      await checkRooms()

      await expectOutage(undefined)
      expect(await listGaps()).toMatchObject([{ cause: 'not-running' }])
    })
  })
})

describe('a refused request', () => {
  it.each([-90, 90])('is a gap if it is correctly signed, with a time that is off by %i s', async (offset) => {
    await start()
    await sendCallback().expect(200)
    advance(1)
    await sendCallback(signAt(offset)).expect(401)

    await expectOutage('rejecting')
    expect(await listGaps()).toMatchObject([{ cause: 'rejecting' }])
    await sendCallback().expect(200)
    await expectOutage(undefined)
  })

  it('is no gap if it has a wrong signature or repeats an accepted one, even after a restart', async () => {
    await start()
    const accepted = signAt(0)
    await sendCallback(accepted).expect(200)
    await sendCallback({ ...accepted, path: '/callbacks/live/wrong' }).expect(403)
    await world.callback('not JSON', accepted).expect(400)
    await sendCallback(signAt(-90, 'another-token')).expect(401)
    advance(90)
    await sendCallback(accepted).expect(401)
    await world.restart()
    await sendCallback(accepted).expect(401)

    await expectOutage(undefined)
    expect(await listGaps()).toEqual([])
  })
})

it('finds a blocked proxy with the probe, which is no vendor callback and needs no allowed IP address', async () => {
  const proxy = await startTcpProxy(() => world.url)
  onTestFinished(() => proxy.close())
  await start({ PUBLIC_URL: proxy.url, LIVE_CALLBACK_PROBE: 'true', LIVE_CALLBACK_ALLOWED_IPS: '203.0.113.1' })
  world.sandbox.setCallback(`${proxy.url}/callbacks/live`, token)
  const readLater = () => (advance(1), get('/v1/callbacks'))
  await poll(async () => (await readLater()).results.test).toBeGreaterThan(1)

  proxy.setBlocked(true)
  await poll(async () => (await readLater()).outage?.problem).toBe('unreachable')
  await expectOutage('unreachable')
  proxy.setBlocked(false)

  await poll(readLater).toMatchObject({ outage: null, lastReceived: null, recent: [], refusals: [] })
  expect(await listGaps()).toMatchObject([{ to: expect.any(String), cause: 'not-arriving' }])
})

it('lets doctor advise a team whose proxy admits only the vendor, until a probe arrives or it is turned off', async () => {
  const proxy = await startTcpProxy(() => world.url)
  onTestFinished(() => proxy.close())
  const settings = { PUBLIC_URL: proxy.url, LIVE_CALLBACK_PROBE: 'true' }
  await start(settings)
  world.sandbox.setCallback(`${proxy.url}/callbacks/live`, token)
  const readLater = () => (advance(2), get('/v1/callbacks'))
  const readAdvice = async (env: object = settings) =>
    /^(\w+) +arrival .*admit the probe.*LIVE_CALLBACK_PROBE=false.*resolve the gaps/m.exec((await runDoctor(env)).stdout)?.[1]
  await poll(async () => (await readLater()).results.test).toBeGreaterThan(1)
  proxy.setBlocked(true)
  await poll(async () => (await readLater()).outage?.problem).toBe('unreachable')
  await poll(() => readAdvice()).toBe('fix')

  await sendCallback().expect(200)

  await poll(() => readAdvice()).toBe('note')
  expect(await readAdvice({})).toBeUndefined()
  proxy.setBlocked(false)
  await poll(() => (advance(15), readAdvice())).toBeUndefined()
})

describe('POST /v1/coverage', () => {
  const period = { from: '2026-03-01T10:00:00.000Z', to: '2026-03-01T11:00:00.000Z' }
  const declaration = { ...period, reason: 'Vendor incident 4711' }

  it('records the gap, and who declared it and why', async () => {
    await start()
    await world.reader('post', '/v1/coverage').send(declaration).expect(403)
    await world
      .api('post', '/v1/coverage')
      .send(declaration)
      .expect(201, { ...period, cause: 'declared' })
    await world.restart()

    expect(await listGaps()).toEqual([{ ...declaration, cause: 'declared' }])
    expect((await get('/v1/audit/access-log?by=all')).items).toContainEqual(
      expect.objectContaining({ call: 'POST /v1/coverage', filter: declaration }),
    )
    await expectOutage(undefined)
  })

  it('names the invalid field, and records no gap', async () => {
    await start()
    const changes = [
      { to: '2999-01-01T00:00:00Z' },
      { to: period.from },
      { to: null },
      { from: 'yesterday' },
      { from: undefined },
      { reason: ' ' },
      { reason: undefined },
    ]
    for (const change of changes) {
      const { body } = await world
        .api('post', '/v1/coverage')
        .send({ ...declaration, ...change })
        .expect(400)
      expect(Object.keys(body.errors)).toEqual(Object.keys(change))
    }
    expect(await listGaps()).toEqual([])
  })
})
