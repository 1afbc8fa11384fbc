import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { sendRaw } from '../../support/clients/raw-request.js'
import { createWorld, type World } from '../../support/service/world.js'

const secret = 'a-path-secret-of-a-test'
/** Matches a path that needs no escaping and has no host (RFC 3986, appendix A). */
const uriReference = /^\/(?!\/)(?:[\w.~!$&'()*+,;=:@/-]|%[\da-f]{2})*$/i

/** By default, Node or Fastify would respond to these requests before routing, in their own error format. */
describe('the server, when a request fails before routing', () => {
  let world: World
  beforeAll(async () => void (world = await createWorld({ LIVE_CALLBACK_PATH_SECRET: secret })))
  afterAll(() => world.close())

  const requestEnd = '\r\nHost: x\r\nConnection: close\r\n\r\n'
  it.each<[string, string, number]>([
    ['non-HTTP data', 'HELLO\r\n\r\n', 400],
    ['an unknown method', `BREW /v1/rooms HTTP/1.1${requestEnd}`, 400],
    ['an unknown HTTP version', `GET /v1/rooms HTTP/9.9${requestEnd}`, 400],
    ['a missing Host header', 'GET /v1/rooms HTTP/1.1\r\nConnection: close\r\n\r\n', 400],
    ['a header without a name', `GET /v1/rooms HTTP/1.1\r\n: x${requestEnd}`, 400],
    ['a header with a line break', `GET /v1/rooms HTTP/1.1\r\nX-A: a\nb${requestEnd}`, 400],
    ['two Content-Length headers', `POST /v1/rooms HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2${requestEnd}`, 400],
    [
      'both Content-Length and Transfer-Encoding',
      `POST /v1/rooms HTTP/1.1\r\nContent-Length: 1\r\nTransfer-Encoding: chunked${requestEnd}`,
      400,
    ],
    ['oversized headers', `GET /v1/rooms HTTP/1.1\r\nX-A: ${'a'.repeat(20_000)}${requestEnd}`, 431],
    ['an oversized URL', `GET /v1/rooms?q=${'a'.repeat(20_000)} HTTP/1.1${requestEnd}`, 431],
    ['a CONNECT request', `CONNECT example.org:443 HTTP/1.1${requestEnd}`, 400],
    ['a malformed percent-escape', `GET /v1/rooms/%zz HTTP/1.1${requestEnd}`, 400],
    ['a percent-escape that is not valid UTF-8', `GET /v1/rooms/%ff HTTP/1.1${requestEnd}`, 400],
    ['a protocol-relative URL', `GET //example.org/v1 HTTP/1.1${requestEnd}`, 404],
    ['characters that are illegal in a URL', `GET /a"b<c>{d}|e^f\`g\\h[i] HTTP/1.1${requestEnd}`, 404],
    ['non-ASCII bytes', `GET /caf\xc3\xa9 HTTP/1.1${requestEnd}`, 400],
    ['two Host headers', `GET /v1/rooms HTTP/1.1\r\nHost: y${requestEnd}`, 400],
    ['an unknown path that contains the callback secret', `POST /callbacks/live/${secret}/more HTTP/1.1${requestEnd}`, 404],
    ['an absolute URL that contains the callback secret', `GET http://x/callbacks/live/${secret} HTTP/1.1${requestEnd}`, 405],
    ['an unknown Expect header', `GET /v1/rooms HTTP/1.1\r\nExpect: the-unexpected${requestEnd}`, 401],
  ])('returns an error with a request ID and a valid instance URI for %s', async (_, request, status) => {
    const response = await sendRaw(world.url, request)
    expect([response.status, /content-type: ([^\r;]+)/i.exec(response.head)?.[1]]).toEqual([status, 'application/problem+json'])
    const problem = JSON.parse(response.body)
    expect(problem).toMatchObject({ status, instance: expect.stringMatching(uriReference), requestId: expect.stringMatching(/./) })
    expect(/x-request-id: ([^\r]+)/i.exec(response.head)?.[1]).toBe(problem.requestId)
    expect(response.head).toMatch(/cache-control: no-store/i)
    expect(response.body).not.toContain(secret)
  })

  it("includes the caller's request ID in the error response only if the ID is valid", async () => {
    const getWithRequestId = (id: string) => world.anonymous.get('/v1/rooms').set('X-Request-Id', id).expect(401)
    expect((await getWithRequestId('trace-1')).body.requestId).toBe('trace-1')
    expect((await getWithRequestId('a b<script>')).body.requestId).toMatch(/^[\da-f-]{36}$/)
  })
})
