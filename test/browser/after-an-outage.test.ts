import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createAuditSteps } from '../support/steps/audit-steps.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, openConsoleAs, setUpBrowserAndService } from './console.js'
import { getButton } from './dialog-table.js'

withRequiredPrograms(['chromium'], 'the console after an outage', () => {
  describe('after an outage', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0', PROXY_HOLDS_CALLBACKS: 'false' })

    it('leads the operator from Health through the gap, which doctor names too until it is resolved', async () => {
      const { world } = setup
      const steps = createRoomSteps(world)
      const runDoctor = async () => (await createAuditSteps(world).run(['doctor'])).stdout
      await steps.create('handed-over').set('Prefer', 'wait=10').expect(200)
      await steps.setFaults({ drop: 1 })
      await world.restart({}, async () => {
        await steps.actAtVendor('transferOwner', 'handed-over', { newOwner: 'ben' })
        await steps.actAtVendor('create', 'opened')
      })
      const uncheckedPage = await openConsoleAs('operator', setup, '/coverage')
      await expect.poll(() => uncheckedPage.locator('#main').textContent()).toContain('may not have reached every room yet')
      await steps.reconcile('handed-over').expect(200)
      await steps.reconcile('opened').expect(200)
      expect(await runDoctor()).toMatch(/note +coverage +callbacks may have been missed from .* \(not-running\)/)
      const page = await openConsoleAs('operator', setup, '/callbacks')
      const guide = page.getByRole('region', { name: 'What to do about the last gap' })
      await expect
        .poll(() => guide.getByRole('link').allTextContents())
        .toEqual(expect.arrayContaining(['View gaps', 'handed-over', 'opened']))
      // The count has only the transfer, although the card above it also lists the new room.
      expect(await page.getByRole('alert').filter({ hasText: 'missing in the last hour' }).textContent()).toMatch(
        /^At least 1 callback missing.*leaves out rooms that a check found for the first time/,
      )

      await page.getByRole('link', { name: 'Health', exact: true }).click()
      await page.getByRole('link', { name: /^callbacks may have been missed from/ }).click()

      await page.waitForURL('**/coverage')
      await guide.getByRole('link', { name: 'opened' }).waitFor()
      expect(await guide.textContent()).toMatch(/2 broadcasts.*room-ledger import.*leave it open/s)
      expect(await guide.textContent()).toMatch(new RegExp(`scope in admin.key.*--service '${world.url}/?' --key-file admin.key`, 's'))
      await expectAccessible(page)
      await getButton(page, 'Resolve').click()
      await page.getByRole('dialog').getByRole('link', { name: 'opened' }).waitFor()
      await page.getByLabel('Reason').fill('Imported')
      await getSubmitButton(page).click()
      await guide.waitFor({ state: 'detached' })
      expect((await world.api('get', '/v1/status')).body.recentGap).toBeNull()
      expect(await runDoctor()).not.toContain('may have been missed')
    })
  })
})
