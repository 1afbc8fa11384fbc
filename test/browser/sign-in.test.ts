import { describe, it } from 'vitest'
import { needing } from '../support/needing.js'
import { openConsole, setUpBrowserAndService } from './console.js'

needing(['chromium'], 'signing in to the console', () => {
  describe('signing in to the console', () => {
    const given = setUpBrowserAndService()

    it('given somebody who signs out, then the form is there, and with the key they are in again', async () => {
      const page = await openConsole(given.browser, given.world, '/operations')
      await page.getByRole('button', { name: 'Signed in as all' }).click()
      await page.getByRole('button', { name: 'Sign out' }).click()
      await page.getByLabel('API key').fill('wrong')
      await page.getByRole('button', { name: 'Sign in' }).click()
      await page.getByText('The API key is invalid.').waitFor()
      await page.getByLabel('API key').fill(given.world.secret)
      await page.getByRole('button', { name: 'Sign in' }).click()
      await page.getByRole('heading', { name: 'Operations', level: 1 }).waitFor()
    })
  })
})
