import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { oidcClientEnv, startIssuer } from '../../libs/platform/test/support/issuer.js'
import { withRequiredPrograms, findProgramPath } from '../support/runner/required-programs.js'
import { createWorld, type World } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'

withRequiredPrograms(['chromium'], 'browser sessions', () => {
  describe('a browser session', () => {
    let browser: TestBrowser
    let world: World
    let issuer: Awaited<ReturnType<typeof startIssuer>>
    beforeAll(async () => {
      issuer = await startIssuer()
      browser = await startBrowser(findProgramPath('chromium')!)
      world = await createWorld({ OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger', ...oidcClientEnv })
    })
    afterAll(async () => {
      await browser.close()
      await world.close()
      await issuer.close()
    })

    const send = (page: Page, method: string, path: string, body?: object): Promise<number> =>
      page.evaluate(
        async ([url, httpMethod, text]) =>
          (await fetch(url!, { method: httpMethod!, ...(text && { body: text, headers: { 'Content-Type': 'application/json' } }) })).status,
        [path, method, body && JSON.stringify(body)],
      )

    it('lets a same-origin page read, write, and stream events with a cookie that scripts cannot read', async () => {
      const page = await browser.open()
      await page.goto(`${world.url}/`)
      expect(await send(page, 'GET', '/v1/rooms')).toBe(401)
      expect(await send(page, 'POST', '/session', { apiKey: world.secret })).toBe(200)
      expect(await send(page, 'GET', '/v1/rooms')).toBe(200)
      expect(await send(page, 'PUT', '/v1/consumers/page', { from: 'start' })).toBe(201)
      const streamState = await page.evaluate(
        () =>
          new Promise((resolve) => {
            const source = new EventSource('/v1/events/stream')
            source.addEventListener('open', () => resolve('open'))
            source.addEventListener('error', () => resolve('refused'))
          }),
      )
      expect([streamState, await page.evaluate('document.cookie')]).toEqual(['open', ''])
    })

    it('rejects a write from a page on another port, even though the browser sends the cookie', async () => {
      const page = await browser.open()
      const url = `${world.url}/v1/consumers/page/seek`
      await page.setContent(`<form method="post" enctype="text/plain" action="${url}"><button>Win a prize</button></form>`)
      const [response] = await Promise.all([page.waitForResponse(url), page.click('button')])
      expect(response.status()).toBe(403)
    })

    it('is created by a cross-site OIDC sign-in, which then opens the requested page', async () => {
      const page = await browser.open()
      await page.context().clearCookies()
      await page.goto(`${world.url}/session/oidc?to=/v1/rooms`)
      await page.waitForURL(`${world.url}/v1/rooms`)
      expect(await page.textContent('body')).toContain('"items"')
    })
  })
})
