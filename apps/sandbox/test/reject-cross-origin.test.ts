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

/** With headers that fetch does not let anybody choose. */
const send = async (method: string, path: string, headers: Record<string, string>, body = ''): Promise<number> => {
  const sent = request(`${sandbox.url}${path}`, { method, headers })
  sent.end(body)
  const [answer] = (await once(sent, 'response')) as [IncomingMessage]
  answer.resume()
  return answer.statusCode!
}
const act = JSON.stringify({ roomId: 'r', account: 'anna', action: 'dissolve' })
const calls: [string, string, string?][] = [
  ['GET', '/_sandbox/rooms'],
  ['GET', '/_sandbox/callbacks'],
  ['GET', '/_sandbox/faults'],
  ['PUT', '/_sandbox/faults', '{}'],
  ['PUT', '/_sandbox/timers', '{}'],
  ['DELETE', '/_sandbox/rooms'],
  ['POST', '/_sandbox/act', act],
  ['POST', '/v4/live_engine_http_srv/destroy_room', '{}'],
]

describe.each(calls)('%s %s', (method, path, body) => {
  it.each(['https://evil.example', 'null', 'http://127.0.0.1:1', 'http://localhost'])(
    'given a page of %s, which needs no permission to post a form, then it is refused',
    async (Origin) => {
      expect(await send(method, path, { Origin, 'Content-Type': 'text/plain' }, body)).toBe(403)
    },
  )

  it.each(['evil.example', 'evil.example:3001', '127.0.0.1.evil.example'])(
    'given the name %s that was given the address of this machine, then it is refused',
    async (Host) => {
      expect(await send(method, path, { Host, Origin: `http://${Host}` }, body)).toBe(403)
      expect(await send(method, path, { Host }, body)).toBe(403)
    },
  )
})

it.each(['localhost:3001', '127.0.0.1', '[::1]:3001', 'sandbox:3001', '192.168.1.7:3001', 'a.localhost'])(
  'given the name %s, then it is served, its own pages too',
  async (Host) => {
    expect(await send('GET', '/_sandbox/rooms', { Host })).toBe(200)
    expect(await send('GET', '/_sandbox/rooms', { Host, Origin: `http://${Host}` })).toBe(200)
  },
)

it('listens on loopback whatever HOST says, unless SANDBOX_HOST does', () => {
  expect(readSandboxSettings({ HOST: '0.0.0.0' })).toMatchObject({ settings: { host: '127.0.0.1' } })
  expect(readSandboxSettings({ SANDBOX_HOST: '0.0.0.0' })).toMatchObject({ settings: { host: '0.0.0.0' } })
})
