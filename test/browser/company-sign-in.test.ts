import { setTimeout as sleep } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { allScopes } from '../support/service/keys-file.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, setUpBrowserAndService } from './console.js'
import { startIdentityProvider, tokenSeconds, type Employee } from './identity-provider.js'

const agent: Employee = { sub: 'f3a1c9e2-7b4d', name: '<b>Maya</b>', roles: ['rooms:read', 'rooms:command'] }
const colleague: Employee = { sub: '5c07b3d8-19ef', name: 'Lee', roles: ['rooms:read', 'rooms:command'] }
const outsider: Employee = { sub: '90d2e6b1-55aa', name: 'Noah', roles: [] }

const clickSignIn = (page: Page) => page.getByRole('link', { name: 'Sign in with your company account' }).click()
const identifyAs = async (page: Page, { sub }: Employee) => {
  await page.getByLabel('Employee').fill(sub)
  await page.getByRole('button', { name: 'Continue' }).click()
  await page.getByRole('button', { name: /^Signed in as/ }).waitFor()
}
const getStatus = (page: Page, path: string) => page.evaluate(async (url) => (await fetch(url)).status, path)

withRequiredPrograms(['chromium'], 'company sign-in', () => {
  describe('signing in at oidc-provider', () => {
    const setup = setUpBrowserAndService()
    let provider: Awaited<ReturnType<typeof startIdentityProvider>>
    const restart = (env: Record<string, string>) => setup.world.restart({ PORT: new URL(setup.world.url).port, ...provider.env, ...env })
    const settings = { OIDC_PERMISSIONS_CLAIM: 'roles', OIDC_SCOPE: 'profile offline_access admin' }
    beforeAll(async () => {
      provider = await startIdentityProvider(setup.world.url, [agent, colleague, outsider])
      await restart(settings)
    })
    afterAll(() => provider.close())

    const signIn = async (employee: Employee, path = '/') => {
      const page = await setup.browser.open()
      await page.context().clearCookies()
      await page.goto(setup.world.url + path)
      await clickSignIn(page)
      await identifyAs(page, employee)
      return page
    }
    const fillTransferDialog = async (roomId: string) => {
      await createRoomSteps(setup.world).prepare('change-owner', roomId)
      const page = await signIn(agent, `/rooms/${roomId}`)
      await page.getByRole('button', { name: 'Change owner' }).click()
      await page.getByLabel('New owner').fill('ben')
      await page.getByLabel('Reason').fill('T-4711')
      return page
    }
    const expectTransfer = async (page: Page) => {
      await getSubmitButton(page).click()
      const trail = page.getByRole('region', { name: 'Owner trail' })
      await trail
        .getByTitle(`${agent.name} (${agent.sub})`)
        .filter({ hasText: `Requested by ${agent.name}` })
        .waitFor()
      expect(await trail.textContent()).toContain('T-4711')
    }

    it('renews the session while a dialog is open, and names the person', async () => {
      await using page = await fillTransferDialog('renewed')
      await sleep(2 * tokenSeconds * 1000)
      await expectTransfer(page)
      expect(await page.getByRole('button', { name: /^Signed in as/ }).textContent()).toContain(agent.name)
    })

    it('locks out a disabled user within one token lifetime, and keeps the input until they sign in again', async () => {
      await using page = await fillTransferDialog('interrupted')
      agent.isDisabled = true
      await sleep(tokenSeconds * 1000)
      expect(await getStatus(page, '/v1/rooms')).toBe(401)
      await page.getByRole('dialog', { name: 'Your session has ended' }).waitFor()
      await expectAccessible(page)

      agent.isDisabled = false
      const [signInTab] = await Promise.all([page.context().waitForEvent('page'), clickSignIn(page)])
      await identifyAs(signInTab, agent)
      await signInTab.close()
      await expectTransfer(page)
    })

    it('asks who is signing in after Sign out, and records the next person', async () => {
      // With `offline_access`, the provider shows its page at every sign-in, to ask for consent.
      await restart({ ...settings, OIDC_SCOPE: 'profile' })
      onTestFinished(() => restart(settings))
      await createRoomSteps(setup.world).prepare('change-owner', 'shared-computer')
      await using page = await signIn(agent, '/rooms/shared-computer')
      await page.getByRole('button', { name: /^Signed in as/ }).click()
      await page.getByRole('button', { name: 'Sign out' }).click()
      await clickSignIn(page)
      await page
        .getByLabel('Employee')
        .or(page.getByRole('button', { name: /^Signed in as/ }))
        .waitFor()
      expect(await page.getByLabel('Employee').count()).toBe(1)

      await identifyAs(page, colleague)
      await page.getByRole('button', { name: 'Change owner' }).click()
      await page.getByLabel('New owner').fill('ben')
      await getSubmitButton(page).click()
      await expect
        .poll(async () => (await createRoomSteps(setup.world).getOwners('shared-computer')).items[1]?.requestedBy)
        .toMatchObject({ id: colleague.sub })
    })

    it('signs in from two tabs that both wait at the provider', async () => {
      await using first = await setup.browser.open()
      await first.context().clearCookies()
      await using second = await first.context().newPage()
      for (const page of [first, second]) {
        await page.goto(`${setup.world.url}/rooms`)
        await clickSignIn(page)
        await page.getByLabel('Employee').waitFor()
      }
      await identifyAs(first, agent)
      await identifyAs(second, agent)
      expect([await getStatus(first, '/v1/rooms'), await getStatus(second, '/v1/rooms')]).toEqual([200, 200])
    })

    it('locks out a disabled user after five minutes, although the token lasts a day', async () => {
      provider.accessToken.seconds = 86_400
      const realNow = Date.now
      onTestFinished(() => {
        vi.restoreAllMocks()
        provider.accessToken.seconds = tokenSeconds
        colleague.isDisabled = false
      })
      await using page = await signIn(colleague, '/rooms')
      colleague.isDisabled = true
      expect(await getStatus(page, '/v1/rooms')).toBe(200)
      vi.spyOn(Date, 'now').mockImplementation(() => realNow() + 5 * 60_000)
      expect(await getStatus(page, '/v1/rooms')).toBe(401)
    })

    it('gives a user without a role nothing, although the token has the admin scope', async () => {
      await using page = await signIn(outsider)
      await page.getByText('Ask an administrator to give you a role').waitFor()
      expect([await getStatus(page, '/v1/rooms'), await getStatus(page, '/v1/keys')]).toEqual([403, 403])
    })

    it('grants the requested scopes only if OIDC_PERMISSIONS_CLAIM names them', async () => {
      await restart({})
      await using withoutRoles = await signIn(outsider)
      expect(await getStatus(withoutRoles, '/v1/rooms')).toBe(403)

      await restart({ OIDC_PERMISSIONS_CLAIM: 'scope' })
      await using page = await signIn(outsider)
      expect(await page.evaluate(async () => (await (await fetch('/session')).json()).user.scopes)).toEqual(allScopes)
    })
  })
})
