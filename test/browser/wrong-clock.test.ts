import { expect, it } from 'vitest'
import { signCallback } from '#live-engine/wire'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { token } from '../support/service/test-settings.js'
import { expectAccessible, openConsole, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'a wrong clock in the console', () => {
  const setup = setUpBrowserAndService({}, { now: () => Date.now() - 20_000 })

  it('is named on the Health page, with the limit for callbacks', async () => {
    const { world, browser } = setup
    await createRoomSteps(world).prepare('change-owner', 'hall')

    await using page = await openConsole(browser, world, '/health')

    await page.getByText(/the clock is \d+ s ahead of the vendor’s\. .* rejected from 60 s/).waitFor()
    await expectAccessible(page)
  })

  it('does not make a prompt callback look late', async () => {
    const { world, browser } = setup
    await createRoomSteps(world).prepare('change-owner', 'lobby')
    const RequestTime = String(Math.floor(Date.now() / 1000) - 20)
    const signature = { query: { RequestTime, Sign: signCallback(token, RequestTime) } }
    const transfer = { CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: 'stage' }
    await world.callback({ ...transfer, CurrentOwner_Account: 'ben', EventTime: Date.now() - 50_000 }, signature).expect(200)
    // This time is 10 s ahead of the vendor's clock, so that a busy machine cannot make the callback late.
    await world
      .callback({ ...transfer, OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla', EventTime: Date.now() - 10_000 }, signature)
      .expect(200)

    await using page = await openConsole(browser, world, '/rooms/stage')

    for (const name of ['Owner trail', 'History']) {
      const notes = page.getByRole('region', { name }).locator('.line', { hasText: /^recorded /i })
      await notes.first().waitFor()
      expect(await notes.count()).toBe(1)
    }
  })
})
