import { request, type IncomingMessage } from 'node:http'
import { once } from 'node:events'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { createSandbox, readSandboxSettings, type Sandbox } from '../src/index.js'

let sandbox: Sandbox
beforeEach(async () => {
  sandbox = createSandbox()
  await sandbox.listen(0)
})
afterEach(() => sandbox.close())

/** Sends a request with `node:http`, because `fetch` does not allow setting the Host and Origin headers. */
const send = async (method: string, path: string, headers: Record<string, string>, body = ''): Promise<number> => {
  const clientRequest = request(`${sandbox.url}${path}`, { method, headers })
  clientRequest.end(body)
  const [response] = (await once(clientRequest, 'response')) as [IncomingMessage]
  response.resume()
  return response.statusCode!
}
const actionBody = JSON.stringify({ roomId: 'r', account: 'anna', action: 'dissolve' })
const calls: [string, string, string?][] = [
  ['GET', '/_sandbox/rooms'],
  ['GET', '/_sandbox/callbacks'],
  ['GET', '/_sandbox/faults'],
  ['PUT', '/_sandbox/faults', '{}'],
  ['PUT', '/_sandbox/timers', '{}'],
  ['DELETE', '/_sandbox/rooms'],
  ['POST', '/_sandbox/act', actionBody],
  ['POST', '/v4/live_engine_http_srv/destroy_room', '{}'],
]

describe.each(calls)('cross-origin protection for %s %s', (method, path, body) => {
  it.each(['https://evil.example', 'null', 'http://127.0.0.1:1', 'http://localhost'])(
    'rejects a simple cross-origin request from %s',
    async (Origin) => {
      expect(await send(method, path, { Origin, 'Content-Type': 'text/plain' }, body)).toBe(403)
    },
  )

  it.each(['evil.example', 'evil.example:3001', '127.0.0.1.evil.example'])(
    'rejects the host %s, which could be a DNS rebinding attack',
    async (Host) => {
      expect(await send(method, path, { Host, Origin: `http://${Host}` }, body)).toBe(403)
      expect(await send(method, path, { Host }, body)).toBe(403)
    },
  )
})

it.each(['localhost:3001', '127.0.0.1', '[::1]:3001', 'sandbox:3001', '192.168.1.7:3001', 'a.localhost'])(
  'accepts a request whose Host header is %s, with or without a matching Origin header',
  async (Host) => {
    expect(await send('GET', '/_sandbox/rooms', { Host })).toBe(200)
    expect(await send('GET', '/_sandbox/rooms', { Host, Origin: `http://${Host}` })).toBe(200)
  },
)

it('ignores HOST and listens on loopback unless SANDBOX_HOST is set', () => {
  expect(readSandboxSettings({ HOST: '0.0.0.0' })).toMatchObject({ settings: { host: '127.0.0.1' } })
  expect(readSandboxSettings({ SANDBOX_HOST: '0.0.0.0' })).toMatchObject({ settings: { host: '0.0.0.0' } })
})
