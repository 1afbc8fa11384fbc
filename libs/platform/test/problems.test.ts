import { readFile } from 'node:fs/promises'
import { connect, type AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { Controller, Get, HttpException, Query, Res } from '@nestjs/common'
import type { FastifyReply } from 'fastify'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { Problem, problemTypes, Public, toProblem } from '../src/index.js'
import { startApp, type RunningApp } from './support/app.js'

class StoreUnavailableError extends Error {
  override readonly name = 'StoreUnavailableError'
}

@Controller('fail')
@Public()
class FailController {
  @Get('problem') problem(@Query() _query: object) {
    throw new Problem({
      type: 'room-destroyed',
      detail: 'It was dissolved.',
      errors: { roomId: ['is destroyed'] },
      vendor: { errorCode: 100004, errorInfo: 'no such room', requestId: 'r' },
      operationId: 'op',
      retryAfter: 2.5,
      headers: { Location: '/v1/operations/op' },
    })
  }
  @Get('http') http() {
    throw new HttpException('I am a teapot', 418)
  }
  @Get('words') words() {
    throw new Error('the words of a defect, usersig=eJwtzEEL')
  }
  @Get('nothing') nothing() {
    throw undefined as unknown as Error
  }
  @Get('store') store() {
    throw new StoreUnavailableError('disk full at /var/lib')
  }
  @Get('late') late(@Res() reply: FastifyReply) {
    reply.raw.writeHead(200, { 'Content-Length': '100' })
    reply.raw.write('half')
    throw new Error('too late for a response')
  }
}

describe('error handling with problem details', () => {
  let testApp: RunningApp
  let port: number
  beforeAll(async () => {
    testApp = await startApp({ controllers: [FailController] })
    await testApp.app.listen(0, '127.0.0.1')
    port = (testApp.app.getHttpServer().address() as AddressInfo).port
  })
  afterAll(() => testApp.app.close())

  it('serializes a thrown Problem to the expected response body and headers', async () => {
    const response = await testApp.http.get('/fail/problem?Sign=the-sign')
    expect(response.status).toBe(409)
    expect(response.headers).toMatchObject({ 'retry-after': '3', location: '/v1/operations/op' })
    expect(response.headers['content-type']).toMatch(/^application\/problem\+json/)
    expect(response.body).toEqual({
      type: '/problems/room-destroyed',
      title: problemTypes['room-destroyed'].title,
      status: 409,
      detail: 'It was dissolved.',
      instance: '/fail/problem',
      errors: { roomId: ['is destroyed'] },
      vendor: { errorCode: 100004, errorInfo: 'no such room', requestId: 'r' },
      operationId: 'op',
      requestId: response.headers['x-request-id'],
    })
  })

  it.each<[string, number, string]>([
    ['/fail/http', 400, 'invalid-request'],
    ['/fail/words', 500, 'internal-error'],
    ['/fail/nothing', 500, 'internal-error'],
    ['/fail/store', 503, 'store-unavailable'],
    ['/nowhere?Sign=the-sign', 404, 'not-found'],
    ['/callbacks/live/the-secret?Sign=the-sign', 404, 'not-found'],
    ['/v1/%zz', 400, 'invalid-request'],
    [`/v1/things/${'x'.repeat(600)}`, 400, 'invalid-request'],
  ])('responds to %s with %i %s, without leaking the query string, secrets, or a stack trace', async (path, status, slug) => {
    const response = path.startsWith('/v1/things/') ? await testApp.http.put(path) : await testApp.http.get(path)
    expect(response.headers['content-type']).toMatch(/^application\/problem\+json/)
    expect(response.body).toMatchObject({
      type: `/problems/${slug}`,
      status,
      title: expect.any(String),
      detail: expect.stringMatching(/./),
    })
    expect([response.status, response.body.status]).toEqual([status, status])
    expect(response.text).not.toMatch(/Sign|the-sign|the-secret|of a defect|var\/lib|\bat .*:\d+/)
  })

  it('responds to an unsupported method with 405 and lists the allowed methods', async () => {
    const { body, headers } = await testApp.http.delete('/v1/things')
    expect(body).toMatchObject({ type: '/problems/method-not-allowed', status: 405, instance: '/v1/things' })
    expect(headers['allow']).toBe('GET, HEAD, POST')
  })

  it('adds a Retry-After header to a 503 response that lacks one', async () => {
    expect((await testApp.http.get('/fail/store')).headers['retry-after']).toBe('1')
  })

  it('responds to a store outage by telling the client that the outcome is unknown and how to retry', async () => {
    const { body } = await testApp.http.get('/fail/store')
    for (const text of [body.detail, problemTypes['store-unavailable'].meaning]) {
      expect(text).not.toMatch(/nothing was/i)
      expect(text).toMatch(/may or may not have taken effect.*Idempotency-Key/)
    }
  })

  it('logs an unexpected error with the request ID and without secrets', async () => {
    const response = await testApp.http.get('/fail/words')
    const id = response.headers['x-request-id']
    const line = testApp.logEntries().find((entry) => entry['requestId'] === id)
    expect(line).toMatchObject({ level: 50, msg: 'Unexpected error', req: { id, path: '/fail/words' } })
    expect(JSON.stringify(line)).toContain('the words of a defect, usersig=[redacted]')
    expect(testApp.logText()).not.toContain('eJwtzEEL')
  })

  it('destroys the connection if an error occurs after the response has begun', async () => {
    const earlierLogLength = testApp.logText().length
    await expect(testApp.http.get('/fail/late')).rejects.toThrow(/aborted|hang up|reset/i)
    // The error is logged, and no second error follows from an attempt to respond.
    await expect.poll(() => testApp.logText().slice(earlierLogLength)).toContain('"msg":"Unexpected error"')
    expect(testApp.logText()).not.toMatch(/ERR_HTTP_HEADERS_SENT|FST_ERR_REP/)
  })

  it('returns problem details for a malformed HTTP request', async () => {
    const socket = connect(port, '127.0.0.1')
    socket.write('HELLO\r\n\r\n')
    const response = await text(socket)
    expect(response).toMatch(/^HTTP\/1\.1 400 Bad Request\r\nContent-Type: application\/problem\+json/)
    expect(JSON.parse(response.split('\r\n\r\n')[1]!)).toMatchObject({ type: '/problems/invalid-request', status: 400 })
  })

  it.each([
    [401, 'unauthorized'],
    [403, 'forbidden'],
    [405, 'invalid-request'],
    [408, 'invalid-request'],
    [412, 'precondition-failed'],
    [429, 'too-many-requests'],
    [502, 'internal-error'],
    [503, 'not-ready'],
  ])('maps a framework error with status %i to the problem type %s', (statusCode, type) => {
    expect(toProblem({ statusCode, message: 'x' }).options.type).toBe(type)
    expect(toProblem(new HttpException('x', statusCode)).options.type).toBe(type)
  })
})

describe('the catalog of problem types', () => {
  let testApp: RunningApp
  beforeAll(async () => void (testApp = await startApp()))
  afterAll(() => testApp.app.close())

  it('serves a description of each type at its URL, as JSON and as HTML', async () => {
    for (const [slug, { status, title, meaning }] of Object.entries(problemTypes)) {
      const type = `/problems/${slug}`
      expect((await testApp.http.get(type)).body).toEqual({ type, status, title, meaning })
      const page = await testApp.http.get(type).set('Accept', 'text/html,application/xhtml+xml')
      expect(page.headers['content-type']).toMatch(/^text\/html/)
      expect(page.text).toContain(`<h1>${title}</h1>`)
    }
  })

  it('responds with 404 for an unknown type, including prototype keys', async () => {
    for (const slug of ['none', 'constructor', '__proto__']) {
      expect((await testApp.http.get(`/problems/${slug}`)).status).toBe(404)
    }
  })

  it('lists all types', async () => {
    expect((await testApp.http.get('/problems')).body.items).toHaveLength(Object.keys(problemTypes).length)
  })

  it('uses the documented status for each type', () => {
    const statuses = Object.fromEntries(Object.entries(problemTypes).map(([slug, { status }]) => [slug, status]))
    expect(statuses).toMatchObject({
      'vendor-refused-parameters': 422,
      'room-id-taken': 409,
      'room-not-at-vendor': 404,
      'vendor-not-permitted': 409,
      'vendor-throttled': 429,
      'vendor-configuration': 502,
      'room-not-known-at': 404,
      'room-destroyed': 409,
    })
  })

  it('matches docs/reference/problems.md', async () => {
    expect(await readFile(new URL('../../../docs/reference/problems.md', import.meta.url), 'utf8')).toBe(renderProblemsPage())
  })
})

/** Returns the expected content of docs/reference/problems.md. */
const renderProblemsPage = (): string =>
  [
    '# Errors',
    '',
    'Errors are returned as `application/problem+json` (RFC 9457). Every problem has `type`, `title`, `status`, `detail`, `instance` (the',
    'requested path), and `requestId` (also in the `X-Request-Id` header and in the log). Where applicable, it also has `errors` (messages',
    'by field), `violations` (the `code` and any `limit` of each rule that a field breaks), `vendor` (`errorCode`, `errorInfo`, `requestId`),',
    'and `operationId`.',
    '',
    'Branch on `type`, which is stable, rather than on `title` or `detail`. A `GET` request for the `type` path returns its explanation.',
    'Responses with status 429 or 503 include `Retry-After`, in seconds.',
    '',
    '| Type | Status | Meaning |',
    '|---|---|---|',
    ...Object.entries(problemTypes).map(([slug, { status, meaning }]) => `| \`/problems/${slug}\` | ${status} | ${meaning} |`),
    '',
  ].join('\n')
