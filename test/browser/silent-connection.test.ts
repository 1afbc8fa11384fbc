import { once } from 'node:events'
import { createServer } from 'node:http'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'the console on a silent connection', () => {
  describe('the console on a silent connection', () => {
    const setup = setUpBrowserAndService()
    beforeAll(() => createRoomSteps(setup.world).prepare('change-owner', 'hall'))

    /**
     * Installs a fake clock, and lets only the matching requests be aborted. A jump of the clock would otherwise also end any other request
     * in progress, and after a failed liveness check, the console retries by itself.
     */
    const installClockFor = async (page: Page, urlPattern: RegExp) => {
      await page.clock.install()
      await page.addInitScript((source) => {
        const send = fetch
        globalThis.fetch = (request, init) => send(request, new RegExp(source).test(request.url) ? init : { ...init, signal: null })
      }, urlPattern.source)
    }

    /** Advances the page's clock in steps, because a wait begins only once the page has received what came before it. */
    const expectNoticeAfter = async (page: Page, stepMs: number) => {
      const notice = page.getByRole('alert').filter({ hasText: 'The service did not respond' })
      await expect.poll(() => page.clock.fastForward(stepMs).then(() => notice.count()), { timeout: 60_000, interval: 500 }).toBe(1)
      return notice
    }

    /** Starts a server that sends the start of a response, and then nothing. */
    const startStalledServer = async (): Promise<string> => {
      const server = createServer((_, response) => response.writeHead(200, { 'Content-Type': 'application/json' }).write('{"items":['))
      await once(server.listen(0, '127.0.0.1'), 'listening')
      onTestFinished(() => server.close().closeAllConnections())
      return `http://127.0.0.1:${server.address().port}/`
    }

    it.each(['before the response', 'in the body'])('says that a read went silent %s, and loads it on request', async (place) => {
      const page = await openConsoleAs('auditor', setup, '/audit')
      const activity = /\/v1\/audit\/activity\?/
      await installClockFor(page, activity)
      const url = place === 'in the body' ? await startStalledServer() : undefined
      await page.route(activity, (route) => url && route.continue({ url }))
      const silenceStart = url ? page.waitForResponse(url) : page.waitForRequest(activity)
      await page.goto(`${setup.world.url}/audit/people?person=all`)
      await silenceStart

      const notice = await expectNoticeAfter(page, 30_000)
      await page.unroute(activity)
      await notice.getByRole('button', { name: 'Try again' }).click()

      await page.getByRole('link', { name: 'Room creation requested' }).waitFor()
      expect(await notice.count()).toBe(0)
    })

    it('keeps saying so while a page polls', async () => {
      const page = await openConsoleAs('analyst', setup, '/rooms')
      const list = /\/v1\/operations\?(?!.*status=)/
      await installClockFor(page, list)
      await page.route(list, () => undefined)
      await page.goto(`${setup.world.url}/operations`)
      const notice = await expectNoticeAfter(page, 30_000)

      await page.clock.fastForward(10_000)
      await page.locator('#main .loading').waitFor()

      expect(await notice.count()).toBe(1)
    })

    it('runs a command once if it is submitted again after its response was lost', async () => {
      const page = await openConsoleAs('support', setup, '/rooms')
      await installClockFor(page, /\/hall\/owner$/)
      await page.goto(`${setup.world.url}/rooms/hall`)
      const sent = Promise.withResolvers()
      await page.route('**/v1/rooms/hall/owner', (route) => route.fetch().then(sent.resolve), { times: 1 })
      await page.getByRole('button', { name: 'Change owner' }).click()
      await page.getByRole('dialog').getByLabel('New owner').fill('ben')
      await getSubmitButton(page).click()
      await sent.promise

      await page.clock.fastForward(125_000)
      await page.getByRole('dialog').getByText('The service did not respond').waitFor()
      await getSubmitButton(page).click()
      await page.getByRole('dialog').waitFor({ state: 'hidden' })

      const { items } = (await setup.world.api('get', '/v1/rooms/hall/operations')).body
      expect(items.filter(({ kind }) => kind === 'change-owner')).toHaveLength(1)
    })
  })
})
