import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { needing } from '../support/needing.js'
import { isAll } from '../support/random-cases.js'
import { openConsole, setUpBrowserAndService } from './console.js'

/** Ids that the vendor could send. `.` and `..` are missing: no browser can ask for an address that ends with them. */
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
/** None is a part of another. */
const nameOf = (index: number) => `Room ${index + 10}`
const evil = `"><img src="http://evil.example/" onerror="run()"><script>run()</script>`

needing(['chromium'], 'hostile names in a browser', () => {
  describe('given names that are meant to break the page', () => {
    const given = setUpBrowserAndService({ CONFIRMATION_TIMEOUT_MS: '500', RECONCILE_RATE: '0' })
    beforeAll(async () => {
      const begun = Date.now() - 60_000
      const about = (command: string, index: number, body: object) =>
        given.world
          .callback({ CallbackCommand: `Live.CallbackAfter${command}`, Operator_Account: evil, EventTime: begun + index, ...body })
          .expect(200)
      for (const [index, RoomId] of roomIds.entries()) {
        const room = {
          RoomId,
          RoomName: nameOf(index),
          RoomType: 'Live',
          Owner_Account: RoomId,
          CoverURL: 'javascript:run()',
          Notice: evil,
        }
        await about('CreateRoom', index, { RoomInfo: { ...room, CreateTime: Math.floor(begun / 1000) } })
      }
      const names = { RoomId: 'names', RoomName: evil, RoomType: 'Live', Owner_Account: evil, CoverURL: evil, Notice: evil }
      await about('CreateRoom', 100, { RoomInfo: { ...names, CreateTime: Math.floor(begun / 1000) } })
      await about('SetMetadata', 200, {
        RoomId: 'names',
        Metadata: ['constructor', '__proto__', evil].map((Key) => ({ Key, Value: evil })),
      })
      await about('ModifyAdmin', 300, { RoomId: 'names', Admin_Account: [evil, 'constructor'], opType: 'add' })
      await given.world.callback({ what: evil }, { command: `Live.${evil}` }).expect(200)
      await given.world.callback({ what: evil }, { command: evil, query: { Sign: 'wrong' } }).expect(401)
      const request = given.world.api('put', '/v1/rooms/names/owner').set('On-Behalf-Of', encodeURIComponent(evil))
      await request.send({ newOwner: 'ben', reason: evil })
    })

    /** Everything that must not happen on any screen. */
    const watched = async (page: Page): Promise<string[]> => {
      const seen: string[] = []
      await page.exposeFunction('run', () => seen.push('a script of a name ran'))
      page.on('pageerror', ({ message }) => seen.push(message))
      page.on('console', (message) => /Content Security Policy|Error:/.test(message.text()) && seen.push(message.text()))
      page.on('request', (request) => new URL(request.url()).origin === given.world.url || seen.push(request.url()))
      return seen
    }

    it('then each screen shows them as text: no script runs, no policy is violated, and no other host is asked', async () => {
      const page = await openConsole(given.browser, given.world)
      const seen = await watched(page)
      const about = ['/rooms/names', '/rooms/names?at=2026-01-01T00:00:00Z', `/accounts/${encodeURIComponent(evil)}`]
      for (const path of ['/rooms', ...about, '/operations', '/callbacks', '/feed', '/audit', '/health', '/keys']) {
        await page.goto(`${given.world.url}${path}`)
        await page.getByRole('heading', { level: 1 }).waitFor()
        await page.locator('.loading:not(.waiting)').first().waitFor({ state: 'detached' })
        for (const summary of await page.locator('main summary').all()) {
          await summary.click()
        }
        expect([path, await page.locator('main :is(img, script, iframe, a[href^="javascript:"])').count()]).toEqual([path, 0])
      }
      expect(seen).toEqual([])
      await page.close()
    })

    it('then the link of each room leads to it, and its address can be opened again', async () => {
      const page = await openConsole(given.browser, given.world, '/rooms')
      // The list has as many rows as are seen.
      await page.setViewportSize({ width: 1280, height: 3_000 })
      const roomId = page.getByRole('region', { name: 'Now' }).locator('code')
      const tried = roomIds.filter((_, index) => isAll || index % 3 === 0)
      const addresses: string[] = []
      const led: (string | null)[] = []
      const opened: (string | null)[] = []
      for (const id of tried) {
        await page.getByRole('link', { name: nameOf(roomIds.indexOf(id)) }).click()
        led.push(await roomId.textContent())
        addresses.push(page.url())
        await page.goBack()
      }
      for (const address of addresses) {
        await page.goto(address)
        opened.push(await roomId.textContent())
      }
      expect([led, opened]).toEqual([tried, tried])
      await page.close()
    })

    it('then a name that turns the direction of writing does not move the id beside it', async () => {
      const page = await openConsole(given.browser, given.world, '/rooms?q=gnp')
      const link = page.getByRole('table').getByRole('link').first()
      const [name, id] = await Promise.all([link.locator('strong').boundingBox(), link.locator('span').boundingBox()])
      expect(name!.x + name!.width).toBeLessThanOrEqual(id!.x)
      await page.close()
    })
  })
})
