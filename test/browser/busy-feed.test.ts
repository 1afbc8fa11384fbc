import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildLoadCallback, createCallbackClient } from '../support/vendors/vendor-load.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'

const eventCount = 300
const startedAt = Date.now() - 3_600_000
const { roomId } = buildLoadCallback(1, 0, startedAt)

withRequiredPrograms(['chromium'], 'the console with a busy feed', () => {
  describe('the console under a high event rate', () => {
    const setup = setUpBrowserAndService()

    it.each([
      ['the room list', '/rooms', '/v1/rooms', 2_000],
      ['the room page', `/rooms/${roomId}`, `/v1/rooms/${roomId}`, 1_000],
    ])('shows the latest change in %s without sending a request for every event', async (_, path, apiPath, minIntervalMs) => {
      const vendor = createCallbackClient(setup.world.url, 1)
      const firstIndex = path === '/rooms' ? 0 : eventCount
      await vendor.send(buildLoadCallback(1, firstIndex, startedAt).body)
      const page = await openConsoleAs('developer', setup, path)
      await page
        .getByRole('link', { name: `owner-${firstIndex}`, exact: true })
        .first()
        .waitFor()
      let requestCount = 0
      page.on('request', (request) => void (new URL(request.url()).pathname === apiPath && (requestCount += 1)))
      const sendingStartedAt = performance.now()
      for (let n = firstIndex + 1; n < firstIndex + eventCount; n += 1) {
        await vendor.send(buildLoadCallback(1, n, startedAt).body)
      }
      await page
        .getByRole('link', { name: `owner-${firstIndex + eventCount - 1}`, exact: true })
        .first()
        .waitFor()
      // The limit grows with the elapsed time, so that the test also passes on a slow machine.
      expect(requestCount).toBeLessThanOrEqual((performance.now() - sendingStartedAt) / minIntervalMs + 3)
      await vendor.close()
      await page.close()
    })
  })
})
