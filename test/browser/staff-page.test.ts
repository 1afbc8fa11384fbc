import { once } from 'node:events'
import { createServer, request as sendRequest } from 'node:http'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startIssuer } from '../../libs/platform/test/support/issuer.js'
import { readCodeBlock } from '../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { setUpBrowserAndService } from './console.js'

const roomIds = Array.from({ length: 12 }, (_, index) => `stage-${index}`)

/** Starts an HTTP/1.1 proxy that can lose a response. Playwright's own interception would turn off the browser's cache and its locks. */
const startProxy = async (getTargetUrl: () => string) => {
  const traffic = { paths: [], pathToLose: '' }
  const server = createServer((request, response) => {
    const { method, url, headers } = request
    if (method === 'GET') {
      traffic.paths.push(url)
      if (url === traffic.pathToLose) {
        traffic.pathToLose = ''
        return
      }
    }
    sendRequest(getTargetUrl() + url, { method, headers }, (reply) => reply.pipe(response.writeHead(reply.statusCode, reply.headers)))
      .on('error', () => response.destroy())
      .end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return { traffic, url: `http://127.0.0.1:${server.address().port}` }
}

withRequiredPrograms(['chromium'], "the dashboard guide's staff page", () => {
  describe("the dashboard guide's staff page, with twelve watches", () => {
    const setup = setUpBrowserAndService()

    const openPage = async (url: string, issueToken: () => Promise<string>) => {
      const page = await setup.browser.open()
      onTestFinished(() => page.close())
      await page.exposeFunction('issueToken', issueToken)
      await page.route('**/*.{js,mjs}', (route) => route.fulfill({ path: new URL(route.request().url()).pathname.slice(1) }))
      const imports = {
        'room-ledger-client': '/dist/libs/client/src/index.js',
        'openapi-fetch': '/node_modules/openapi-fetch/dist/index.mjs',
      }
      await page.addScriptTag({ type: 'importmap', content: JSON.stringify({ imports }) })
      await page.evaluate("import('room-ledger-client').then(() => {})")
      await page.unrouteAll()
      const content = `${await readCodeBlock('docs/how-to/build-a-dashboard.md', '// staff-page.mjs')}
        const userManager = {
          getUser: async () => window.user,
          signinSilent: async () => (window.user = { access_token: await issueToken(), expires_in: 3600 }),
        }
        window.ledger = createStaffClient('${url}', userManager)
        const add = (tag) => document.body.appendChild(document.createElement(tag))
        for (const roomId of ${JSON.stringify(roomIds)}) showOwner(ledger, roomId, add('output'), add('p'))`
      await page.addScriptTag({ type: 'module', content })
      return page
    }

    it('outlasts a quiet minute, a lost response, a restart, and an expired token, and delays no other request', async () => {
      const { world, browser } = setup
      const rooms = createRoomSteps(world)
      const issuer = await startIssuer()
      onTestFinished(issuer.close)
      const settings = { CORS_ORIGINS: browser.origin, OIDC_ISSUER: issuer.url, OIDC_AUDIENCE: 'room-ledger' }
      await world.restart(settings)
      for (const roomId of roomIds) {
        await rooms.prepare('change-owner', roomId)
      }
      const { traffic, url } = await startProxy(() => world.url)
      const issueToken = (seconds: number) =>
        issuer.token({ permissions: 'rooms:read events:read', exp: Math.floor(Date.now() / 1000) + seconds })
      let isIssuerDown = false
      const page = await openPage(url, () => (isIssuerDown ? Promise.reject(new Error('Bad Gateway')) : issueToken(3_600)))
      const expectAll = async (tag: string, text: string) => {
        await expect.poll(() => page.locator(tag).allTextContents()).toEqual(roomIds.map(() => text))
      }
      const transferAll = (owner: string) =>
        Promise.all(roomIds.map((id) => rooms.changeOwner(id, owner).set('Prefer', 'wait=10').expect(200)))
      await expectAll('output', 'anna')
      await page.evaluate('performance.setResourceTimingBufferSize(100_000); setInterval(() => ledger.listRooms().catch(() => {}), 1_000)')
      /** A request that waits for a long poll or for the cache's lock is queued for 8 s or more, and any other for milliseconds. */
      const expectNoQueuedRequest = async () => {
        const entries = await page.evaluate("performance.getEntriesByType('resource').map(({ name, duration }) => ({ name, duration }))")
        expect(entries.filter(({ duration }) => duration > 7_000)).toEqual([])
      }

      // The third run of a query follows a quiet minute.
      await expect.poll(() => traffic.paths.filter((path) => path === '/v1/rooms/stage-0').length).toBeGreaterThanOrEqual(3)
      expect(traffic.paths.filter((path) => /wait=[1-9]/.test(path))).toEqual([])
      await expectNoQueuedRequest()

      traffic.pathToLose = '/v1/rooms/stage-0'
      await transferAll('ben')
      await expectAll('output', 'ben')
      await expectAll('p', '')
      expect(traffic.pathToLose).toBe('')
      await expectNoQueuedRequest()

      await world.restart(settings, () => expectAll('p', 'Reconnecting…'))
      await expectAll('p', '')

      // As after sleep, the token has expired, and the first renewals fail.
      isIssuerDown = true
      await page.evaluate(`window.user = { access_token: '${await issueToken(-3_600)}', expires_in: -3600 }`)
      await expectAll('p', 'Reconnecting…')
      isIssuerDown = false
      await transferAll('carla')
      await expectAll('output', 'carla')
      await expectAll('p', '')
    })
  })
})
