import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { isFullTestRun } from '../support/runner/random-cases.js'
import { openConsole, setUpBrowserAndService } from './console.js'

/** Room IDs that the vendor could send. `.` and `..` are left out, because browsers cannot request a path that ends in them. */
const roomIds = [
  '#top',
  'a?b=c&d=e',
  'a/b',
  'a%2Fb',
  '100%',
  '../audit',
  '//evil.example',
  'a b+c',
  '\\',
  '%2E%2E',
  '雪👾',
  '9007199254740993',
  '"><img src=x onerror=run()>',
  'javascript:run()',
  '</script><script>run()',
  '{{run()}}',
  '\u202Egnp.exe',
]
/** Numbers start at 10, so that no name is a substring of another. */
const getRoomName = (index: number) => `Room ${index + 10}`
const xssPayload = `"><img src="http://evil.example/" onerror="run()"><script>run()</script>`

withRequiredPrograms(['chromium'], 'untrusted input in the console', () => {
  describe('the console, given untrusted input', () => {
    const setup = setUpBrowserAndService({ CONFIRMATION_TIMEOUT_MS: '500', RECONCILE_RATE: '0' })
    beforeAll(async () => {
      const startedAt = Date.now() - 60_000
      const sendCallback = (command: string, index: number, body: object) =>
        setup.world
          .callback({
            CallbackCommand: `Live.CallbackAfter${command}`,
            Operator_Account: xssPayload,
            EventTime: startedAt + index,
            ...body,
          })
          .expect(200)
      for (const [index, RoomId] of roomIds.entries()) {
        const room = {
          RoomId,
          RoomName: getRoomName(index),
          RoomType: 'Live',
          Owner_Account: RoomId,
          CoverURL: 'javascript:run()',
          Notice: xssPayload,
        }
        await sendCallback('CreateRoom', index, { RoomInfo: { ...room, CreateTime: Math.floor(startedAt / 1000) } })
      }
      const injectedRoom = {
        RoomId: 'names',
        RoomName: xssPayload,
        RoomType: 'Live',
        Owner_Account: xssPayload,
        CoverURL: xssPayload,
        Notice: xssPayload,
      }
      await sendCallback('CreateRoom', 100, { RoomInfo: { ...injectedRoom, CreateTime: Math.floor(startedAt / 1000) } })
      await sendCallback('SetMetadata', 200, {
        RoomId: 'names',
        Metadata: ['constructor', '__proto__', xssPayload].map((Key) => ({ Key, Value: xssPayload })),
      })
      await sendCallback('ModifyAdmin', 300, { RoomId: 'names', Admin_Account: [xssPayload, 'constructor'], opType: 'add' })
      await setup.world.callback({ what: xssPayload }, { command: `Live.${xssPayload}` }).expect(200)
      await setup.world.callback({ what: xssPayload }, { command: xssPayload, query: { Sign: 'wrong' } }).expect(401)
      const request = setup.world.api('put', '/v1/rooms/names/owner').set('On-Behalf-Of', encodeURIComponent(xssPayload))
      await request.send({ newOwner: 'ben', reason: xssPayload })
    })

    /** Collects script executions, page errors, CSP violations, and cross-origin requests. None of them may occur. */
    const recordViolations = async (page: Page): Promise<string[]> => {
      const violations: string[] = []
      await page.exposeFunction('run', () => violations.push('an injected script ran'))
      page.on('pageerror', ({ message }) => violations.push(message))
      page.on('console', (message) => /Content Security Policy|Error:/.test(message.text()) && violations.push(message.text()))
      page.on('request', (request) => new URL(request.url()).origin === setup.world.url || violations.push(request.url()))
      return violations
    }

    it('renders names as text on every page, with no script execution, CSP violation, or cross-origin request', async () => {
      const page = await openConsole(setup.browser, setup.world)
      const violations = await recordViolations(page)
      const injectedPaths = ['/rooms/names', '/rooms/names?at=2026-01-01T00:00:00Z', `/accounts/${encodeURIComponent(xssPayload)}`]
      for (const path of [
        '/overview',
        '/rooms',
        ...injectedPaths,
        '/operations',
        '/callbacks',
        '/feed',
        '/audit/commands',
        '/audit/anomalies',
        '/health',
        '/keys',
      ]) {
        await page.goto(`${setup.world.url}${path}`)
        await page.getByRole('heading', { level: 1 }).waitFor()
        await page.locator('.loading').first().waitFor({ state: 'detached' })
        for (const summary of await page.locator('main summary').all()) {
          await summary.click()
        }
        expect([path, await page.locator('main :is(img, script, iframe, a[href^="javascript:"])').count()]).toEqual([path, 0])
      }
      expect(violations).toEqual([])
      await page.close()
    })

    it('links to each room with a URL that also works when opened directly', async () => {
      const page = await openConsole(setup.browser, setup.world, '/rooms')
      // The list renders only the visible rows, so make the viewport tall enough for all of them.
      await page.setViewportSize({ width: 1280, height: 3_000 })
      const roomIdElement = page.locator('main > header code')
      const sampledIds = roomIds.filter((_, index) => isFullTestRun || index % 3 === 0)
      const urls: string[] = []
      const idsAfterClick: (string | null)[] = []
      const idsAfterLoad: (string | null)[] = []
      for (const id of sampledIds) {
        await page.getByRole('link', { name: getRoomName(roomIds.indexOf(id)) }).click()
        idsAfterClick.push(await roomIdElement.textContent())
        urls.push(page.url())
        await page.goBack()
      }
      for (const url of urls) {
        await page.goto(url)
        idsAfterLoad.push(await roomIdElement.textContent())
      }
      expect([idsAfterClick, idsAfterLoad]).toEqual([sampledIds, sampledIds])
      await page.close()
    })

    it("does not let a right-to-left override reorder a room's name and ID", async () => {
      const page = await openConsole(setup.browser, setup.world, '/rooms?q=gnp')
      const link = page.getByRole('table').getByRole('link').first()
      const [name, id] = await Promise.all([link.locator('strong').boundingBox(), link.locator('span').boundingBox()])
      expect(name!.x + name!.width).toBeLessThanOrEqual(id!.x)
      await page.close()
    })
  })
})
