import { mkdir } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { isFullTestRun } from '../support/runner/random-cases.js'
import { withRequiredPrograms, findProgramPath } from '../support/runner/required-programs.js'
import { startReceiver } from '../support/servers/receiver.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { expectAccessible, openConsole } from './console.js'

/** The directory for the screenshots that `npm run test:all` takes for visual review. */
const screenshotDirectory = 'test-results'
const roomId = 'evening-show'
const screens = {
  overview: '/overview',
  rooms: '/rooms',
  'rooms-none': '/rooms?q=nothing+has+this+name',
  room: `/rooms/${roomId}`,
  'room-then': `/rooms/${roomId}?at=2026-01-01T00:00:00.000Z`,
  'room-unknown': '/rooms/nobody-knows-it',
  broadcasts: '/broadcasts?period=week',
  operations: '/operations',
  callbacks: '/callbacks',
  webhooks: '/webhooks',
  feed: '/feed',
  audit: `/audit?room=${roomId}&at=2099-01-01`,
  'owner-changes': '/audit/owner-changes',
  takedowns: '/audit/takedowns',
  commands: '/audit/commands',
  people: '/audit/people?person=all',
  evidence: '/audit/evidence',
  anomalies: '/audit/anomalies',
  integrity: '/audit/integrity',
  'access-log': '/audit/access-log',
  'legal-holds': '/audit/legal-holds',
  erasures: '/audit/erasures',
  health: '/health',
  production: '/health/production',
  account: '/accounts/anna',
  coverage: '/coverage',
  keys: '/keys',
  mistyped: '/romos',
}

/** Covers every width, color scheme, and language. `npm run test:all` also covers every pair of them. */
const variants = [
  { width: 1440, scheme: 'light', language: 'en' },
  { width: 390, scheme: 'dark', language: 'zh' },
  { width: 1440, scheme: 'dark', language: 'en' },
  { width: 390, scheme: 'light', language: 'en' },
  { width: 1440, scheme: 'light', language: 'zh' },
].slice(0, isFullTestRun ? undefined : 2) as readonly { width: number; scheme: 'light' | 'dark'; language: string }[]

withRequiredPrograms(['chromium'], 'console pages', () => {
  describe('every console page', () => {
    let browser: TestBrowser
    let world: World
    let receiver: Awaited<ReturnType<typeof startReceiver>>
    beforeAll(async () => {
      await mkdir(screenshotDirectory, { recursive: true })
      browser = await startBrowser(findProgramPath('chromium')!)
      world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '200', DELIVERY_ALLOW: '127.0.0.1' })
      receiver = await startReceiver(({ body }) => (body.includes('karaoke') ? 500 : 204))
      await world.api('put', '/v1/webhooks/analytics').send({ url: receiver.url, from: 'start' }).expect(201)
      const { create, changeOwner, actAtVendor, setFaults, reconcile, update } = createRoomSteps(world)
      await create(roomId, { roomName: 'The evening show', reason: 'new season' }).set('Prefer', 'wait=10').expect(200)
      await create('karaoke', { roomName: 'Karaoke all night', owner: 'carla' }).set('Prefer', 'wait=10').expect(200)
      await changeOwner(roomId, 'ben').set('Prefer', 'wait=10').expect(200)
      await setFaults({ drop: 1 })
      await actAtVendor('transferOwner', roomId, { account: 'ben', newOwner: 'dora' })
      await setFaults()
      await actAtVendor('transferOwner', roomId, { account: 'dora', newOwner: 'emil' })
      await reconcile(roomId).expect(200)
      await update(roomId, { notice: 'On air at seven' }).set('Prefer', 'wait=10').expect(200)
      await world.callback({ what: 'nobody knows' }, { command: 'Live.CallbackAfterSomethingNew' }).expect(200)
      await world.callback({ RoomId: roomId }, { query: { Sign: 'wrong' } }).expect(401)
      await world.api('put', '/v1/consumers/warehouse').send({ from: 'start' }).expect(201)
    })
    afterAll(async () => {
      await browser.close()
      await world.close()
      await receiver.close()
    })

    it.each(variants)(
      'fits the viewport and passes accessibility checks ($width px, $scheme mode, $language)',
      async ({ width, scheme, language }) => {
        const page = await openConsole(browser, world, '/keys')
        const failures: string[] = []
        page.on('pageerror', ({ message }) => failures.push(message))
        page.on('console', (message) => message.text().includes('Content Security Policy') && failures.push(message.text()))
        await page.setViewportSize({ width, height: 900 })
        await page.emulateMedia({ colorScheme: scheme, reducedMotion: 'reduce' })
        await page.evaluate((preferences) => localStorage.setItem('preferences', preferences), JSON.stringify({ language, zone: 'utc' }))
        const [event] = (await world.api('get', '/v1/events?types=OwnerChanged')).body.events
        for (const [name, path] of Object.entries({ ...screens, event: `/events/${event.id}` })) {
          await page.goto(`${world.url}${path}`)
          await page.getByRole('heading', { level: 1 }).waitFor()
          await eventually(
            () => page.locator('.loading').count(),
            (count) => count === 0,
          )
          if (isFullTestRun) {
            await page.screenshot({ path: `${screenshotDirectory}/${name}-${width}-${scheme}-${language}.png`, fullPage: true })
          }
          await expectAccessible(page)
          expect([name, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([name, width])
          expect([
            name,
            await page
              .getByText(/Times are in UTC|时区：UTC/)
              .filter({ visible: true })
              .count(),
          ]).toEqual([name, 1])
          const relabeledButtons = page.locator('button[aria-label]').filter({ hasText: /\S/ })
          expect([name, await relabeledButtons.allTextContents()]).toEqual([name, []])
          // No menu link may be hidden behind a button, even on a phone.
          expect([name, await page.getByRole('navigation').locator('.page-link:visible').count()]).toEqual([name, 10])
          // On the Chinese page, only the names of settings may be in English.
          const hasUntranslatedText =
            name === 'production' && language === 'zh' && /([a-z]+ ){3}/.test(await page.getByRole('main').innerText())
          expect(hasUntranslatedText).toBe(false)
        }
        expect(failures).toEqual([])
        await page.close()
      },
    )
  })
})
