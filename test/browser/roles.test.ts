import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsoleAs, scopesByRole, setUpBrowserAndService, type Role } from './console.js'

withRequiredPrograms(['chromium'], 'console roles', () => {
  describe('the console of a user with a narrow role', () => {
    const setup = setUpBrowserAndService()
    const create = (roomId: string) => createRoomSteps(setup.world).create(roomId).set('Prefer', 'wait=10').expect(200)
    const transfer = (roomId: string, owner: string) =>
      createRoomSteps(setup.world).changeOwner(roomId, owner).set('Prefer', 'wait=10').expect(200)

    it.each([
      ['the room list', 'listed', '/rooms'],
      ["a room's page", 'watched', '/rooms/watched'],
    ])('follows an owner change in %s without the event feed', async (_, roomId, path) => {
      await create(roomId)
      const page = await openConsoleAs('analyst', setup, path)
      const findOwner = (name: string) => page.getByRole('table').getByRole('link', { name, exact: true }).first()
      await findOwner('anna').hover()

      await transfer(roomId, 'ben')

      expect(await findOwner('ben').getAttribute('href')).toBe('/accounts/ben')
    })

    it.each(Object.keys(scopesByRole) as Role[])("opens every page in the %s's menu without a denied request", async (role) => {
      const page = await openConsoleAs(role, setup)
      const deniedUrls: string[] = []
      page.on('response', (response) => response.status() === 403 && deniedUrls.push(response.url()))
      for (const link of await page.locator('nav .page-link').all()) {
        await link.click()
        await page.getByRole('heading', { level: 1, name: await link.innerText() }).waitFor()
        await page.locator('.loading').first().waitFor({ state: 'detached' })
      }
      expect(deniedUrls).toEqual([])
    })

    it.each([
      ['support', 'Webhooks are failing'],
      ['auditor', 'Webhooks are failing'],
      ['developer', 'Webhooks are failing'],
      ['operator', 'Webhooks are failing'],
    ] as const)('tells the %s role "%s" while a webhook fails', async (role, label) => {
      const page = await openConsoleAs(role, setup)
      await page.route('**/health/ready', (route) => route.fulfill({ json: { details: { deliveries: { reachable: false } } } }))
      await page.reload()
      await expect.poll(() => page.locator('.health-indicator').innerText()).toBe(label)
    })

    it('describes the current room after each conflict, without waiting for the next poll', async () => {
      await create('contested')
      const page = await openConsoleAs('support', setup, '/rooms/contested')
      await page.getByRole('button', { name: 'Change owner' }).click()
      await page.getByLabel('New owner').fill('dora')
      // A hidden tab does not poll.
      await page.evaluate("Object.defineProperty(document, 'hidden', { value: true }); undefined")
      const submitAndReadConflict = async () => {
        await getSubmitButton(page).click()
        return page.getByRole('dialog').getByRole('alert').textContent()
      }

      const continueButton = page.getByRole('button', { name: 'Continue anyway' })
      await transfer('contested', 'ben')
      expect(await submitAndReadConflict()).toContain('Its owner is now ben')

      await transfer('contested', 'carla')
      await continueButton.click()
      await page.getByRole('dialog').getByText('Its owner is now carla').waitFor()
      await continueButton.click()
      await page.getByText('The owner is dora.').waitFor()

      await page.getByRole('button', { name: 'Transfer back to carla' }).click()
      await setup.world.api('delete', '/v1/rooms/contested').set('Prefer', 'wait=10').expect(200)
      expect(await submitAndReadConflict()).toContain('It has been destroyed')
      expect(await continueButton.count()).toBe(0)
    })
  })
})
