import { describe, expect, it, onTestFinished } from 'vitest'
import { findProgramPath, withRequiredPrograms } from '../support/runner/required-programs.js'
import { startTwoInstances } from '../support/service/two-instances.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { startBrowser } from './browser.js'
import { getSubmitButton } from './console.js'
import { getButton } from './dialog-table.js'
import { startIdentityProvider } from './identity-provider.js'

const officer = { sub: '7be1-42aa', name: 'Maya', roles: ['rooms:read', 'audit:read', 'admin'] }

withRequiredPrograms(['chromium'], 'the console with two instances', () => {
  describe('the console on EventStoreDB with two instances', () => {
    it('keeps a company sign-in, a hold, and an erasure across both', async () => {
      const { world, second, settings } = await startTwoInstances()
      const steps = createRoomSteps(world)
      await steps.create('show', { owner: 'prize_king' }).set('Prefer', 'wait=10').expect(200)
      await steps.destroy('show').set('Prefer', 'wait=10').expect(200)
      const provider = await startIdentityProvider(world.url, [officer])
      onTestFinished(() => provider.close())
      Object.assign(settings, provider.env, { OIDC_SCOPE: 'profile offline_access' })
      await second.stop()
      await world.restart({ PORT: new URL(world.url).port, ...settings })
      await second.start()
      const browser = await startBrowser(findProgramPath('chromium')!)
      onTestFinished(() => browser.close())
      const page = await browser.open()
      const submit = async (opener: string, fields: Readonly<Record<string, string>>) => {
        await getButton(page, opener).click()
        for (const [name, text] of Object.entries(fields)) {
          await page.getByRole('dialog').locator(`[name=${name}]`).fill(text)
        }
        await getSubmitButton(page).click()
      }

      await page.goto(`${world.url}/audit/legal-holds`)
      await page.getByRole('link', { name: 'Sign in with your company account' }).click()
      await page.getByLabel('Employee').fill(officer.sub)
      await getButton(page, 'Continue').click()
      await submit('Place hold', { roomId: 'show', reason: 'Case 1' })
      await getButton(page, 'Release').waitFor()

      // A cookie is valid for every port of its host.
      await page.goto(`${second.url}/accounts/prize_king`)
      await getButton(page, 'Erase this account').click()
      await page.getByRole('dialog').getByRole('link', { name: /hold/ }).waitFor()

      await page.goto(`${world.url}/audit/legal-holds`)
      await submit('Release', { reason: 'Closed' })
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      await page.goto(`${world.url}/accounts/prize_king`)
      await submit('Erase this account', { reason: 'Request 1', confirm: 'prize_king' })
      await page.getByText('Account erased.').waitFor()

      await page.goto(`${second.url}/rooms/show`)
      await expect.poll(() => page.getByRole('region', { name: 'Owner trail' }).textContent()).toContain('erased:1')
      expect((await second.api('get', '/v1/erasures')).body.items).toMatchObject([{ requestedBy: { name: 'Maya' } }])
    })
  })
})
