import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Controller, Get, Query } from '@nestjs/common'
import { IsString } from 'class-validator'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  createAuthenticator,
  createCredentialResolver,
  CurrentRequester,
  AllowKeyInQuery,
  openApiKeys,
  Optional,
  RequireScopes,
  type Requester,
} from '../src/index.js'
import { startApp, type RunningApp } from './support/app.js'

class LiveQuery {
  @Optional() @IsString() access_token?: string
  @Optional() @IsString() after?: string
}
class PlainQuery {
  @Optional() @IsString() after?: string
}

@Controller('feed')
@RequireScopes('events:read')
class FeedController {
  @AllowKeyInQuery() @Get('live') live(@CurrentRequester() requester: Requester, @Query() { after }: LiveQuery) {
    return { ...requester, after }
  }
  @Get('pages') pages(@Query() query: PlainQuery) {
    return { ...query }
  }
}

const secret = 'hidden-key-of-the-page'
const wrongKey = 'hidden-guess'
const secretHash = createHash('sha256').update(secret).digest('hex')
const roomsKeyHash = createHash('sha256').update('rooms').digest('hex')

const setUpApp = (keysInQuery: boolean): (() => RunningApp) => {
  let testApp: RunningApp
  let directory: string
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-query-'))
    const file = join(directory, 'keys.json')
    const keys = [
      { id: 'page', sha256: secretHash, scopes: ['events:read'] },
      { id: 'other', sha256: roomsKeyHash, scopes: ['rooms:read'] },
    ]
    writeFileSync(file, JSON.stringify(keys))
    const authenticator = createAuthenticator(createCredentialResolver(openApiKeys(file), undefined, undefined, { keysInQuery }))
    testApp = await startApp({ controllers: [FeedController], authenticator })
  })
  afterAll(async () => {
    await testApp.app.close()
    rmSync(directory, { recursive: true })
  })
  return () => testApp
}

describe('an API key in the query string, with EVENTS_KEY_IN_QUERY=allow', () => {
  const getApp = setUpApp(true)

  it('authenticates the request and makes the response uncacheable', async () => {
    const response = await getApp().http.get(`/feed/live?access_token=${secret}&after=x`)
    expect([response.status, response.body]).toEqual([200, { kind: 'apiKey', id: 'page', after: 'x' }])
    expect(response.headers['cache-control']).toBe('no-store')
  })

  it('does not prevent header authentication', async () => {
    const response = await getApp().http.get('/feed/live').set('Authorization', `Bearer ${secret}`)
    expect(response.status).toBe(200)
    expect((await getApp().http.get('/feed/live')).status).toBe(401)
  })

  it.each([`Bearer ${secret}`, 'Basic eDp5', ''])('is rejected with 400 if the Authorization header %j is also sent', async (header) => {
    const response = await getApp().http.get(`/feed/live?access_token=${secret}`).set('Authorization', header)
    expect([response.status, Object.keys(response.body.errors)]).toEqual([400, ['access_token']])
  })

  it.each([
    [wrongKey, 401],
    ['', 401],
    ['rooms', 403],
    [`${secret}&access_token=${secret}`, 400],
  ])('is not echoed in the error response (key %j, status %i)', async (key, status) => {
    const response = await getApp().http.get(`/feed/live?access_token=${key}`)
    expect([response.status, response.body.instance]).toEqual([status, '/feed/live'])
    expect(JSON.stringify([response.body, response.headers])).not.toMatch(/hidden/)
  })

  it('is treated as an unknown parameter on other routes', async () => {
    expect((await getApp().http.get(`/feed/pages?access_token=${secret}`)).status).toBe(401)
    const response = await getApp().http.get(`/feed/pages?access_token=${secret}`).set('Authorization', `Bearer ${secret}`)
    expect([response.status, Object.keys(response.body.errors)]).toEqual([400, ['access_token']])
  })

  it('does not appear in the log, the metrics, or the OpenAPI document', async () => {
    await getApp().http.get(`/feed/live?access_token=${secret}`)
    const metrics = await getApp().http.get('/metrics')
    expect(metrics.text).toContain('/feed/live')
    expect(getApp().logText()).toContain('/feed/live')
    for (const text of [metrics.text, getApp().logText(), (await getApp().http.get('/openapi.json')).text]) {
      expect(text).not.toMatch(/hidden|access_token=/)
    }
  })
})

describe('an API key in the query string, with default settings', () => {
  const getApp = setUpApp(false)

  it.each([[{}], [{ Authorization: `Bearer ${secret}` }]])(
    'is rejected with a 401 error that mentions EVENTS_KEY_IN_QUERY (headers: %o)',
    async (headers) => {
      const response = await getApp().http.get(`/feed/live?access_token=${secret}`).set(headers)
      expect([response.status, response.headers['www-authenticate'], response.headers['cache-control']]).toEqual([
        401,
        'Bearer',
        'no-store',
      ])
      expect(response.body.detail).toContain('EVENTS_KEY_IN_QUERY')
      expect(JSON.stringify(response.body)).not.toContain('hidden')
      expect(getApp().logText()).not.toContain('hidden')
    },
  )

  it('does not prevent header authentication', async () => {
    expect((await getApp().http.get('/feed/live').set('Authorization', `Bearer ${secret}`)).status).toBe(200)
  })
})
