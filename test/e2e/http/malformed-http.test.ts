import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { sendRaw } from '../../support/raw-request.js'
import { createWorld, type World } from '../../support/world.js'

const secret = 'a-path-secret-of-a-test'
/** Matches a path that needs no escaping and has no host (RFC 3986, appendix A). */
const uriReference = /^\/(?!\/)(?:[\w.~!$&'()*+,;=:@/-]|%[\da-f]{2})*$/i

/** Node or Fastify would respond to these requests by themselves, before routing. */
describe('the server, when a request fails before routing', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ LIVE_CALLBACK_PATH_SECRET: secret })))
  afterAll(() => world.close())

  const end = '\r\nHost: x\r\nConnection: close\r\n\r\n'
  it.each<[string, string, number]>([
    ['non-HTTP data', 'HELLO\r\n\r\n', 400],
    ['an unknown method', `BREW /v1/rooms HTTP/1.1${end}`, 400],
    ['an unknown HTTP version', `GET /v1/rooms HTTP/9.9${end}`, 400],
    ['a missing Host header', 'GET /v1/rooms HTTP/1.1\r\nConnection: close\r\n\r\n', 400],
    ['a header without a name', `GET /v1/rooms HTTP/1.1\r\n: x${end}`, 400],
    ['a header with a line break', `GET /v1/rooms HTTP/1.1\r\nX-A: a\nb${end}`, 400],
    ['two Content-Length headers', `POST /v1/rooms HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2${end}`, 400],
    ['both Content-Length and Transfer-Encoding', `POST /v1/rooms HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked${end}`, 400],
    ['oversized headers', `GET /v1/rooms HTTP/1.1\r\nX-A: ${'a'.repeat(20_000)}${end}`, 431],
    ['an oversized URL', `GET /v1/rooms?q=${'a'.repeat(20_000)} HTTP/1.1${end}`, 431],
    ['a CONNECT request', `CONNECT example.org:443 HTTP/1.1${end}`, 400],
    ['a malformed percent-escape', `GET /v1/rooms/%zz HTTP/1.1${end}`, 400],
    ['a percent-escape that is not valid UTF-8', `GET /v1/rooms/%ff HTTP/1.1${end}`, 400],
    ['a protocol-relative URL', `GET //example.org/v1 HTTP/1.1${end}`, 404],
    ['characters that are illegal in a URL', `GET /a"b<c>{d}|e^f\`g\\h[i] HTTP/1.1${end}`, 404],
    ['non-ASCII bytes', `GET /caf\xc3\xa9 HTTP/1.1${end}`, 400],
    ['two Host headers', `GET /v1/rooms HTTP/1.1\r\nHost: y${end}`, 400],
    ['an unknown path that contains the callback secret', `POST /callbacks/live/${secret}/more HTTP/1.1${end}`, 404],
    ['an absolute URL that contains the callback secret', `GET http://x/callbacks/live/${secret} HTTP/1.1${end}`, 405],
    ['an unknown Expect header', `GET /v1/rooms HTTP/1.1\r\nExpect: the-unexpected${end}`, 401],
  ])('returns an error with a request ID and a valid instance URI for %s', async (_, request, status) => {
    const answer = await sendRaw(world.url, request)
    expect([answer.status, /content-type: ([^\r;]+)/i.exec(answer.head)?.[1]]).toEqual([status, 'application/problem+json'])
    const problem = JSON.parse(answer.body)
    expect(problem).toMatchObject({ status, instance: expect.stringMatching(uriReference), requestId: expect.stringMatching(/./) })
    expect(/x-request-id: ([^\r]+)/i.exec(answer.head)?.[1]).toBe(problem.requestId)
    expect(answer.head).toMatch(/cache-control: no-store/i)
    expect(answer.body).not.toContain(secret)
  })

  it("includes the caller's request ID in the error response only if the ID is valid", async () => {
    const ask = (id: string) => world.anonymous.get('/v1/rooms').set('X-Request-Id', id).expect(401)
    expect((await ask('trace-1')).body.requestId).toBe('trace-1')
    expect((await ask('a b<script>')).body.requestId).toMatch(/^[\da-f-]{36}$/)
  })
})
