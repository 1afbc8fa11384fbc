import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'
import { createDirectoryTestSink, type TestCheckpointSink } from '../../support/servers/checkpoint-sinks.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { readStoreEvents } from '../../support/service/test-store.js'
import { waitForUrl, zeroAtTimeLimit } from '../../support/programs/program.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'
import { connectStubbornClient } from '../../support/clients/stubborn-client.js'
import { eventually } from '../../support/service/world.js'

describe('the service at shutdown', () => {
  const { start, getDirectory } = setUpServiceProcesses()
  let sink: TestCheckpointSink
  beforeEach(async () => void (sink = await createDirectoryTestSink()))
  afterEach(() => sink.close())

  it('exits promptly with code 0 despite stalled and slow clients, and signs a checkpoint that covers all events', async () => {
    const { secret } = await writeKey(getDirectory())
    const program = start({
      ...buildTestSettings(getDirectory()),
      EVENT_STORE_URL: `sqlite:${join(getDirectory(), 'room-ledger.db')}`,
      ...sink.env,
    })
    const url = await waitForUrl(program)
    const vendor = createCallbackClient(url, 4)
    const startedAt = Date.now() - 60_000
    for (let n = 0; n < 20; n += 1) {
      await vendor.send(buildLoadCallback(5, n, startedAt).body)
    }

    const headers = `Host: x\r\nAuthorization: Bearer ${secret}\r\nContent-Type: application/json\r\n`
    const clients = await Promise.all([
      connectStubbornClient(url, '', ''),
      connectStubbornClient(url, `GET /v1/rooms HTTP/1.1\r\n${headers}X-Slow: `, 'x'),
      connectStubbornClient(url, `POST /v1/rooms HTTP/1.1\r\n${headers}Content-Length: 10000\r\n\r\n`, 'x'),
      connectStubbornClient(url, `GET /v1/events?after=now&wait=30 HTTP/1.1\r\n${headers}\r\n`, ''),
      connectStubbornClient(url, `GET /v1/events/stream?after=now HTTP/1.1\r\n${headers}\r\n`, ''),
    ])
    const { hostname, port } = new URL(url)
    const pausedSockets: Socket[] = ['/openapi.json', '/v1/events/stream?after=start', '/v1/audit/export'].map((path) => {
      const socket = connect(Number(port), hostname).on('error', () => undefined)
      socket.pause()
      socket.write(`GET ${path} HTTP/1.1\r\n${headers}\r\n`.repeat(1_000))
      return socket
    })
    await eventually(
      () => clients[4]!.text(),
      (text) => text.startsWith('HTTP/1.1 200'),
    )

    const signaledAt = performance.now()
    program.kill('SIGTERM')
    expect(await program.ended).toMatchObject({ code: 0, signal: null })
    expect(performance.now() - signaledAt).toBeLessThan(10_000)
    for (const socket of pausedSockets) {
      socket.destroy()
    }
    await vendor.close()
    const [, size] = (await sink.read('latest.txt'))!.split('\n')
    expect(Number(size)).toBeGreaterThanOrEqual(20)
    expect(program.stderr()).toBe('')
  })

  it('exits with code 0 and a warning if the machine stalls until the time limit, and keeps every event', async () => {
    const { secret } = await writeKey(getDirectory())
    const program = start({ ...buildTestSettings(getDirectory()), ...sink.env })
    const url = await waitForUrl(program)
    const vendor = createCallbackClient(url, 1)
    onTestFinished(vendor.close)
    // A client that does not read its responses keeps the shutdown in its first step.
    const request = `GET /openapi.json HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${secret}\r\n\r\n`
    const { socket } = await connectStubbornClient(url, request.repeat(1_000), '')
    socket.pause()
    onTestFinished(() => void socket.destroy())
    // The service alternates between the connections, so the client's buffers fill up meanwhile.
    for (let n = 0; n < 100; n += 1) {
      await vendor.send(buildLoadCallback(5, n, 1_700_000_000_000).body)
    }
    program.kill('SIGTERM')
    await expect.poll(async () => (await fetch(`${url}/v1/rooms`)).status).toBe(503)

    program.kill('SIGSTOP')
    await delay(9_000)
    program.kill('SIGCONT')

    expect(await program.ended).toMatchObject({ code: zeroAtTimeLimit, signal: null })
    await waitForUrl(start({ ...buildTestSettings(getDirectory()), ...sink.env }))
    const events = await readStoreEvents(`sqlite:${join(getDirectory(), 'room-ledger.db')}`, 'room-')
    expect(events.filter(({ metadata }) => metadata['source'] === 'callback')).toHaveLength(100)
  })

  it('exits with code 0 if it is stopped while it is still waiting for the store to become available', async () => {
    await writeKey(getDirectory())
    const silentServer = createServer().listen(0, '127.0.0.1')
    const connectionEvent = once(silentServer, 'connection')
    await once(silentServer, 'listening')
    const { port } = silentServer.address() as AddressInfo
    const program = start({ ...buildTestSettings(getDirectory()), EVENT_STORE_URL: `esdb://127.0.0.1:${port}?tls=false` })
    const [connection] = (await connectionEvent) as [Socket]
    program.kill('SIGTERM')
    expect(await program.ended).toMatchObject({ code: 0, signal: null })
    connection.destroy()
    silentServer.close()
  })
})
