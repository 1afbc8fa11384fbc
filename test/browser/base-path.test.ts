import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { oidcClientEnv, startIssuer } from '../../libs/platform/test/support/issuer.js'
import { withRequiredPrograms, findProgramPath } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { createWorld, type World } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { getSubmitButton, openConsole } from './console.js'

const basePath = '/ledger'

/**
 * Starts a proxy that strips the base path, like nginx with `location /ledger/ { proxy_pass http://service/; }`. It records any
 * request outside that path and responds with 404.
 */
const startProxy = async (getTargetUrl: () => string) => {
  const strayRequests: string[] = []
  const server = createServer((incoming, outgoing) => {
    const [, strippedPath] = new RegExp(`^${basePath}(?=[/?]|$)(.*)$`).exec(incoming.url!) ?? []
    if (strippedPath === undefined) {
      strayRequests.push(incoming.url!)
      return void outgoing.writeHead(404).end()
    }
    const { host } = new URL(getTargetUrl())
    const { method, headers } = incoming
    const upstream = request(
      getTargetUrl() + (strippedPath.startsWith('/') ? strippedPath : `/${strippedPath}`),
      { method, headers: { ...headers, host } },
      (response) => {
        outgoing.writeHead(response.statusCode!, response.headers)
        response.pipe(outgoing)
      },
    )
    upstream.on('error', () => outgoing.destroy())
    outgoing.on('close', () => upstream.destroy())
    incoming.pipe(upstream)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${basePath}`,
    elsewhere: strayRequests,
    close: async () => {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}

withRequiredPrograms(['chromium'], 'the console under a base path', () => {
  describe('the console behind a proxy that strips a base path', () => {
    let browser: TestBrowser
    let world: World
    let issuer: Awaited<ReturnType<typeof startIssuer>>
    let proxy: Awaited<ReturnType<typeof startProxy>>
    beforeAll(async () => {
      issuer = await startIssuer()
      browser = await startBrowser(findProgramPath('chromium')!)
      proxy = await startProxy(() => world.url)
      world = await createWorld({ PUBLIC_URL: proxy.url, OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger', ...oidcClientEnv })
    })
    afterAll(async () => {
      await browser.close()
      await proxy.close()
      await world.close()
      await issuer.close()
    })
    const open = (path: string) => openConsole(browser, { url: proxy.url, secret: world.secret }, path)

    it('keeps all requests and links under the base path', async () => {
      const page = await open('')
      await page.waitForURL(`${proxy.url}/overview`)
      await page.getByRole('link', { name: 'Rooms', exact: true }).click()
      await page.getByRole('button', { name: 'Create room' }).click()
      await page.getByLabel('Room ID', { exact: true }).fill('below')
      await page.getByLabel('Owner (default').fill('anna')
      await getSubmitButton(page).click()
      await page.waitForURL(`${proxy.url}/rooms/below`)
      await page.reload()
      const trail = page.getByRole('region', { name: 'Owner trail' })
      await trail.getByText('anna').first().waitFor()
      // The page learns of this change through the event stream.
      await createRoomSteps(world).changeOwner('below', 'ben').set('Prefer', 'wait=10').expect(200)
      await trail.getByText('ben').first().waitFor()

      await page.getByRole('link', { name: 'Audit', exact: true }).click()
      await page.waitForURL(`${proxy.url}/audit`)
      const links = await page.evaluate<string[]>(`[...document.querySelectorAll('a[href]:not([href^="#"])')].map(({ href }) => href)`)
      expect(links.length).toBeGreaterThan(8)
      expect(links.filter((link) => !link.startsWith(`${proxy.url}/`))).toEqual([])
      expect(await page.context().cookies(`${proxy.url}/v1/rooms`)).toMatchObject([{ path: basePath, httpOnly: true }])
      expect(await page.context().cookies(new URL(proxy.url).origin)).toEqual([])
      expect(proxy.elsewhere).toEqual([])
    })

    it('returns to the original page after an OIDC sign-in', async () => {
      const page = await open('/rooms')
      await page.context().clearCookies()
      await page.goto(`${proxy.url}/rooms?status=active`)
      await page.getByRole('link', { name: /account/ }).click()
      await page.waitForURL(`${proxy.url}/rooms?status=active`)
      await page.getByRole('navigation').waitFor()
      expect(proxy.elsewhere).toEqual([])
    })

    it('serves the API docs and uses URLs that include the base path', async () => {
      const page = await browser.open()
      await page.goto(`${proxy.url}/docs`)
      await page.getByText('/v1/rooms', { exact: true }).first().waitFor()
      expect(await page.locator('.servers option').first().textContent()).toContain(proxy.url)
      const { headers } = await createRoomSteps(world).changeOwner('below', 'carla')
      expect(headers['location']).toMatch(`${proxy.url}/v1/operations/`)
      expect(proxy.elsewhere).toEqual([])
    })

    it('also works when opened directly, bypassing the proxy', async () => {
      const page = await openConsole(browser, world, '/rooms')
      await page.getByRole('button', { name: 'Create room' }).waitFor()
      await page.reload()
      await page.getByRole('button', { name: 'Create room' }).waitFor()
      expect(page.url()).toBe(`${world.url}/rooms`)
    })
  })
})
