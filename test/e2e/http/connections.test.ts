import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { getRaw, readUntilClosed, openSocket, sendRaw } from '../../support/clients/raw-request.js'
import { createWorld, type World } from '../../support/service/world.js'

const parseProblem = ({ head, body }: { head: string; body: string }) => {
  expect(head).toMatch(/content-type: application\/problem\+json/i)
  return JSON.parse(body)
}

describe('the server, when clients abuse connections', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld()))
  afterAll(() => world.close())
  const buildPostRequest = (headersAndBody: string) =>
    `POST /v1/rooms HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n${headersAndBody}`

  it('keeps serving other clients while 100 connections stall, and closes the stalled ones with 408', async () => {
    const startedAt = performance.now()
    const stallPatterns = [
      { begin: '', drip: '' },
      { begin: 'GET /health/live HTTP/1.1\r\nHost: x\r\nX-Slow: ', drip: 'a' },
      { begin: buildPostRequest(`Authorization: ${getAuthorization()}\r\nContent-Length: 1000\r\n\r\n{"roomId":"`), drip: 'a' },
      { begin: buildPostRequest(`Authorization: ${getAuthorization()}\r\nTransfer-Encoding: chunked\r\n\r\n`), drip: '1\r\na\r\n' },
    ]
    const attackers = await Promise.all(
      Array.from({ length: 100 }, async (_, i) => {
        const { begin: initialBytes, drip } = stallPatterns[i % stallPatterns.length]!
        const socket = await openSocket(world.url)
        const responseText = readUntilClosed(socket)
        socket.write(initialBytes)
        const timer = setInterval(() => socket.write(drip), 500)
        const closed = responseText.finally(() => clearInterval(timer)).then((text) => ({ text, afterMs: performance.now() - startedAt }))
        return { over: closed }
      }),
    )
    const healthResponses = await Promise.all(Array.from({ length: 20 }, () => getRaw(world.url, '/health/live')))
    expect(new Set(healthResponses.map(({ status }) => status))).toEqual(new Set([200]))
    for (const { over: closed } of attackers) {
      const { text, afterMs } = await closed
      expect(text).toMatch(/^HTTP\/1\.1 408 [^]*"type":"\/problems\/request-timeout"/)
      expect(afterMs).toBeLessThan(40_000)
    }
  })

  it.each([
    ['one header of 20 KiB', { 'X-Long': 'x'.repeat(20 * 1024) }],
    ['a thousand headers', Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [`X-${i}`, 'x'.repeat(20)]))],
    ['a credential of 17 KiB', { Authorization: `Bearer ${'x'.repeat(17 * 1024)}` }],
  ])('returns 431 and closes the connection for %s', async (_, headers) => {
    const response = await getRaw(world.url, '/v1/rooms', headers)
    expect([response.status, parseProblem(response).type]).toEqual([431, '/problems/headers-too-large'])
    expect(response.head).toMatch(/connection: close/i)
  })

  it('rejects a 20 KiB URL with a problem response', async () => {
    const response = await getRaw(world.url, `/v1/rooms?q=${'x'.repeat(20 * 1024)}`)
    expect([response.status, parseProblem(response).type]).toEqual([431, '/problems/headers-too-large'])
  })

  it.each([
    ['non-HTTP data', 'HELO room-ledger\r\n\r\n'],
    ['a TLS handshake', '\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n\r\n'],
    ['two Content-Length headers', buildPostRequest('Content-Length: 2\r\nContent-Length: 50\r\n\r\n{}')],
    ['both Content-Length and Transfer-Encoding', buildPostRequest('Content-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n')],
    ['a negative Content-Length', buildPostRequest('Content-Length: -1\r\n\r\n')],
    ['a header without a name', 'GET /health/live HTTP/1.1\r\nHost: x\r\n: y\r\n\r\n'],
    ['a bare line feed in a header', 'GET /health/live HTTP/1.1\r\nHost: x\r\nX-A: b\nGET /metrics HTTP/1.1\r\n\r\n'],
    ['NUL in a header', 'GET /health/live HTTP/1.1\r\nHost: x\r\nX-A: b\0c\r\n\r\n'],
    ['a missing Host header', 'GET /health/live HTTP/1.1\r\n\r\n'],
  ])('responds to %s with a single 400 and closes the connection', async (_, text) => {
    const { status, head, body } = await sendRaw(world.url, text)
    expect(status).toBe(400)
    expect(`${head}${body}`.match(/HTTP\/1\.1 \d/g)).toHaveLength(1)
  })

  it('rejects unusual methods and does not echo the request', async () => {
    for (const method of ['TRACE', 'CONNECT', 'PROPFIND', 'OPTIONS']) {
      const { status, body } = await sendRaw(
        world.url,
        `${method} /v1/rooms HTTP/1.1\r\nHost: x\r\nConnection: close\r\nX-Secret: hunter2\r\n\r\n`,
      )
      expect([method, status === 0 || (status >= 400 && status < 500)]).toEqual([method, true])
      expect(body).not.toContain('hunter2')
    }
  })

  it('responds to an endless body with 413 and stops reading, with or without Content-Length', async () => {
    const withContentLength = await sendRaw(
      world.url,
      buildPostRequest(`Authorization: ${getAuthorization()}\r\nContent-Length: 9000000000\r\n\r\n{`),
    )
    expect([withContentLength.status, parseProblem(withContentLength).type]).toEqual([413, '/problems/payload-too-large'])
    const socket = await openSocket(world.url)
    const responseText = readUntilClosed(socket)
    socket.write(buildPostRequest(`Authorization: ${getAuthorization()}\r\nTransfer-Encoding: chunked\r\n\r\n`))
    for (let chunkCount = 0; chunkCount < 300 && !socket.destroyed; chunkCount += 1) {
      socket.write(`400\r\n${'x'.repeat(1024)}\r\n`)
    }
    expect(await responseText).toMatch(/^HTTP\/1\.1 413 [^]*payload-too-large/)
  })
  const getAuthorization = (): string => `Bearer ${world.secret}`
})
