import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { selectProxy, toGrpcNoProxy } from '#outbound'
import { loadSettings } from '#platform/settings'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { buildTestSettings } from '../../../test/support/service/test-settings.js'
import { sendTestCallback } from '../src/doctor/test-callback.js'
import { checkProxy } from '../src/doctor/check-proxy.js'

const listen = async (server: Server): Promise<string> => {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

describe.each([
  [302, { Location: '/sign-in' }, ''],
  [200, { 'Content-Type': 'text/html', 'X-Request-Id': '1' }, '<html>Sign in</html>'],
  [200, { 'Content-Type': 'application/json' }, '{"signIn":true}'],
  [401, { 'Content-Type': 'text/html' }, '<html>Sign in</html>'],
])('a gateway that responds with %i and %j', (status, headers, body) => {
  it.each(['export --format csv --out out --url', 'webhooks delete crm --service', 'adopt --public --service'])(
    'makes "%s" fail',
    async (command) => {
      const url = await listen(createServer((_, response) => response.writeHead(status, headers).end(body)))
      const directory = mkdtempSync(join(tmpdir(), 'room-ledger-gateway-'))
      onTestFinished(() => rmSync(directory, { recursive: true }))
      writeFileSync(join(directory, 'key'), 'secret')

      const { code, stderr } = await callProgram([...command.split(' '), url, '--key-file', 'key'], {}, directory)

      expect(code).not.toBe(0)
      expect(stderr).toContain('is not a Room Ledger service')
      expect(existsSync(join(directory, 'out'))).toBe(false)
    },
  )
})

it('does not print the callback URL that a redirect repeats', async () => {
  const url = await listen(createServer((request, response) => response.writeHead(302, { Location: `/sign-in?to=${request.url}` }).end()))
  const { live } = loadSettings({ ...buildTestSettings('data', url), LIVE_CALLBACK_PATH_SECRET: 'a-long-path-secret' })

  expect((await sendTestCallback(url, live)).message).toContain('redirects to /sign-in,')
})

describe('the outbound proxy', () => {
  it.each([
    ['10.0.0.0/8', 'http://10.1.2.3:8080', true],
    ['10.0.0.0/8', 'http://11.1.2.3', false],
    ['10.0.0.0/8 fd00::/8', 'https://[fd00::1]', true],
    ['fd00:0::1', 'https://[fd00::1]', true],
    ['[fd00::1]:443', 'https://[fd00::1]', true],
    ['*.Corp.test', 'https://a.corp.test', true],
    ['corp.test', 'https://acorp.test', false],
    ['corp.test:80', 'https://corp.test', false],
  ])('with NO_PROXY=%s, is bypassed for %s: %s', (noProxy, target, isBypassed) => {
    expect(selectProxy({ httpProxy: 'http://proxy.test', httpsProxy: '', noProxy }, target) === undefined).toBe(isBypassed)
  })

  it.each(['*', '*.corp.test', 'db.corp.test:2113'])('gives gRPC a suffix of the database host for NO_PROXY=%s', (noProxy) => {
    expect(
      toGrpcNoProxy(noProxy)
        .split(',')
        .some((suffix) => 'db.corp.test'.endsWith(suffix)),
    ).toBe(true)
  })

  it.each([
    [407, '', 'fix', /credentials \(HTTP 407\)/],
    [403, '10.0.0.0/8', 'fix', /LIVE_CALLBACK_FORWARD_URL \(HTTP 403\).*add backend.test to NO_PROXY/],
    [200, '10.*', 'fix', /10\.\* matches no host/],
    [200, '', 'ok', /go through/],
  ])('is diagnosed if it responds with %i and NO_PROXY is "%s"', async (status, NO_PROXY, verdict, message) => {
    // This proxy only responds. It neither resolves nor connects to the target.
    const url = await listen(createServer().on('connect', (_, socket) => socket.end(`HTTP/1.1 ${status} X\r\n\r\n`)))
    const env = { HTTP_PROXY: url.replace('//', '//user:hush@'), NO_PROXY, LIVE_CALLBACK_FORWARD_URL: 'http://backend.test/?hush' }

    const findings = await checkProxy(loadSettings({ ...buildTestSettings('data', url), ...env }))

    expect(findings).toMatchObject([{ verdict, message: expect.stringMatching(message) }])
    expect(findings[0]!.message).not.toContain('hush')
  })
})
