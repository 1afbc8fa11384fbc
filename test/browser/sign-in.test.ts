import { describe, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { openConsole, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'signing in to the console', () => {
  describe("the console's sign-in flow", () => {
    const setup = setUpBrowserAndService()

    it('signs out, rejects a wrong key, and signs back in to the same page', async () => {
      const page = await openConsole(setup.browser, setup.world, '/operations')
      await page.getByRole('button', { name: 'Signed in as all' }).click()
      await page.getByRole('button', { name: 'Sign out' }).click()
      await page.getByLabel('API key').fill('wrong')
      await page.getByRole('button', { name: 'Sign in' }).click()
      await page.getByText('The API key is invalid.').waitFor()
      await page.getByLabel('API key').fill(setup.world.secret)
      await page.getByRole('button', { name: 'Sign in' }).click()
      await page.getByRole('heading', { name: 'Operations', level: 1 }).waitFor()
    })
  })
})
