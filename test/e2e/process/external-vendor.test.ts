import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { createApiCaller, buildTestSettings, writeKey, type ApiCaller } from '../../support/service/test-settings.js'
import { waitForUrl, type Program } from '../../support/programs/program.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'
import { engineUnderTest, openTestStore, type TestStore } from '../../support/service/test-store.js'
import { adminAccount, eventually, sdkAppId, secretKey, token } from '../../support/service/world.js'

const { start, getDirectory } = setUpServiceProcesses()

describe('the service process with an external vendor', () => {
  let sandbox: Sandbox
  let store: TestStore
  let secret: string
  let env: Record<string, string>
  beforeEach(async () => {
    sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
    await sandbox.listen(0)
    store = await openTestStore(getDirectory())
    secret = (await writeKey(getDirectory())).secret
    env = {
      ...buildTestSettings(getDirectory(), sandbox.url),
      ...store.env,
    }
  })
  afterEach(async () => {
    await sandbox.close()
    await store.close()
  })

  const startWith = async (overrides: Readonly<Record<string, string>> = {}) => {
    const program = start({ ...env, ...overrides })
    const url = await waitForUrl(program)
    sandbox.setCallback(`${url}/callbacks/live`, token)
    return { program, url }
  }
  const call: ApiCaller = (...args) => createApiCaller(secret)(...args)
  const setFaults = (body: object) => fetch(`${sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify(body) })
  const create = async (url: string, roomId: string) => {
    const response = await call(`${url}/v1/rooms`, 'POST', { roomId, seatTemplate: 'Karaoke', owner: 'anna' }, { Prefer: 'wait=10' })
    expect(response.status).toBe(200)
  }
  const listOperations = async (url: string, roomId: string) => (await call(`${url}/v1/rooms/${roomId}/operations`, 'GET')).body.items

  it('responds to all waiting requests and exits with code 0 promptly on SIGTERM, even if the vendor hangs', async () => {
    const { program, url } = await startWith()
    for (const roomId of ['held', 'hanging']) {
      await create(url, roomId)
    }
    await setFaults({ drop: 1 })
    const waitingRequest = call(`${url}/v1/rooms/held/owner`, 'PUT', { newOwner: 'ben' }, { Prefer: 'wait=30' })
    await eventually(
      () => listOperations(url, 'held'),
      ([{ status }]) => status === 'accepted',
    )
    await setFaults({ timeout: 1 })
    const hangingRequest = call(`${url}/v1/rooms/hanging`, 'DELETE')
    await eventually(
      () => listOperations(url, 'hanging'),
      ([{ kind }]) => kind === 'destroy-room',
    )
    const signaledAt = performance.now()
    program.kill('SIGTERM')
    expect(await waitingRequest).toMatchObject({ status: 202, body: { status: 'accepted' } })
    expect(await hangingRequest).toMatchObject({ status: 202, body: { status: 'unresolved' } })
    expect(await program.ended).toMatchObject({ code: 0, signal: null })
    expect(performance.now() - signaledAt).toBeLessThan(10_000)
    expect(program.output()).not.toContain(secretKey)
    expect(program.output()).not.toContain(token)
  })

  it('resolves every operation and stores each event once after being killed with requests in flight', async () => {
    const first = await startWith({ LIVE_TIMEOUT_MS: '60000' })
    for (const roomId of ['done', 'undone', 'busy']) {
      await create(first.url, roomId)
    }
    await sandbox.idle()
    const acknowledgedTimes: number[] = []
    const rename = async (url: string, EventTime: number): Promise<boolean> => {
      const CallbackCommand = 'Live.CallbackAfterUpdateRoomInfo'
      const query = buildSignedQuery({ CallbackCommand })
      const body = JSON.stringify({
        CallbackCommand,
        Operator_Account: 'anna',
        RoomInfo: { RoomId: 'busy', RoomName: `${EventTime}` },
        EventTime,
      })
      return fetch(`${url}/callbacks/live?${query}`, { method: 'POST', body }).then(
        ({ status }) => status === 200,
        () => false,
      )
    }
    const startedAt = Date.now()
    const senderController = new AbortController()
    const senders = [0, 1, 2, 3].map(async (lane) => {
      // Every acknowledged callback is sent again after the restart, to check that it is stored only once.
      for (let i = lane; !senderController.signal.aborted; i += 4, await delay(10)) {
        if (await rename(first.url, startedAt + i)) {
          acknowledgedTimes.push(startedAt + i)
        }
      }
    })

    await setFaults({ acceptThenTimeout: 1, drop: 1 })
    const appliedCommand = call(`${first.url}/v1/rooms/done/owner`, 'PUT', { newOwner: 'ben' }).catch(() => undefined)
    await eventually(
      () => Promise.resolve(sandbox.deliveries()),
      (deliveries) => deliveries.some(({ roomId, status }) => roomId === 'done' && status === 'dropped'),
    )
    await setFaults({ timeout: 1, drop: 1 })
    const unappliedCommand = call(`${first.url}/v1/rooms/undone`, 'DELETE').catch(() => undefined)
    await eventually(
      () => listOperations(first.url, 'undone'),
      ([{ kind, status }]) => kind === 'destroy-room' && status === 'requested',
    )
    expect((await listOperations(first.url, 'done'))[0].status).toBe('requested')
    await eventually(
      () => Promise.resolve(acknowledgedTimes.length),
      (count) => count > 20,
    )
    first.program.kill('SIGKILL')
    await first.program.ended
    senderController.abort()
    await Promise.all([...senders, appliedCommand, unappliedCommand])

    await setFaults({})
    const second = await startWith({ LIVE_TIMEOUT_MS: '500' })
    const waitForOutcome = async (roomId: string) =>
      eventually(
        async () => (await listOperations(second.url, roomId))[0],
        ({ status }) => status === 'confirmed' || status === 'rejected',
      )
    expect(await waitForOutcome('done')).toMatchObject({ status: 'confirmed', confirmation: { source: 'reconciliation' } })
    expect(await waitForOutcome('undone')).toMatchObject({ status: 'rejected', confirmation: null })
    const getRoom = async (roomId: string) => (await call(`${second.url}/v1/rooms/${roomId}`, 'GET')).body
    expect(await getRoom('done')).toMatchObject({ owner: 'ben', status: 'active', pendingOperations: [] })
    expect(await getRoom('undone')).toMatchObject({ owner: 'anna', status: 'active', pendingOperations: [] })
    // No command was sent twice, so the vendor carried out each one at most once.
    expect(
      sandbox
        .deliveries()
        .filter(({ roomId }) => roomId !== 'busy')
        .map(({ command }) => command),
    ).toEqual(['Live.CallbackAfterCreateRoom', 'Live.CallbackAfterCreateRoom', 'Live.CallbackAfterChangeOwner'])

    for (const time of acknowledgedTimes) {
      expect(await rename(second.url, time)).toBe(true)
    }
    const times: number[] = []
    for (let cursor = ''; ;) {
      const { body } = await call(`${second.url}/v1/rooms/busy/history?types=RoomUpdated&limit=500${cursor}`, 'GET')
      times.push(...body.items.map(({ occurredAt }: { occurredAt: string }) => Date.parse(occurredAt)))
      if (body.nextCursor === null) {
        break
      }
      cursor = `&cursor=${body.nextCursor}`
    }
    expect(new Set(times).size).toBe(times.length)
    expect(acknowledgedTimes.filter((time) => !times.includes(time))).toEqual([])
    expect((await getRoom('busy')).info.roomName).toBe(String(Math.max(...times)))
  })

  const expectOnlySecondProcessFails = async (url: string, secondProcess: Program, code: number) => {
    expect(await secondProcess.ended).toMatchObject({ code })
    expect(secondProcess.stderr()).not.toMatch(/^\s+at /m)
    expect((await call(`${url}/v1/rooms/mine`, 'GET')).body).toMatchObject({ owner: 'anna' })
  }

  it('keeps running when a second process tries to use the same port and fails', async () => {
    const { url } = await startWith()
    await create(url, 'mine')
    const separateStoreEnv = engineUnderTest === 'sqlite' && { EVENT_STORE_URL: `sqlite:${join(getDirectory(), 'second.db')}` }
    const second = start({ ...env, ...separateStoreEnv, DATA_DIR: join(getDirectory(), 'second'), PORT: new URL(url).port })
    await expectOnlySecondProcessFails(url, second, 78)
    expect(second.stderr()).toMatch(new RegExp(`^Port ${new URL(url).port} .* set PORT .*\\.\n$`))
  })

  // A SQLite file belongs to one process. Several instances on EventStoreDB are tested in test/chaos/eventstoredb.
  if (engineUnderTest === 'sqlite') {
    it('keeps running when a second process tries to use the same SQLite file and fails', async () => {
      const { url } = await startWith()
      await create(url, 'mine')
      const second = start({ ...env, DATA_DIR: join(getDirectory(), 'other') })
      await expectOnlySecondProcessFails(url, second, 1)
      expect(second.stderr()).toMatch(/room-ledger\.db is in use by another process/)
    })
  }
})
