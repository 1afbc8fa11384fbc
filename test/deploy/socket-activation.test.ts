import { randomUUID } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setImmediate as nextIteration } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { startCaddy } from '../support/servers/caddy.js'
import { startExternalProgram } from '../support/programs/documented-programs.js'
import { findFreePort } from '../support/runner/free-port.js'
import { startNginx } from '../support/servers/nginx.js'
import { programBuildDirectory } from '../support/programs/program.js'
import type { TlsProxy } from '../support/clients/proxy-client.js'
import { startReceiver } from '../support/servers/receiver.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildSignedQuery } from '../support/vendors/signed-query.js'
import { buildTestSettings, createApiCaller, writeKey } from '../support/service/test-settings.js'
import { buildLoadCallback, runAtRate } from '../support/vendors/vendor-load.js'

const pathSecret = randomUUID()
const polling = { interval: 200 }
const serveCommand = [
  process.execPath,
  `--import=${programBuildDirectory}/dist/test/support/runner/network-guard.js`,
  `${programBuildDirectory}/dist/apps/cli/src/main.js`,
  'serve',
]

const createDirectory = async (): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-socket-'))
  onTestFinished(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }))
  return directory
}

/** Starts the service on an inherited socket, behind a proxy and with a backend that charges for gifts. */
const deploy = async (startProxy: (port: number) => Promise<TlsProxy>, settings = {}) => {
  const directory = await createDirectory()
  const callApi = createApiCaller((await writeKey(directory)).secret)
  const backend = await startReceiver(() => 200)
  onTestFinished(backend.close)
  const env = {
    ...buildTestSettings(directory),
    LIVE_CALLBACK_PATH_SECRET: pathSecret,
    LIVE_CALLBACK_FORWARD_URL: backend.url,
    ...settings,
  }
  const holder = startExternalProgram('python3', [resolve('test/support/programs/hold-socket.py'), ...serveCommand], {
    cwd: directory,
    env,
  })
  onTestFinished(holder.kill)
  await expect.poll(holder.output, polling).toContain('has port')
  const [, holderPid, port] = /holder (\d+) has port (\d+)/.exec(holder.output())!.map(Number)
  const proxy = await startProxy(port)
  const post = (body, timeoutMs) =>
    proxy.send(`/callbacks/live/${pathSecret}?${buildSignedQuery({ CallbackCommand: body.CallbackCommand }).toString()}`, {
      body,
      timeoutMs,
    })
  let sentCount = 0
  return {
    proxy,
    readLogs: () => holder.output() + proxy.log(),
    start: async () => {
      const offset = holder.output().length
      process.kill(holderPid, 'SIGUSR1')
      await expect.poll(() => holder.output().slice(offset), polling).toContain('listening on')
      expect(holder.output().slice(offset)).toContain(`listening on http://127.0.0.1:${port}`)
    },
    stop: async (signal: NodeJS.Signals) => {
      const pid = Number(
        holder
          .output()
          .match(/(?<=started process )\d+/g)!
          .at(-1),
      )
      process.kill(pid, signal)
      await expect.poll(holder.output, polling).toContain(`process ${pid} ended with ${signal === 'SIGKILL' ? -9 : 0}`)
    },
    createRoom: (extraFields = {}) => post({ ...buildLoadCallback(Infinity, sentCount++, Date.now()).body, ...extraFields }, 500),
    sendGift: (GiftId: string, timeoutMs: number) => post({ CallbackCommand: 'Live.CallbackBeforeSendGift', GiftId }, timeoutMs),
    listChargedGifts: () => backend.deliveries.flatMap(({ body }) => JSON.parse(body).GiftId ?? []),
    listGaps: async () => (await callApi(`http://127.0.0.1:${port}/v1/coverage`, 'GET')).body.items,
    countMissedRooms: async () => sentCount - (await callApi(`http://127.0.0.1:${port}/v1/rooms?limit=500`, 'GET')).body.items.length,
  }
}

const proxies = { nginx: startNginx, caddy: (port: number) => startCaddy('deploy/Caddyfile', [port]) }

for (const [name, startProxy] of Object.entries(proxies)) {
  withRequiredPrograms([name, 'python3'], `socket activation behind ${name}`, () => {
    it(`records every callback across SIGTERM and SIGKILL behind ${name}, and forwards no abandoned gift`, async () => {
      const service = await deploy(startProxy)
      await service.start()

      for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
        const stopping = service.stop(signal)
        // A callback that is inside a killed process can be lost, so the traffic overlaps only the graceful shutdown.
        await (signal === 'SIGKILL' ? stopping : undefined)
        await Promise.all([stopping, runAtRate(40, 2, service.createRoom)])
        const abandoned = await Promise.all([service.sendGift('blocked', 500), service.createRoom({ Padding: 'x'.repeat(40_000) })])
        expect(abandoned).toEqual(['no response', 'no response'])
        await Promise.all([service.start(), runAtRate(20, 2, service.createRoom)])

        await expect.poll(service.countMissedRooms, polling).toBe(0)
      }

      await service.sendGift('paid', 30_000)
      expect(service.listChargedGifts()).toEqual(['paid'])
      expect(await service.proxy.send('/metrics')).toBe(403)
      expect(service.readLogs()).not.toMatch(new RegExp(`${pathSecret}|Sign=`))
    })
  })
}

withRequiredPrograms(['nginx', 'python3'], 'nginx', () => {
  it('calls a restart brief only if the socket stayed open', async () => {
    const settings = { DATA_DIR: await createDirectory(), LIVE_CALLBACK_FORWARD_URL: '', PROXY_HOLDS_CALLBACKS: 'false' }
    const first = await deploy(startNginx, settings)
    for (const _ of [1, 2]) {
      await first.start()
      await first.stop('SIGTERM')
    }
    const withNewSocket = await deploy(startNginx, settings)

    await withNewSocket.start()

    expect((await withNewSocket.listGaps()).map(({ briefRestart }) => briefRestart)).toEqual([true, undefined])
  })

  it('leaves callbacks of any size with the kernel until the store is open, if there is no inbox', async () => {
    const service = await deploy(startNginx, { LIVE_CALLBACK_INBOX_MB: '0' })
    await service.start()
    await service.stop('SIGKILL')

    await Promise.all([0, 70_000, 250_000].map((length) => service.createRoom({ Padding: 'x'.repeat(length) })))
    await service.start()

    await expect.poll(service.countMissedRooms, polling).toBe(0)
  })

  it('passes on a callback whose sender left while nginx was stalled', async () => {
    const service = await startReceiver()
    onTestFinished(service.close)
    const nginx = await startNginx(Number(new URL(service.url).port))
    const workerPid = Number(/start worker process (\d+)/.exec(nginx.log())![1])
    // The callback reuses this connection, so it needs no handshake.
    await nginx.send('/metrics')
    await nextIteration()

    process.kill(workerPid, 'SIGSTOP')
    expect(await nginx.send('/callbacks/live', { body: {}, timeoutMs: 100 })).toBe('no response')
    process.kill(workerPid, 'SIGCONT')

    await expect.poll(() => service.deliveries, polling).toHaveLength(1)
  })

  it("keeps the path secret out of nginx's logs while the port is closed", async () => {
    const nginx = await startNginx(await findFreePort())

    expect(await nginx.send(`/callbacks/live/${pathSecret}`, { body: {} })).toBe(502)
    expect(nginx.log()).not.toContain(pathSecret)
  })
})

withRequiredPrograms(['systemd-socket-activate'], "systemd's own socket activation", () => {
  it('serves on the socket that systemd passes, although PORT names the same port', async () => {
    const port = await findFreePort()
    const args = ['--listen', `127.0.0.1:${port}`, '--setenv', `PORT=${port}`, ...serveCommand]
    const activator = startExternalProgram('systemd-socket-activate', args, { cwd: await createDirectory() })
    onTestFinished(activator.kill)
    await expect.poll(activator.output, polling).toContain('Listening on')

    expect((await fetch(`http://127.0.0.1:${port}/health/live`)).status).toBe(200)
  })
})
