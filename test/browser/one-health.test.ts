import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { updateKeyEntries } from '../../apps/cli/src/keys/keys-file.js'
import { eventually } from '../support/runner/eventually.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { startReceiver } from '../support/servers/receiver.js'
import { buildKeyEntry } from '../support/service/keys-file.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService, type Role } from './console.js'
import { getButton } from './dialog-table.js'

withRequiredPrograms(['chromium'], 'one source of health', () => {
  describe('the top bar, the overview, and Health', () => {
    const setup = setUpBrowserAndService({ DELIVERY_ALLOW: '127.0.0.1', RECONCILE_RATE: '0' })
    const expectTopBar = async (role: Role, label: string) => {
      const page = await openConsoleAs(role, setup)
      await expect.poll(() => page.locator('.health-indicator').innerText()).toBe(label)
      return page
    }

    it('report a webhook that the service has paused, until the operator resumes it', async () => {
      let status = 410
      const receiver = await startReceiver(() => status)
      onTestFinished(() => receiver.close())
      await setup.world.api('put', '/v1/webhooks/gone').send({ url: receiver.url, from: 'now' }).expect(201)
      await createRoomSteps(setup.world).create('hall').set('Prefer', 'wait=10').expect(200)
      await expect.poll(async () => (await setup.world.api('get', '/v1/webhooks/gone')).body.state).toBe('paused')

      for (const role of ['support', 'auditor', 'counsel'] as const) {
        await expectTopBar(role, 'Action required')
      }
      const page = await expectTopBar('operator', 'Action required')
      await page.getByRole('link', { name: 'the service has paused webhook gone' }).waitFor()
      await expectAccessible(page)
      await page.getByRole('link', { name: 'Health', exact: true }).click()
      await page.getByRole('status').getByRole('link', { name: 'the service has paused webhook gone' }).click()
      await getButton(page, 'Manage').click()
      expect(await page.getByRole('dialog').textContent()).toMatch(new RegExp(`${receiver.url}.*410 Gone`))
      status = 204
      await getButton(page, 'Resume').click()

      await expect.poll(() => page.locator('.health-indicator').innerText()).toBe('Healthy')
      await expectTopBar('counsel', 'Healthy')
    })

    it('report a webhook whose key was removed', async () => {
      const { api, directory } = setup.world
      const changeKeys = (change) => updateKeyEntries(join(directory, 'keys.json'), change)
      const receiver = await startReceiver(() => 204)
      onTestFinished(() => receiver.close())
      await changeKeys((keys) => [...keys, buildKeyEntry('the-secret-of-the-crm-key', ['events:read'], 'crm')])
      const createWebhook = () =>
        api('put', '/v1/webhooks/crm').set('Authorization', 'Bearer the-secret-of-the-crm-key').send({ url: receiver.url, from: 'now' })
      await eventually(createWebhook, ({ status }) => status === 201)
      onTestFinished(() => api('delete', '/v1/webhooks/crm'))

      await changeKeys((keys) => keys.filter(({ id }) => id !== 'crm'))

      await expectTopBar('analyst', 'Action required')
      const page = await openConsoleAs('operator', setup, '/health')
      await page.getByRole('status').getByRole('link', { name: 'the service has paused webhook crm' }).waitFor()
    })

    it("warn about a webhook whose room ID is a room's title", async () => {
      const page = await openConsoleAs('developer', setup, '/webhooks')
      await getButton(page, 'Create webhook').click()
      await page.getByRole('dialog').locator('summary').click()

      await page.getByLabel('Room ID').fill('First')

      await expect.poll(() => page.getByRole('dialog').textContent()).toContain('The ledger has no room with the ID First')
    })

    it('report an unresolved gap to every role', async () => {
      const [from, to] = [2, 1].map((hours) => new Date(Date.now() - hours * 3_600_000).toISOString())
      await setup.world.api('post', '/v1/coverage').send({ from, to, reason: 'Incident' }).expect(201)

      for (const role of ['analyst', 'auditor', 'counsel', 'operator'] as const) {
        await expectTopBar(role, 'Action required')
      }
    })
  })
})
