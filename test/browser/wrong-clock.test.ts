import { it } from 'vitest'
import { withRequiredPrograms } from '../support/required-programs.js'
import { createRoomSteps } from '../support/room-steps.js'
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
})
