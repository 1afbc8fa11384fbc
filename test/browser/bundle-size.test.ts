import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Request } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const toKilobytes = (bytes: number): number => bytes / 1000
const directory = 'dist/apps/console'
const getPath = (request: Request): string => new URL(request.url()).pathname

/** Chromium reuses a font that it loaded during the sign-in, and then reports no bytes for it. */
const measureDownload = async (request: Request): Promise<number> =>
  request.resourceType() === 'font' ? statSync(join(directory, getPath(request))).size : (await request.sizes()).responseBodySize

it('keeps the whole console bundle under 450 KB gzipped', () => {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.gz'))
  const size = files.reduce((sum, name) => sum + statSync(join(directory, name)).size, 0)
  expect(files).toContain('index.html.gz')
  expect(toKilobytes(size)).toBeLessThan(450)
})

withRequiredPrograms(['chromium'], "the console's initial download", () => {
  describe("the console's initial download", () => {
    const setup = setUpBrowserAndService()

    it.each([
      ['/', 'No rooms are live.'],
      ['/rooms', 'No rooms yet'],
    ])('stays under 300 KB gzipped, including the font, for %s with an empty cache', async (path, text) => {
      const page = await openConsole(setup.browser, setup.world, '/health')
      // Force gzip, because the browser also accepts Brotli on localhost.
      await page.setExtraHTTPHeaders({ 'Accept-Encoding': 'gzip' })
      await (await page.context().newCDPSession(page)).send('Network.setCacheDisabled', { cacheDisabled: true })
      const finishedRequests: Request[] = []
      page.on('requestfinished', (request) => void finishedRequests.push(request))
      await page.goto(`${setup.world.url}${path}`)
      await page.getByText(text).waitFor()
      await page.evaluate('document.fonts.ready.then(() => undefined)')
      // A late request of the sign-in must not count twice. The menu preloads the large audit pages, which this page does not wait for.
      const requestsByPath = new Map(finishedRequests.map((request) => [getPath(request), request]))
      const files = [...requestsByPath.values()].filter((request) => /^\/(|rooms|assets\/(?!audit-).*)$/.test(getPath(request)))
      const sizes = await Promise.all(files.map(measureDownload))
      expect(files.map((request) => request.resourceType())).toEqual(expect.arrayContaining(['document', 'stylesheet', 'script', 'font']))
      expect(toKilobytes(sizes.reduce((sum, size) => sum + size))).toBeLessThan(300)
      await page.close()
    })
  })
})
