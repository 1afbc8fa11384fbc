import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { eventually } from '../support/service/world.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'missing rooms on the Health page', () => {
  describe('the Health page, when rooms are missing at the vendor', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })

    it('asks for confirmation before marking 60 missing rooms as destroyed, shows progress, and warns about missing callbacks', async () => {
      const { world } = setup
      const { actAtVendor, setFaults } = createRoomSteps(world)
      const rooms = Array.from({ length: 60 }, (_, n) => `gone-${n}`)
      const countActive = async (): Promise<number> => (await world.api('get', '/v1/rooms?status=active&limit=500')).body.items.length
      for (const roomId of rooms) {
        await actAtVendor('create', roomId)
      }
      await eventually(async () => (await countActive()) === rooms.length)
      await setFaults({ drop: 1 })
      for (const roomId of rooms) {
        await actAtVendor('dissolve', roomId)
      }
      await world.restart({ RECONCILE_RATE: '1' })

      const page = await openConsoleAs('operator', setup, '/health')
      await page.getByRole('heading', { name: 'Were these 60 rooms destroyed?' }).waitFor()
      expect(await countActive()).toBe(rooms.length)
      await expectAccessible(page)
      await page.getByRole('button', { name: 'Yes, record 60 rooms as destroyed' }).click()
      await page.getByText(/\d+ of 60 rooms recorded as destroyed/).waitFor()
      await eventually(async () => (await countActive()) === 0)
      await eventually(async () => (await world.api('get', '/v1/callbacks')).body.unreportedChanges.lastHour === rooms.length)
      await page.getByRole('link', { name: 'Callbacks', exact: true }).click()
      const alert = page.getByRole('alert').filter({ hasText: 'Callbacks are missing' })
      await alert.getByText('In the last hour, checks with the vendor found 60 changes that no callback reported.').waitFor()
      await page.close()
    })
  })
})
