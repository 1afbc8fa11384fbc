import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
import { openSqliteEventStore } from '#store/sqlite'
import { buildLoadCallback } from '../../support/vendors/vendor-load.js'
import { eventually } from '../../support/runner/eventually.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { createApiCaller, buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { listFullDiskSimulations, type FillableDisk, type FullDiskSimulation } from '../../support/faults/full-disk.js'
import { adminAccount, sdkAppId, secretKey, token } from '../../support/service/world.js'

const rooms = 5

describe.each(listFullDiskSimulations())('the service on $name', ({ make }: FullDiskSimulation) => {
  let parentDirectory: string
  let disk: FillableDisk
  let sandbox: Sandbox
  let program: Program
  let url: string
  let secret: string
  beforeAll(async () => {
    parentDirectory = await mkdtemp(join(tmpdir(), 'room-ledger-full-'))
    disk = make(parentDirectory)
    sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
    await sandbox.listen(0)
    secret = (await writeKey(parentDirectory)).secret
    program = serve(parentDirectory, {
      ...buildTestSettings(parentDirectory, sandbox.url),
      DATA_DIR: disk.directory,
      EVENT_STORE_URL: `sqlite:${join(disk.directory, 'room-ledger.db')}`,
    })
    url = await waitForUrl(program)
    sandbox.setCallback(`${url}/callbacks/live`, token)
  })
  afterAll(async () => {
    program.kill('SIGKILL')
    await program.ended
    await sandbox.close()
    disk.close()
    await rm(parentDirectory, { recursive: true, force: true })
  })

  const startedAt = 1_700_000_000_000
  const call = (method: string, path: string, body?: object) => createApiCaller(secret)(`${url}${path}`, method, body)
  const getReadinessStatus = async (): Promise<number> => (await call('GET', '/health/ready')).status
  const send = async (n: number) => {
    const { body } = buildLoadCallback(rooms, n, startedAt)
    const query = buildSignedQuery({ CallbackCommand: body.CallbackCommand })
    const response = await fetch(`${url}/callbacks/live?${query}`, { method: 'POST', body: JSON.stringify(body) })
    return { status: response.status, retryAfter: response.headers.get('retry-after'), body: await response.json() }
  }
  const roomId = buildLoadCallback(rooms, 0, startedAt).roomId

  it('returns 503 with Retry-After for callbacks and commands while the disk is full, keeps serving reads, and recovers once space is freed', async () => {
    const acknowledged: number[] = []
    const rejected: number[] = []
    let n = 0
    const sendNext = async () => {
      const response = await send(n)
      ;(response.status === 200 ? acknowledged : rejected).push(n)
      n += 1
      return response
    }
    for (let index = 0; index < 40; index += 1) {
      expect(await sendNext()).toMatchObject({ status: 200 })
    }

    expect(await getReadinessStatus()).toBe(200)
    disk.fill(program.pid)
    // Writes that still fit in the write-ahead log are durable as usual.
    const response = await eventually(sendNext, ({ status }) => status !== 200)
    expect(response).toMatchObject({
      status: 503,
      retryAfter: expect.stringMatching(/^\d+$/),
      body: { type: '/problems/store-unavailable' },
    })
    const command = await call('POST', '/v1/rooms', { roomId: 'wanted', seatTemplate: 'Karaoke', owner: 'anna' })
    expect(command).toMatchObject({ status: 503, body: { type: '/problems/store-unavailable' } })
    expect((await call('GET', `/v1/rooms/${roomId}`)).body).toMatchObject({ roomId, status: 'active' })
    for (const path of [`/v1/rooms`, `/v1/rooms/${roomId}/history`, `/v1/rooms/${roomId}/owners`, '/v1/operations']) {
      expect(await call('GET', path)).toMatchObject({ status: 200 })
    }
    expect(await call('GET', '/health/live')).toMatchObject({ status: 200 })
    await eventually(getReadinessStatus, (status) => status === 503)

    disk.free(program.pid)
    await eventually(getReadinessStatus, (status) => status === 200)
    await eventually(sendNext, ({ status }) => status === 200)
    expect(await call('POST', '/v1/rooms', { roomId: 'wanted', seatTemplate: 'Karaoke', owner: 'anna' })).toMatchObject({ status: 202 })
    await eventually(
      () => call('GET', '/v1/callbacks'),
      ({ body }) => body.inbox.waiting === 0,
    )
    // The search index and the projections were also on the full disk.
    await eventually(
      () => call('GET', '/v1/rooms?q=wanted'),
      ({ body }) => body.items?.length === 1,
    )
    await eventually(
      () => call('GET', '/v1/projections'),
      ({ body }) => body.items.every(({ caughtUp, status }: { caughtUp: boolean; status: string }) => caughtUp && status === 'Running'),
    )
    const history = await call('GET', `/v1/rooms/${roomId}/history?limit=500`)
    expect(history.body.items).toHaveLength(acknowledged.filter((index) => index % rooms === 0).length)

    program.kill('SIGTERM')
    expect(await program.ended).toMatchObject({ code: 0 })
    const store = await openSqliteEventStore(join(disk.directory, 'room-ledger.db'))
    const times: number[] = []
    for await (const { stream, metadata } of store.readAll({ prefixes: ['room-bench-'] })) {
      if (stream !== 'room-wanted') {
        times.push(Date.parse(String(metadata['occurredAt'])) - startedAt)
      }
    }
    await store.close()
    expect(times.toSorted((a, b) => a - b)).toEqual(acknowledged)
    expect(rejected.length).toBeGreaterThan(0)
  })
})

it('this machine has at least one way to simulate a full disk', () => expect(listFullDiskSimulations().length).toBeGreaterThan(0))
