import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import Fastify, { type FastifyInstance } from 'fastify'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createConsolePlugin, createConsoleNotFoundHook } from '../../src/console/console.plugin.js'

const page = '<!doctype html><title>Room Ledger</title>'
const script = 'console.log("rooms")'

describe("the console's web server", () => {
  let directory: string
  let fastify: FastifyInstance
  const start = async (): Promise<void> => {
    fastify = Fastify()
    fastify.addHook('onRequest', createConsoleNotFoundHook(directory))
    await fastify.register(createConsolePlugin(directory))
  }
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-console-'))
    mkdirSync(join(directory, 'assets'))
    writeFileSync(join(directory, 'index.html'), page)
    writeFileSync(join(directory, 'assets', 'main-1a2b.js'), script)
    writeFileSync(join(directory, 'assets', 'main-1a2b.js.br'), brotliCompressSync(script))
    await start()
  })
  afterAll(async () => {
    await fastify.close()
    rmSync(directory, { recursive: true })
  })
  const get = (url: string, headers: Record<string, string> = {}) => fastify.inject({ url, headers })

  it.each([
    '/',
    '/rooms?status=active',
    '/rooms/live-42',
    '/operations/1',
    '/callbacks',
    '/webhooks/crm',
    '/feed',
    '/audit',
    '/health',
    '/keys',
  ])('serves the page at %s and requires revalidation', async (url) => {
    const { statusCode, body, headers } = await get(url)
    expect([statusCode, body, headers['content-type']]).toEqual([200, page, 'text/html; charset=utf-8'])
    expect(headers['cache-control']).toBe('no-cache')
    expect((await get(url, { 'If-None-Match': String(headers.etag) })).statusCode).toBe(304)
  })

  const browserHeaders = { Accept: 'text/html,application/xhtml+xml,*/*;q=0.8' }

  it('serves an HTML 404 page only to browsers, and only outside /v1', async () => {
    const { statusCode, body, headers } = await get('/romos/live-42', browserHeaders)
    expect([statusCode, body, headers['content-type']]).toEqual([404, page, 'text/html; charset=utf-8'])
    expect(headers['content-security-policy']).toContain("script-src 'self'")
    for (const response of [await get('/romos/live-42'), await get('/v1/romos', browserHeaders)]) {
      expect([response.statusCode, response.headers['content-type']]).toEqual([404, expect.stringContaining('application/json')])
    }
  })

  it('serves assets with a one-year cache lifetime, compressed if the browser supports it', async () => {
    const { body, headers } = await get('/assets/main-1a2b.js')
    expect([body, headers['content-encoding'], headers['cache-control']]).toEqual([
      script,
      undefined,
      'public, max-age=31536000, immutable',
    ])
    const compressed = await get('/assets/main-1a2b.js', { 'Accept-Encoding': 'gzip, br' })
    expect(compressed.headers).toMatchObject({
      'content-encoding': 'br',
      'content-type': expect.stringContaining('javascript'),
      vary: 'accept-encoding',
    })
  })

  it.each([
    '/nowhere',
    '/rooms.html',
    '/assets/none.js',
    '/assets/../index.html',
    '/assets/%2e%2e/index.html',
    '/callbacks/live',
    '/accounts',
  ])('does not serve %s', async (url) => expect((await get(url)).statusCode).toBeGreaterThanOrEqual(403))

  it('sends a content security policy that allows only same-origin resources and forbids framing', async () => {
    const { headers } = await get('/')
    expect(String(headers['content-security-policy']).split(';').toSorted()).toEqual(
      [
        "default-src 'none'",
        "script-src 'self'",
        "style-src 'self'",
        "img-src 'self' data:",
        "connect-src 'self'",
        "worker-src 'self'",
        "manifest-src 'self'",
        "font-src 'self'",
        "form-action 'self'",
        "base-uri 'none'",
        "frame-ancestors 'none'",
      ].toSorted(),
    )
    expect(headers).toMatchObject({
      'cross-origin-opener-policy': 'same-origin',
      'referrer-policy': 'same-origin',
      'x-content-type-options': 'nosniff',
      'x-frame-options': 'DENY',
    })
  })

  it('shows build instructions if index.html is missing, but keeps serving the 404 page that it has already cached', async () => {
    expect((await get('/romos', browserHeaders)).body).toBe(page)
    rmSync(join(directory, 'index.html'))
    expect((await get('/romos', browserHeaders)).body).toBe(page)
    const { statusCode, body } = await get('/rooms')
    expect([statusCode, body]).toEqual([404, expect.stringContaining('npm run build')])
  })
})
