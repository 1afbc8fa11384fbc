import { describe, expect, it } from 'vitest'
import { needing } from '../support/needing.js'
import { callbackOf, openVendor } from '../support/vendor-load.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const events = 300
const startedAt = Date.now() - 3_600_000
const { roomId } = callbackOf(1, 0, startedAt)

needing(['chromium'], 'a busy feed in a browser', () => {
  describe('a page that stands open while much happens', () => {
    const given = setUpBrowserAndService()

    it.each([
      ['the list of rooms', '/rooms', '/v1/rooms', 2_000],
      ['a room', `/rooms/${roomId}`, `/v1/rooms/${roomId}`, 1_000],
    ])('given %s, then it shows the last of it, and has not asked for each event', async (_, path, asked, apart) => {
      const vendor = openVendor(given.world.url, 1)
      const begin = path === '/rooms' ? 0 : events
      await vendor.send(callbackOf(1, begin, startedAt).body)
      const page = await openConsole(given.browser, given.world, path)
      await page
        .getByRole('link', { name: `owner-${begin}`, exact: true })
        .first()
        .waitFor()
      let requests = 0
      page.on('request', (request) => void (new URL(request.url()).pathname === asked && (requests += 1)))
      const begun = performance.now()
      for (let n = begin + 1; n < begin + events; n += 1) {
        await vendor.send(callbackOf(1, n, startedAt).body)
      }
      await page
        .getByRole('link', { name: `owner-${begin + events - 1}`, exact: true })
        .first()
        .waitFor()
      // However slow the machine is.
      expect(requests).toBeLessThanOrEqual((performance.now() - begun) / apart + 3)
      await vendor.close()
      await page.close()
    })
  })
})
