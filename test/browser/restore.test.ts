import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { createAuditSteps } from '../support/steps/audit-steps.js'
import { findFreePort } from '../support/runner/free-port.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, openConsole, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'the console after a restore', () => {
  describe('the console after a restore', () => {
    const directory = mkdtempSync(join(tmpdir(), 'room-ledger-console-restore-'))
    const env = { AUDIT_CHECKPOINT_SINK: join(directory, 'sink') }
    afterAll(() => rmSync(directory, { recursive: true, force: true }))
    const setup = setUpBrowserAndService(env, {}, 'sqlite')

    it('reports that signing has stopped, lets an administrator acknowledge the restore, and then lists the restore', async () => {
      const { world, browser } = setup
      // The browser saves its checkpoint per origin, so the port must survive the restore.
      const samePort = { PORT: String(await findFreePort()) }
      await world.restart(samePort)
      const { create, changeOwner } = createRoomSteps(world)
      const audit = createAuditSteps(world, env)
      await create('show').set('Prefer', 'wait=10').expect(200)
      expect(await audit.run(['backup', join(directory, 'backup')])).toMatchObject({ code: 0 })
      await changeOwner('show', 'ben').set('Prefer', 'wait=10').expect(200)
      await audit.signCheckpoint()
      const earlierVisit = await openConsole(browser, world, '/audit/integrity')
      await earlierVisit.getByText('This browser has saved the checkpoint').waitFor()
      await earlierVisit.close()
      await world.restart(samePort, () => audit.run(['restore', join(directory, 'backup'), '--move-to', join(directory, 'replaced')]))
      await world.api('get', '/v1/audit/export').expect(409)

      const page = await openConsole(browser, world)
      const alert = page.getByRole('alert').filter({ hasText: 'Checkpoint signing has stopped' })
      await alert.getByText('POST /v1/audit/restores').waitFor()
      await page.getByRole('link', { name: 'Signing has stopped', exact: true }).click()
      await page.getByRole('heading', { name: 'Components' }).waitFor()
      await expectAccessible(page)
      await alert.getByRole('button', { name: 'Acknowledge restore' }).click()
      await page.getByLabel('Reason').fill('The disk failed')
      await getSubmitButton(page).click()
      // The restore has left a gap that nobody has resolved.
      await page.getByRole('banner').getByText('Action required', { exact: true }).waitFor()

      await audit.signCheckpoint()
      await page.goto(`${world.url}/audit/integrity`)
      await page.getByRole('region', { name: 'Restores' }).getByText('The disk failed').waitFor()
      await page.getByRole('alert').getByText('all acknowledged a restore on').waitFor()
      await page.getByRole('button', { name: 'Trust the current checkpoint' }).click()
      await page.getByText('consistent with the checkpoint from').waitFor()
    })

    it('sends a command for a room whose ETag has a generation', async () => {
      const { world } = setup
      await createRoomSteps(world).create('encore').set('Prefer', 'wait=10').expect(200)
      await world.api('get', '/v1/rooms/encore').expect('ETag', /\.g/)
      const page = await openConsoleAs('support', setup, '/rooms/encore')

      await page.getByRole('button', { name: 'Change owner', exact: true }).click()
      await page.getByLabel('New owner').fill('carla')
      await getSubmitButton(page).click()

      await page.getByText('The owner is carla.').waitFor()
      expect((await createRoomSteps(world).getRoom('encore')).owner).toBe('carla')
    })
  })
})
