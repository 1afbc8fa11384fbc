import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { exportJWK, generateKeyPair, SignJWT } from 'jose'
import { expect, it, onTestFinished } from 'vitest'
import { createCertificate } from '../../double/certificate.js'
import { eventually } from '../../support/runner/eventually.js'
import { startHttpProxy } from '../../support/servers/http-proxy.js'
import { runProgram, waitForUrl } from '../../support/programs/program.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { createSandbox } from '../../support/vendors/sandbox.js'
import {
  adminAccount,
  createApiCaller,
  sdkAppId,
  secretKey,
  buildTestSettings,
  token,
  writeKey,
} from '../../support/service/test-settings.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'

const { start, getDirectory } = setUpServiceProcesses()

/** No resolver knows a `.test` name, so a request to the returned URL can arrive only through the proxy. */
const toProxiedUrl = (name: string, url: string): string => url.replace('127.0.0.1', `${name}.test`)

/** Starts an HTTPS server that acts as both an OIDC issuer and a checkpoint sink. */
const startIssuerAndSink = async () => {
  const certificate = await createCertificate(undefined, 'secure.test')
  const { publicKey, privateKey } = await generateKeyPair('ES256')
  const keySet = { keys: [{ ...(await exportJWK(publicKey)), kid: 'only' }] }
  const uploads: string[] = []
  const server = createServer({ cert: certificate.cert, key: certificate.key }, (request, response) => {
    if (request.method === 'PUT') {
      uploads.push(request.url!)
    }
    const discovery = { issuer: url, jwks_uri: `${url}/keys`, authorization_endpoint: `${url}/authorize` }
    response.writeHead(request.method === 'GET' && request.url === '/latest.txt' ? 404 : 200, { 'Content-Type': 'application/json' })
    response.end(JSON.stringify(request.url === '/keys' ? keySet : discovery))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close().closeAllConnections()
    certificate.remove()
  })
  const url = `https://secure.test:${(server.address() as AddressInfo).port}`
  const accessToken = await new SignJWT({ iss: url, aud: 'room-ledger', sub: 'ann', permissions: 'rooms:read' })
    .setExpirationTime('1h')
    .setProtectedHeader({ alg: 'ES256', kid: 'only' })
    .sign(privateKey)
  return { url, uploads, accessToken, caFile: certificate.caFile }
}

it('the service sends vendor calls, webhooks, forwarded callbacks, checkpoints, traces, and OIDC requests through the proxy', async () => {
  const proxy = await startHttpProxy()
  const httpsServer = await startIssuerAndSink()
  const [webhook, backend, collector] = [await startReceiver(), await startReceiver(), await startReceiver(() => 200)]
  const sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
  await sandbox.listen(0)
  // The sandbox expects to be called by its IP address, so a relay stands in for the vendor's host name.
  const vendor = await startReceiver(async ({ url, body }) => {
    const response = await fetch(sandbox.url + url, { method: 'POST', body })
    return { status: response.status, body: await response.text() }
  })
  onTestFinished(
    async () => void (await Promise.all([vendor.close(), webhook.close(), backend.close(), collector.close(), sandbox.close()])),
  )
  const call = createApiCaller((await writeKey(getDirectory())).secret)
  const env = {
    ...buildTestSettings(getDirectory(), toProxiedUrl('vendor', new URL(vendor.url).origin)),
    SANDBOX: 'allow',
    HTTPS_PROXY: proxy.url,
    http_proxy: proxy.url,
    NODE_EXTRA_CA_CERTS: httpsServer.caFile,
    DELIVERY_ALLOW: 'webhook.test',
    LIVE_CALLBACK_FORWARD_URL: toProxiedUrl('backend', backend.url),
    AUDIT_CHECKPOINT_SINK: httpsServer.url,
    AUDIT_CHECKPOINT_INTERVAL_MS: '100',
    OIDC_ISSUER: httpsServer.url,
    OIDC_AUDIENCE: 'room-ledger',
    OTEL_EXPORTER_OTLP_ENDPOINT: toProxiedUrl('collector', collector.url),
    OTEL_BSP_SCHEDULE_DELAY: '100',
  }
  const program = start(env)
  const url = await waitForUrl(program)
  sandbox.setCallback(`${url}/callbacks/live`, token)

  const putWebhook = async (name: string, target: string) =>
    (await call(`${url}/v1/webhooks/${name}`, 'PUT', { url: target, from: 'start' })).status
  expect(await putWebhook('allowed', toProxiedUrl('webhook', webhook.url))).toBe(201)
  expect(await putWebhook('private', 'https://hooks.internal/events')).toBe(422)
  const room = { roomId: 'show-1', seatTemplate: 'Karaoke', owner: 'anna' }
  expect(await call(`${url}/v1/rooms`, 'POST', room, { Prefer: 'wait=10' })).toMatchObject({ body: { status: 'confirmed' } })
  expect(await createApiCaller(httpsServer.accessToken)(`${url}/v1/rooms`, 'GET')).toMatchObject({ status: 200 })
  for (const requests of [webhook.deliveries, backend.deliveries, httpsServer.uploads, collector.deliveries]) {
    await eventually(() => requests.length > 0)
  }
  expect(JSON.stringify(await call(`${url}/health/ready`, 'GET'))).toContain('"outcome":"ok"')

  const doctor = runProgram(['doctor'], { ...env, PORT: new URL(url).port }, getDirectory())
  await doctor.ended
  expect(doctor.stdout()).toMatch(new RegExp(`^ok +proxy .*${proxy.origin}`, 'm'))
  expect(doctor.stdout()).toMatch(/^ok +vendor /m)
  expect(doctor.stdout()).toMatch(/^ok +clock /m)
  expect(doctor.output() + program.output()).not.toContain('hidden')
  expect([...proxy.hosts].toSorted()).toEqual(['backend.test', 'collector.test', 'secure.test', 'vendor.test', 'webhook.test'])

  program.kill('SIGTERM')
  expect(await program.ended).toMatchObject({ code: 0 })
})
