import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { sendRaw } from '../../support/clients/raw-request.js'
import { connectStubbornClient } from '../../support/clients/stubborn-client.js'
import { createWorld, type World } from '../../support/service/world.js'

/** The service closes the connection after 3 s, but a busy machine takes longer. */
const closeDeadlineMs = 10_000

describe('the server, when it rejects a request before reading the body', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())

  const buildPostHead = (...headers: readonly string[]) =>
    ['POST /v1/rooms HTTP/1.1', 'Host: x', 'Content-Type: application/json', ...headers, '', ''].join('\r\n')
  const getAuthorizationHeader = () => `Authorization: Bearer ${world.secret}`

  it.concurrent.each([
    ['non-HTTP data', 400, () => 'HELO room-ledger\r\n\r\n', 'x'],
    ['a request without a Host header', 400, () => 'GET /health/live HTTP/1.1\r\n\r\n', 'x'],
    ['an unterminated header section', 408, () => 'GET /health/live HTTP/1.1\r\nHost: x\r\nX-Slow: ', 'x'],
    ['an oversized header', 431, () => `GET /health/live HTTP/1.1\r\nHost: x\r\nX-Long: ${'x'.repeat(20_000)}`, 'x'],
    ['an oversized body', 413, () => buildPostHead(getAuthorizationHeader(), 'Content-Length: 9000000'), '{'],
    ['an unterminated chunked body', 408, () => buildPostHead(getAuthorizationHeader(), 'Transfer-Encoding: chunked'), '1\r\n{\r\n'],
    ['a request without credentials', 401, () => buildPostHead('Content-Length: 200000'), '{'],
    ['a request with an invalid credential', 401, () => buildPostHead('Authorization: Bearer wrong', 'Content-Length: 200000'), '{'],
    ['an unsigned callback', 403, () => 'POST /callbacks/live HTTP/1.1\r\nHost: x\r\nContent-Length: 200000\r\n\r\n', '{'],
  ])(
    'closes the connection within seconds when the client keeps sending after %s is rejected with %i',
    async (_, status, buildInitialBytes, drip) => {
      const client = await connectStubbornClient(world.url, buildInitialBytes(), drip)
      expect(await client.closedAfterMs).toBeLessThan(closeDeadlineMs)
      expect(client.text()).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `))
      expect(client.text()).toMatch(/\r\nconnection: close\r\n/i)
      expect(client.text().match(/HTTP\/1\.1 \d/g)).toHaveLength(1)
    },
  )

  it('sends a complete 401 response to an unauthenticated request with 256 KB of JSON, and does not parse the body', async () => {
    // The body has a duplicate key, so parsing it would lead to a 400.
    const body = `{"a":1,"a":"${'x'.repeat(256_000)}"}`
    const { status, body: responseBody } = await sendRaw(
      world.url,
      buildPostHead(`Content-Length: ${body.length}`, 'Connection: close') + body,
    )
    expect([status, JSON.parse(responseBody).type]).toEqual([401, '/problems/unauthorized'])
  })

  it('returns 403 for a missing scope before checking that the body is JSON', async () => {
    await world.reader('post', '/v1/rooms').set('Content-Type', 'application/json').send('{"a":').expect(403)
    await world.api('post', '/v1/rooms').set('Content-Type', 'application/json').send('{"a":').expect(400)
  })
})
