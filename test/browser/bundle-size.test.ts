import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Request } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { needing } from '../support/needing.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const kilobytes = (bytes: number): number => bytes / 1000

it('given the build of the console, then all of it is less than 450 KB, compressed by gzip', () => {
  const folder = 'dist/apps/console'
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.gz'))
  const size = files.reduce((sum, name) => sum + statSync(join(folder, name)).size, 0)
  expect(files).toContain('index.html.gz')
  expect(kilobytes(size)).toBeLessThan(450)
})

needing(['chromium'], 'what a browser loads of the console', () => {
  describe('what a browser loads of the console', () => {
    const given = setUpBrowserAndService()

    it('given nothing in its cache, when it opens the list of rooms, then less than 250 KB come, compressed by gzip', async () => {
      const page = await openConsole(given.browser, given.world, '/health')
      // On localhost the browser accepts brotli too.
      await page.setExtraHTTPHeaders({ 'Accept-Encoding': 'gzip' })
      await (await page.context().newCDPSession(page)).send('Network.setCacheDisabled', { cacheDisabled: true })
      const finished: Request[] = []
      page.on('requestfinished', (request) => void finished.push(request))
      await page.goto(`${given.world.url}/rooms`)
      await page.getByRole('button', { name: 'Create room' }).waitFor()
      const files = finished.filter((request) => /^\/(rooms|assets\/.*)$/.test(new URL(request.url()).pathname))
      const sizes = await Promise.all(files.map(async (request) => (await request.sizes()).responseBodySize))
      expect(files.map((request) => request.resourceType())).toEqual(expect.arrayContaining(['document', 'stylesheet', 'script']))
      expect(kilobytes(sizes.reduce((sum, size) => sum + size))).toBeLessThan(250)
      await page.close()
    })
  })
})
