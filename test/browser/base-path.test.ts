import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { oidcClientEnv, startIssuer } from '../../libs/platform/test/support/issuer.js'
import { needing, pathOf } from '../support/needing.js'
import { stepsIn } from '../support/steps.js'
import { createWorld, type World } from '../support/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { openConsole } from './console.js'

const path = '/ledger'

/** A proxy that takes a path off, as nginx does with `location /ledger/ { proxy_pass http://service/; }`. The rest is not the service's. */
const startProxy = async (target: () => string) => {
  const elsewhere: string[] = []
  const server = createServer((incoming, outgoing) => {
    const [, rest] = new RegExp(`^${path}(?=[/?]|$)(.*)$`).exec(incoming.url!) ?? []
    if (rest === undefined) {
      elsewhere.push(incoming.url!)
      return void outgoing.writeHead(404).end()
    }
    const { host } = new URL(target())
    const { method, headers } = incoming
    const passed = request(target() + (rest.startsWith('/') ? rest : `/${rest}`), { method, headers: { ...headers, host } }, (answer) => {
      outgoing.writeHead(answer.statusCode!, answer.headers)
      answer.pipe(outgoing)
    })
    passed.on('error', () => outgoing.destroy())
    outgoing.on('close', () => passed.destroy())
    incoming.pipe(passed)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`,
    elsewhere,
    close: async () => {
      server.closeAllConnections()
      await once(server.close(), 'close')
    },
  }
}

needing(['chromium'], 'the console below a path', () => {
  describe('the console behind a proxy that takes a path off', () => {
    let browser: TestBrowser
    let world: World
    let issuer: Awaited<ReturnType<typeof startIssuer>>
    let proxy: Awaited<ReturnType<typeof startProxy>>
    beforeAll(async () => {
      issuer = await startIssuer()
      browser = await startBrowser(pathOf('chromium')!)
      proxy = await startProxy(() => world.url)
      world = await createWorld({ PUBLIC_URL: proxy.url, OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger', ...oidcClientEnv })
    })
    afterAll(async () => {
      await browser.close()
      await proxy.close()
      await world.close()
      await issuer.close()
    })
    const open = (at: string) => openConsole(browser, { url: proxy.url, secret: world.secret }, at)

    it('when somebody opens it, creates a room and follows it, then all requests and links stay below the path', async () => {
      const page = await open('')
      await page.waitForURL(`${proxy.url}/rooms`)
      await page.getByRole('button', { name: 'Create room' }).click()
      await page.getByLabel('Room id', { exact: true }).fill('below')
      await page.getByLabel('Owner (default').fill('anna')
      await page.getByRole('button', { name: 'Send' }).click()
      await page.waitForURL(`${proxy.url}/rooms/below`)
      await page.reload()
      const trail = page.getByRole('region', { name: 'Owner trail' })
      await trail.getByText('anna').first().waitFor()
      // The page hears of it by the stream of events.
      await stepsIn(world).giveTo('below', 'ben').set('Prefer', 'wait=10').expect(200)
      await trail.getByText('ben').first().waitFor()

      await page.getByRole('link', { name: 'Audit', exact: true }).click()
      await page.waitForURL(`${proxy.url}/audit`)
      const addresses = await page.evaluate<string[]>(`[...document.querySelectorAll('a[href]:not([href^="#"])')].map(({ href }) => href)`)
      expect(addresses.length).toBeGreaterThan(8)
      expect(addresses.filter((address) => !address.startsWith(`${proxy.url}/`))).toEqual([])
      expect(await page.context().cookies(`${proxy.url}/v1/rooms`)).toMatchObject([{ path, httpOnly: true }])
      expect(await page.context().cookies(new URL(proxy.url).origin)).toEqual([])
      expect(proxy.elsewhere).toEqual([])
    })

    it('when somebody signs in at the issuer, then the browser comes back to where it began', async () => {
      const page = await open('/rooms')
      await page.context().clearCookies()
      await page.goto(`${proxy.url}/rooms?status=active`)
      await page.getByRole('link', { name: /account/ }).click()
      await page.waitForURL(`${proxy.url}/rooms?status=active`)
      await page.getByRole('navigation').waitFor()
      expect(proxy.elsewhere).toEqual([])
    })

    it('when somebody reads the API there, then the page works, and names addresses that lead to the service', async () => {
      const page = await browser.open()
      await page.goto(`${proxy.url}/docs`)
      await page.getByText('/v1/rooms', { exact: true }).first().waitFor()
      expect(await page.locator('.servers option').first().textContent()).toContain(proxy.url)
      const { headers } = await stepsIn(world).giveTo('below', 'carla')
      expect(headers['location']).toMatch(`${proxy.url}/v1/operations/`)
      expect(proxy.elsewhere).toEqual([])
    })

    it('when somebody on the machine opens the service itself, past the proxy, then that works too', async () => {
      const page = await openConsole(browser, world, '/rooms')
      await page.getByRole('button', { name: 'Create room' }).waitFor()
      await page.reload()
      await page.getByRole('button', { name: 'Create room' }).waitFor()
      expect(page.url()).toBe(`${world.url}/rooms`)
    })
  })
})
