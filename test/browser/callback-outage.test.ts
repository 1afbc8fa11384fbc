import { it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { expectAccessible, openConsole, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'an outage of callbacks in the console', () => {
  const setup = setUpBrowserAndService()

  it('leads from the Health page to the cause of an outage in which no room has changed', async () => {
    const { world, browser } = setup
    world.sandbox.setCallback(`${world.url}/callbacks/live`, 'another-token')

    const page = await openConsole(browser, world, '/health')
    await page.getByRole('link', { name: 'callbacks are missing', exact: true }).click()

    await page.getByRole('alert').getByText('The vendor signs callbacks with another token.').waitFor()
    await page.getByText('Callbacks may be missing right now').waitFor()
    await expectAccessible(page)
    await page.close()
  })
})
