import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client } from 'undici'
import { expect, it, onTestFinished } from 'vitest'
import { createLiveEngine } from '#live-engine'
import { signCallback } from '#live-engine/wire'
import { loadSettings } from '#platform/settings'
import { createSandbox } from '../../../apps/sandbox/src/index.js'
import { createCertificate } from '../../double/certificate.js'
import { callProgram } from '../../support/programs/call-program.js'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { eventually } from '../../support/runner/eventually.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { runNginx, startNginx } from '../../support/servers/nginx.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { serve, waitForUrl } from '../../support/programs/program.js'
import { scaleCaseCount } from '../../support/runner/random-cases.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import {
  adminAccount,
  buildTestSettings,
  createApiCaller,
  sdkAppId,
  secretKey,
  token,
  writeKey,
} from '../../support/service/test-settings.js'

const page = 'docs/how-to/run-a-trial.md'
const pathSecret = randomBytes(16).toString('hex')
const backendResponse = { status: 200, body: '{"ActionStatus":"OK","ErrorInfo":"from the backend","ErrorCode":0}' }

const proxiedSite = 'location /hook { proxy_pass http://backend; }'
const phpLocation = 'location ~ \\.php$ { proxy_pass http://backend; }'
const phpSites = {
  try_files: `location / { try_files $uri /index.php?$query_string; } ${phpLocation}`,
  'try_files without the query': `location / { try_files $uri /index.php; } ${phpLocation}`,
  'a rewrite in a location': `location / { rewrite ^ /index.php last; } ${phpLocation}`,
  'a rewrite in the server block': `if (!-e $request_filename) { rewrite ^ /index.php last; } ${phpLocation}`,
}

/** Starts a backend behind an nginx that has the guide's configuration. */
const startMirror = async (ledgerPort: number, { adapt = (relay: string) => relay, locations = proxiedSite } = {}) => {
  const backend = await startReceiver(() => backendResponse)
  onTestFinished(() => backend.close())
  const [port, relayPort] = [await findFreePort(), await findFreePort()]
  const site = `
    ${adapt(await readCodeBlock(page, 'upstream room_ledger'))}
    upstream backend { server ${new URL(backend.url).host}; }
    server { listen 127.0.0.1:${port}; ${await readCodeBlock(page, 'mirror /room-ledger-mirror')} ${locations} }`
    .replaceAll(/:3000\b/g, `:${ledgerPort}`)
    .replaceAll(/:3080\b/g, `:${relayPort}`)
    .replace('YOUR-PATH-SECRET', pathSecret)
    // Any wait for the ledger now lasts longer than the test.
    .replaceAll('timeout 2s', 'timeout 1h')
  const nginx = await runNginx(site)
  const origin = `http://127.0.0.1:${port}`
  const connection = new Client(origin)
  onTestFinished(() => connection.destroy())
  let connectionCount = 0
  connection.on('connect', () => (connectionCount += 1))
  const send = async (callback, headers = {}) => {
    const path = `/hook?${buildSignedQuery({ CallbackCommand: callback.CallbackCommand })}`
    const { statusCode, body } = await connection.request({ method: 'POST', path, headers, body: JSON.stringify(callback) })
    return { status: statusCode, body: await body.text() }
  }
  return { backend, nginx, url: `${origin}/hook`, send, countConnections: () => connectionCount }
}

const startTrial = async ({ isSigned = true } = {}) => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-trial-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const port = await findFreePort()
  const mirror = await startMirror(port)
  const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
  await sandbox.listen(0)
  onTestFinished(() => sandbox.close())
  sandbox.setCallback(mirror.url, isSigned ? token : undefined)
  const { secret } = await writeKey(directory)
  const url = `http://127.0.0.1:${port}`
  const env = {
    ...buildTestSettings(directory, sandbox.url),
    PORT: String(port),
    PUBLIC_URL: url,
    LIVE_CALLBACK_PATH_SECRET: pathSecret,
    LIVE_CALLBACK_PROBE: 'true',
    LIVE_CALLBACK_FORWARD_URL: mirror.url,
    REQUIRE_REASON: 'true',
    ...(!isSigned && { LIVE_CALLBACK_TOKEN: '', LIVE_CALLBACK_UNSIGNED: 'allow' }),
  }
  const call = (path: string) => createApiCaller(secret)(url + path, 'GET')
  const startLedger = async (settings = env) => {
    const ledger = serve(directory, settings)
    const stop = (signal: NodeJS.Signals) => {
      ledger.kill(signal)
      return ledger.ended
    }
    onTestFinished(() => stop('SIGKILL'))
    await waitForUrl(ledger)
    await eventually(async () => (await call('/health/ready')).status === 200)
    return { ...ledger, stop }
  }
  return { mirror, directory, env, url, secret, call, startLedger, runDoctor: () => callProgram(['doctor'], env, directory) }
}

withRequiredPrograms(['nginx', 'curl'], 'the trial guide', () => {
  it('confirms each command through the mirror, reports no outage, and leaves the vendor as it was', async () => {
    const { mirror, env, url, secret, call, startLedger, runDoctor } = await startTrial()
    const vendor = createLiveEngine(loadSettings(env).live)
    onTestFinished(() => vendor.close())
    const { config } = await vendor.getCallbackConfig()
    const ledger = await startLedger()
    expect((await runDoctor()).stdout).toMatch(/^fix +connection .*In a trial/m)
    expect((await runDoctor()).stdout).not.toContain('room-ledger connect')

    const commands = startExternalProgram('sh', ['-ec', await readCodeBlock(page, 'send POST')], {
      env: { LEDGER_URL: url, API_KEY: secret, OWNER: 'anna', NEW_OWNER: 'ben' },
    })
    await commands.ended

    expect(
      commands
        .output()
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line).status),
    ).toEqual(Array(4).fill('confirmed'))
    expect(mirror.backend.deliveries).toHaveLength(4)
    await expect.poll(async () => (await call('/v1/coverage')).body.items).toEqual([])
    await ledger.stop('SIGTERM')
    await startLedger()
    await expect
      .poll(async () => (await call('/health/ready')).body.details.callbacks)
      .toMatchObject({ state: 'other-address', isOutage: false })
    expect((await call('/v1/callbacks')).body.outage).toBeFalsy()
    expect((await call('/v1/coverage')).body.items.filter(({ cause }) => cause !== 'not-running')).toEqual([])
    // The service saves its conclusion in the background.
    await expect.poll(async () => (await runDoctor()).stdout).toContain('as through a mirror')
    expect((await runDoctor()).stdout).not.toMatch(/^fix/m)
    expect((await vendor.getCallbackConfig()).config).toEqual(config)
  })

  it('switches over under traffic without a gap, and the ledger and the backend get each callback once', async () => {
    const { mirror, directory, env, url, call, startLedger } = await startTrial({ isSigned: false })
    const vendor = createLiveEngine(loadSettings(env).live)
    onTestFinished(() => vendor.close())
    const ledger = await startLedger()
    const sentRoomIds: string[] = []
    const sendCallbacks = async (target: string, count: number, pauseMs = 0) => {
      const { token: vendorToken } = (await vendor.getCallbackConfig()).config
      for (let index = 0; index < count; index += 1) {
        const callback = buildCreateCallback(`room-${sentRoomIds.length}`, 'anna', Date.now())
        const RequestTime = String(Math.floor(Date.now() / 1000))
        const signature = vendorToken && { RequestTime, Sign: signCallback(vendorToken, RequestTime) }
        const query = new URLSearchParams({ SdkAppid: String(sdkAppId), CallbackCommand: callback.CallbackCommand, ...signature })
        const response = await fetch(`${target}?${query}`, { method: 'POST', body: JSON.stringify(callback) })
        expect([response.status, await response.json()]).toMatchObject([200, { ErrorCode: 0 }])
        sentRoomIds.push(`room-${sentRoomIds.length}`)
        await sleep(pauseMs)
      }
    }
    const connect = async (settings) => {
      const { code, stdout } = await callProgram(['connect', '--url', url, '--yes', '--wait', '0'], settings, directory)
      expect([code, stdout]).toEqual([0, expect.stringContaining('Updated the vendor configuration')])
    }
    const listBackendRoomIds = () => mirror.backend.deliveries.map(({ body }) => JSON.parse(body).RoomInfo.RoomId).toSorted()
    const expectEverythingOnce = async () => {
      await expect.poll(listBackendRoomIds).toEqual(sentRoomIds.toSorted())
      for (const roomId of sentRoomIds) {
        await expect.poll(async () => (await call(`/v1/rooms/${roomId}`)).body.revision).toBe(0)
      }
      expect((await call('/v1/callbacks')).body).toMatchObject({ refusals: [], outage: null })
      await expect.poll(async () => (await call('/v1/coverage')).body.items.filter(({ cause }) => cause !== 'not-running')).toEqual([])
    }
    const newUrl = `${url}/callbacks/live/${pathSecret}`

    await sendCallbacks(mirror.url, 5)
    await expectEverythingOnce()
    await connect(env)
    // The vendor keeps calling the backend: for two minutes in a full run.
    await sendCallbacks(mirror.url, scaleCaseCount(120), 1_000)
    await sendCallbacks(newUrl, 5)
    await expectEverythingOnce()

    const finalEnv = { ...env, LIVE_CALLBACK_TOKEN: token, LIVE_CALLBACK_UNSIGNED: '', LIVE_RECORD_ON_AIR: 'true' }
    await connect(finalEnv)
    await sendCallbacks(newUrl, 5)
    await expectEverythingOnce()
    await ledger.stop('SIGTERM')
    await startLedger(finalEnv)
    await sendCallbacks(newUrl, 5)
    await expectEverythingOnce()
    expect((await call('/health/ready')).body.callbacks).toBe('connected')
  }, 400_000)

  it.each(Object.entries(phpSites))("copies only Live's callbacks from a PHP site with %s", async (_, locations) => {
    const ledger = await startReceiver()
    onTestFinished(() => ledger.close())
    const mirror = await startMirror(Number(new URL(ledger.url).port), { locations })
    const callback = buildCreateCallback('hall', 'anna', Date.now())

    await (await fetch(mirror.url.replace('/hook', '/login'), { method: 'POST', body: 'password=secret' })).text()
    await mirror.send({ CallbackCommand: 'C2C.CallbackAfterSendMsg' })
    await mirror.send({ CallbackCommand: 'Live.CallbackBeforeSendGift' })
    expect(await mirror.send(callback)).toEqual(backendResponse)

    await expect
      .poll(() => ledger.deliveries)
      .toMatchObject([{ url: expect.stringMatching(/CallbackCommand=Live\.CallbackAfterCreateRoom/), body: JSON.stringify(callback) }])
    expect(mirror.backend.deliveries).toHaveLength(4)
  })

  it("neither changes nor delays the backend's responses on a reused connection while the ledger is frozen or stopped", async () => {
    const { mirror, call, startLedger } = await startTrial()
    const ledger = await startLedger()
    const expectBackendResponses = async (name: string, count: number) => {
      for (let index = 0; index < count; index += 1) {
        expect(await mirror.send(buildCreateCallback(`${name}-${index}`, 'anna', Date.now()))).toEqual(backendResponse)
      }
    }

    ledger.kill('SIGSTOP')
    // Without the relay's limit, this many copies would use up nginx's connections.
    await expectBackendResponses('frozen', 500)
    ledger.kill('SIGCONT')
    await eventually(async () => (await call('/v1/rooms/frozen-0')).status === 200)
    await ledger.stop('SIGKILL')
    await expectBackendResponses('stopped', 20)

    expect([mirror.countConnections(), mirror.backend.deliveries.length]).toEqual([1, 520])
    expect(mirror.nginx.log()).not.toContain(pathSecret)
  })

  it('copies a large callback to another host over TLS, but no before-hook and no forwarded copy', async () => {
    const ledger = await startReceiver()
    onTestFinished(() => ledger.close())
    const [port, certificate] = [await findFreePort(), await createCertificate()]
    await startNginx(Number(new URL(ledger.url).port), { port, certificate })
    const tlsLines = (await readCodeBlock(page, 'proxy_ssl_name')).replace(/\S+\.crt/, certificate.caFile)
    const mirror = await startMirror(port, {
      adapt: (relay) => relay.replace('proxy_pass http:', `${tlsLines} proxy_pass https:`).replaceAll('ledger.example.org', 'localhost'),
    })
    const callback = { ...buildCreateCallback('hall', 'anna', Date.now()), Padding: '好'.repeat(60_000) }

    await mirror.send({ CallbackCommand: 'Live.CallbackBeforeSendGift' })
    await mirror.send(buildCreateCallback('forwarded', 'anna', Date.now()), { 'Room-Ledger-Mirror': '1' })
    expect(await mirror.send(callback)).toEqual(backendResponse)

    const url = mirror.backend.deliveries[2]!.url.replace('/hook', `/callbacks/live/${pathSecret}`)
    await expect
      .poll(() => ledger.deliveries)
      .toMatchObject([{ url, body: JSON.stringify(callback), headers: { 'room-ledger-mirror': 'no-forward' } }])
  })
})
