import { Controller, Get } from '@nestjs/common'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { RequireScopes } from '../src/index.js'
import { startApp, type RunningApp } from './support/app.js'

@Controller('v1/rooms')
@RequireScopes('rooms:read')
class GuardedController {
  @Get() list() {
    return []
  }
}

describe('the API documentation', () => {
  let testApp: RunningApp
  beforeAll(async () => void (testApp = await startApp({ controllers: [GuardedController] })))
  afterAll(() => testApp.app.close())

  it('lists the required scopes of each operation', async () => {
    const { body } = await testApp.http.get('/openapi.json').expect(200)
    expect(body.paths['/v1/rooms'].get.security).toEqual([{ bearer: ['rooms:read'] }])
    expect(body.paths['/v1/things'].post.security).toBeUndefined()
  })

  it('serves Swagger UI and all of its assets from this host', async () => {
    const page = await testApp.http.get('/docs')
    expect([page.status, page.headers['content-type']]).toEqual([200, expect.stringMatching(/^text\/html/)])
    const assetUrls = [...page.text.matchAll(/(?:src|href)="([^"]+)"/g)].map(([, url]) => url!)
    expect(assetUrls.length).toBeGreaterThan(2)
    for (const url of assetUrls) {
      expect(url).not.toMatch(/^(https?:)?\/\//)
      expect([url, (await testApp.http.get(new URL(url, 'http://localhost/docs').pathname)).status]).toEqual([url, 200])
    }
  })
})
