import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client } from 'undici'
import { expect, it, onTestFinished } from 'vitest'
import { createLiveEngine } from '#live-engine'
import { loadSettings } from '#platform/settings'
import { createSandbox } from '../../../apps/sandbox/src/index.js'
import { createCertificate } from '../../double/certificate.js'
import { callProgram } from '../../support/call-program.js'
import { readCodeBlock, startExternalProgram } from '../../support/documented-programs.js'
import { eventually } from '../../support/eventually.js'
import { findFreePort } from '../../support/free-port.js'
import { runNginx, startNginx } from '../../support/nginx.js'
import { buildCreateCallback } from '../../support/on-air-steps.js'
import { serve, waitForUrl } from '../../support/program.js'
import { startReceiver } from '../../support/receiver.js'
import { withRequiredPrograms } from '../../support/required-programs.js'
import { buildSignedQuery } from '../../support/signed-query.js'
import { adminAccount, buildTestSettings, createApiCaller, sdkAppId, secretKey, token, writeKey } from '../../support/test-settings.js'

const page = 'docs/how-to/run-a-trial.md'
const pathSecret = randomBytes(16).toString('hex')
const backendResponse = { status: 200, body: '{"ActionStatus":"OK","ErrorInfo":"from the backend","ErrorCode":0}' }

/** Starts a backend behind an nginx that has the guide's configuration. */
const startMirror = async (ledgerPort: number, adapt = (relay: string) => relay) => {
  const backend = await startReceiver(() => backendResponse)
  onTestFinished(() => backend.close())
  const [port, relayPort] = [await findFreePort(), await findFreePort()]
  const site = `
    ${adapt(await readCodeBlock(page, 'upstream room_ledger'))}
    upstream backend { server ${new URL(backend.url).host}; }
    server { listen 127.0.0.1:${port}; ${await readCodeBlock(page, 'location /hook')} }`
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

const startTrial = async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-trial-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const port = await findFreePort()
  const mirror = await startMirror(port)
  const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
  await sandbox.listen(0)
  onTestFinished(() => sandbox.close())
  sandbox.setCallback(mirror.url, token)
  const { secret } = await writeKey(directory)
  const url = `http://127.0.0.1:${port}`
  const env = {
    ...buildTestSettings(directory, sandbox.url),
    PORT: String(port),
    PUBLIC_URL: url,
    LIVE_CALLBACK_PATH_SECRET: pathSecret,
    LIVE_CALLBACK_PROBE: 'true',
    REQUIRE_REASON: 'true',
  }
  const call = (path: string) => createApiCaller(secret)(url + path, 'GET')
  const startLedger = async () => {
    const ledger = serve(directory, env)
    const stop = (signal: NodeJS.Signals) => {
      ledger.kill(signal)
      return ledger.ended
    }
    onTestFinished(() => stop('SIGKILL'))
    await waitForUrl(ledger)
    await eventually(async () => (await call('/health/ready')).status === 200)
    return { ...ledger, stop }
  }
  return { mirror, env, url, secret, call, startLedger, runDoctor: () => callProgram(['doctor'], env, directory) }
}

withRequiredPrograms(['nginx', 'curl'], 'the trial guide', () => {
  it('confirms each command through the mirror, reports no outage, and leaves the vendor as it was', async () => {
    const { mirror, env, url, secret, call, startLedger, runDoctor } = await startTrial()
    const vendor = createLiveEngine(loadSettings(env).live)
    onTestFinished(() => vendor.close())
    const { config } = await vendor.getCallbackConfig()
    const ledger = await startLedger()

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
  }, 180_000)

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
  }, 180_000)

  it('copies a large callback to another host over TLS, but no before-hook and no forwarded copy', async () => {
    const ledger = await startReceiver()
    onTestFinished(() => ledger.close())
    const [port, certificate] = [await findFreePort(), await createCertificate()]
    await startNginx(Number(new URL(ledger.url).port), { port, certificate })
    const tlsLines = (await readCodeBlock(page, 'proxy_ssl_name')).replace(/\S+\.crt/, certificate.caFile)
    const mirror = await startMirror(port, (relay) =>
      relay.replace('proxy_pass http:', `${tlsLines} proxy_pass https:`).replaceAll('ledger.example.org', 'localhost'),
    )
    const callback = { ...buildCreateCallback('hall', 'anna', Date.now()), Padding: '好'.repeat(60_000) }

    await mirror.send({ CallbackCommand: 'Live.CallbackBeforeSendGift' })
    await mirror.send(buildCreateCallback('forwarded', 'anna', Date.now()), { 'Room-Ledger-Mirror': '1' })
    expect(await mirror.send(callback)).toEqual(backendResponse)

    const url = mirror.backend.deliveries[2]!.url.replace('/hook', `/callbacks/live/${pathSecret}`)
    await expect
      .poll(() => ledger.deliveries)
      .toMatchObject([{ url, body: JSON.stringify(callback), headers: { 'room-ledger-mirror': '1' } }])
  })
})
