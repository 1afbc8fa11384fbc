import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it, onTestFinished } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { buildCreateCallback, buildDestroyCallback } from '../../support/steps/on-air-steps.js'
import { runProgram, waitForUrl, type Program } from '../../support/programs/program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { startService } from '../../support/vendors/sandbox.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { buildTestSettings, createApiCaller, token, writeKey } from '../../support/service/test-settings.js'
import { openTestStore } from '../../support/service/test-store.js'
import { unknownHost } from '../../support/faults/unreachable.js'

const time = Date.now() - 60_000

/** Prepares a data directory that has been used before. */
const setUp = async (engine: 'sqlite' | 'eventstoredb') => {
  const root = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  const directory = await mkdtemp(join(root, 'data-'))
  const [store, backend, { secret }] = await Promise.all([openTestStore(directory, engine), startReceiver(), writeKey(directory)])
  onTestFinished(async () => {
    await Promise.all([store.close(), backend.close()])
    await rm(root, { recursive: true, force: true })
  })
  const env = { ...buildTestSettings(directory), ...store.env, LIVE_CALLBACK_FORWARD_URL: backend.url }
  const startInProcess = () => startService({ ...env, LOG_LEVEL: 'fatal' })
  await (await startInProcess()).stop()
  const launch = (args: string[], overrides = {}): Program => {
    const program = runProgram(args, { ...env, ...overrides }, root)
    onTestFinished(async () => {
      program.kill('SIGKILL')
      await program.ended
    })
    return program
  }
  const run = async (...args: string[]) => {
    const program = launch(args)
    return { code: (await program.ended).code, output: program.output() }
  }
  const listForwarded = () => backend.deliveries.map(({ body }) => JSON.parse(body))
  return { directory, store, launch, run, startInProcess, listForwarded, call: createApiCaller(secret) }
}

const send = async (url: string, body: object, signingToken = token): Promise<number> => {
  const query = buildSignedQuery({}, signingToken)
  return (await fetch(`${url}/callbacks/live?${query}`, { method: 'POST', body: JSON.stringify(body) })).status
}

const readStatuses = (url: string) =>
  Array.fromAsync(
    ['/health/live', '/health/callbacks', '/health/ready', '/v1/rooms', '/v1/callbacks'],
    async (path) => (await fetch(url + path)).status,
  )

it('misses nothing during a restore with --inbox-only, and an offline erasure covers the backlog', async () => {
  const { directory, store, launch, run, startInProcess, listForwarded, call } = await setUp('sqlite')
  const callbacks = [
    buildCreateCallback('a', 'forgotten-host', time),
    buildDestroyCallback('a', time + 1),
    buildCreateCallback('b', 'anna', time),
  ]
  const erase = ['erase', 'forgotten-host', '--reason', 'request']
  const service = launch(['serve', '--inbox-only'])
  expect(await run('backup', 'backup')).toMatchObject({ code: 0 })
  const url = await waitForUrl(service)

  expect(await Array.fromAsync(callbacks, (body) => send(url, body))).toEqual([200, 200, 200])
  expect(await send(url, callbacks[0]!, 'another-token')).toBe(401)
  expect(await readStatuses(url)).toEqual([200, 200, 503, 503, 401])
  expect(await run('backup', 'second')).toEqual({ code: 0, output: expect.stringContaining('lacks 3 callbacks waiting in the inbox') })
  expect(await run('restore', 'backup')).toMatchObject({ code: 0 })
  expect(await run(...erase)).toEqual({ code: 1, output: expect.stringMatching(/inbox .* is in use/) })
  expect(await run(...erase, '--dry-run')).toEqual({ code: 0, output: expect.stringContaining('callbacks waiting: 3') })
  expect((await run('doctor')).output).toContain('3 callbacks waiting in the inbox')
  expect((await call(`${url}/v1/callbacks`, 'GET')).body.inbox.waiting).toBe(3)
  await expect.poll(listForwarded).toHaveLength(3)
  service.kill('SIGTERM')
  expect(await service.ended).toMatchObject({ code: 0 })

  expect(await run(...erase)).toMatchObject({ code: 0 })
  expect(findFilesContaining(directory, 'forgotten-host')).toEqual([])
  expect(await store.events('room-b')).toHaveLength(1)

  const restarted = await startInProcess()
  onTestFinished(restarted.stop)
  await send(restarted.url, buildDestroyCallback('b', time + 1))
  await expect.poll(() => listForwarded().slice(3)).toEqual([buildDestroyCallback('b', time + 1)])
})

it('accepts callbacks before EventStoreDB responds, keeps them through a crash, and records them when it does', async () => {
  const { store, launch, call } = await setUp('eventstoredb')
  const serverPort = new URL(store.url).port
  let isReachable = false
  const relay = createServer((socket: Socket) => {
    socket.on('error', () => undefined)
    return isReachable ? socket.pipe(connect(Number(serverPort), '127.0.0.1').on('error', () => undefined)).pipe(socket) : socket.destroy()
  }).listen(0, '127.0.0.1')
  await once(relay, 'listening')
  onTestFinished(() => void relay.close())
  const startAndSend = async (roomId: string) => {
    const PORT = String(await findFreePort())
    const program = launch(['serve'], {
      PORT,
      EVENT_STORE_URL: store.url.replace(serverPort, String((relay.address() as AddressInfo).port)),
    })
    const url = `http://127.0.0.1:${PORT}`
    await expect.poll(async () => (await fetch(`${url}/health/callbacks`)).status).toBe(200)
    expect(await send(url, buildCreateCallback(`${time}-${roomId}`, 'anna', time))).toBe(200)
    return { program, url }
  }

  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const { program } = await startAndSend(signal)
    program.kill(signal)
    expect((await program.ended).code).toBe(signal === 'SIGTERM' ? 0 : null)
  }
  const { program, url } = await startAndSend('last')
  expect(await readStatuses(url)).toEqual([200, 200, 503, 503, 401])
  isReachable = true
  await waitForUrl(program)

  await expect.poll(async () => (await call(`${url}/v1/callbacks`, 'GET')).body.inbox.waiting).toBe(0)
  expect((await store.events(`room-${time}-`)).map(({ stream }) => stream.split('-')[2])).toEqual(['SIGKILL', 'SIGTERM', 'last'])
})

it('forwards the callbacks that it stores during shutdown', async () => {
  const { startInProcess, listForwarded } = await setUp('sqlite')
  const { url, stop } = await startInProcess()
  const callback = buildCreateCallback('a', 'anna', time)
  // A recent health check keeps the port open for the closing notice.
  await fetch(`${url}/health/callbacks`)

  const [, status] = await Promise.all([stop(), send(url, callback)])

  expect(status).toBe(200)
  expect(listForwarded()).toEqual([callback])
})

it("keeps accepting callbacks at startup while the store's host name does not resolve", async () => {
  const { launch } = await setUp('eventstoredb')
  const PORT = String(await findFreePort())
  const program = launch(['serve'], { PORT, EVENT_STORE_URL: `esdb://${unknownHost}:2113?tls=false` })

  await expect.poll(program.stderr).toContain('could not be resolved')

  expect(program.stderr()).toContain('Waiting for the store')
  await expect.poll(() => send(`http://127.0.0.1:${PORT}`, buildCreateCallback('a', 'anna', time))).toBe(200)
})

it('keeps accepting callbacks at startup while another program holds the write lock', async () => {
  const { launch, store } = await setUp('sqlite')
  const [PORT, newBackend] = [String(await findFreePort()), await startReceiver()]
  onTestFinished(newBackend.close)
  using db = new DatabaseSync(store.url.slice('sqlite:'.length))
  db.exec('BEGIN IMMEDIATE')
  // Registering a new backend is a write.
  const program = launch(['serve'], { PORT, LIVE_CALLBACK_FORWARD_URL: newBackend.url })

  await expect.poll(program.stderr).toContain('locked')
  expect(program.stderr()).toContain('Waiting for the store')
  expect(await send(`http://127.0.0.1:${PORT}`, buildCreateCallback('a', 'anna', time))).toBe(200)
  db.exec('ROLLBACK')

  await waitForUrl(program)
  await expect.poll(() => store.events('room-a')).toHaveLength(1)
})
