import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsole, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'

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

    it.each([
      ['en', 'Change owner', 'New owner', 'API key'],
      ['zh', '变更房主', '新房主', 'API 密钥'],
    ])(
      'gives no advice for programs in a dialog whose session ended, and then sends its command (%s)',
      async (language, title, field, keyField) => {
        const steps = createRoomSteps(setup.world)
        await steps.prepare('change-owner', language)
        const page = await openConsoleAs('support', setup, `/rooms/${language}`)
        if (language === 'zh') {
          await switchToChinese(page)
        }
        await page.getByRole('button', { name: title }).click()
        const dialog = page.getByRole('dialog', { name: title })
        await dialog.getByLabel(field).fill('ben')
        // The session ends at the command itself, because an earlier poll would open the sign-in form above the submit button.
        await page.route(
          '**/owner',
          async (route) => {
            await page.context().clearCookies()
            await route.fulfill({ response: await route.fetch({ headers: { 'Content-Type': 'application/json', cookie: '' } }) })
          },
          { times: 1 },
        )
        await getSubmitButton(page).click()
        await page.getByLabel(keyField).fill(`support-${setup.world.secret}`)
        await page.keyboard.press('Enter')
        await page.getByLabel(keyField).waitFor({ state: 'detached' })

        const notice = await dialog.getByRole('alert').textContent()
        expect(notice).not.toMatch(/Authorization|Bearer|header/)
        expect(notice).toContain('Your session ended before this request.')
        await getSubmitButton(page).click()
        await expect.poll(async () => (await steps.getRoom(language)).owner).toBe('ben')
      },
    )
  })
})
