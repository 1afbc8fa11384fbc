import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { needing } from '../support/needing.js'
import { eventually } from '../support/eventually.js'
import { stepsIn } from '../support/steps.js'
import { expectAccessible, openConsole, setUpBrowserAndService } from './console.js'

needing(['chromium'], 'commands in a browser', () => {
  describe('the dialog of a command', () => {
    const given = setUpBrowserAndService()
    beforeAll(async () => {
      await stepsIn(given.world).create('asked').set('Prefer', 'wait=10').expect(200)
    })

    const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
    const sending = (page: Page) => page.getByRole('dialog').getByRole('button', { name: 'Send' })
    const focused = (page: Page, name: string) =>
      page
        .locator(':focus')
        .and(page.getByLabel(name).or(button(page, name)))
        .waitFor()

    it('when it is opened by a key, then one can type at once; Escape leads back to the button', async () => {
      const page = await openConsole(given.browser, given.world, '/rooms/asked')
      await button(page, 'Change owner').press('Enter')
      await focused(page, 'New owner')
      await page.keyboard.press('Escape')
      await focused(page, 'Change owner')
      await page.close()
    })

    it('when a part of an owner is typed after "/", then the account and its rooms are suggested, and the keys alone open one', async () => {
      const search = async () => (await given.world.api('get', '/v1/search?q=nn')).body.rooms
      await eventually(search, (rooms) => rooms.length === 1)
      const page = await openConsole(given.browser, given.world, '/operations')
      await page.getByRole('heading', { name: 'Operations', level: 1 }).waitFor()
      await page.keyboard.press('/')
      await page.keyboard.type('nn')
      const suggestions = page.getByRole('search').getByRole('list', { name: 'Suggestions' })
      await suggestions.getByRole('link', { name: 'First asked' }).waitFor()
      expect(await suggestions.getByRole('link').allTextContents()).toEqual(['anna', 'First asked'])
      await expectAccessible(page)
      await page.keyboard.press('ArrowDown')
      await page.keyboard.press('ArrowDown')
      await page.keyboard.press('Enter')
      await page.waitForURL('**/rooms/asked')
      await suggestions.waitFor({ state: 'detached' })
      await page.close()
    })

    it('when a new owner is typed, then those that the ledger knows are suggested, and one that it does not know is pointed out', async () => {
      const page = await openConsole(given.browser, given.world, '/rooms/asked')
      await button(page, 'Change owner').click()
      await page.getByLabel('New owner').fill('ann')
      await page.getByText('ann has never owned a room here.').waitFor()
      await page.getByRole('dialog').getByRole('button', { name: 'anna' }).click()
      await page.getByText('has never owned a room here.').waitFor({ state: 'detached' })
      expect(await page.getByLabel('New owner').inputValue()).toBe('anna')
      await page.close()
    })

    it('given an account, then its page shows what an erasure would do, and does it once a reason is given', async () => {
      const { create, room } = stepsIn(given.world)
      await create('gone', { owner: 'frank' }).set('Prefer', 'wait=10').expect(200)
      await given.world.api('delete', '/v1/rooms/gone').set('Prefer', 'wait=10').expect(200)
      const page = await openConsole(given.browser, given.world, '/accounts/frank')
      await button(page, 'Erase this account').click()
      const dialog = page.getByRole('dialog')
      await dialog.getByText(/events name it, in 1 room\./).waitFor()
      await dialog.getByText(/Backups made before/).waitFor()
      expect((await room('gone')).owner).toBe('frank')
      await expectAccessible(page)
      await page.getByLabel(/^Why/).fill('A request')
      await sending(page).click()
      await dialog.getByText('Erased: erased:N stands in its place everywhere.').waitFor()
      expect((await room('gone')).owner).toBe('erased:1')
      await page.close()
    })

    it('when the room changes meanwhile, then nothing is sent before the viewer has seen the change', async () => {
      const { giveTo, room } = stepsIn(given.world)
      const page = await openConsole(given.browser, given.world, '/rooms/asked')
      await button(page, 'Change owner').click()
      await page.getByLabel('New owner').fill('carla')
      await giveTo('asked', 'ben').set('Prefer', 'wait=10').expect(200)
      await sending(page).click()
      await page.getByText('The room has changed in the meantime').waitFor()
      await page.getByText('Its owner is ben now').waitFor()
      expect((await room('asked')).owner).toBe('ben')
      await button(page, 'Continue with the room as it is now').click()
      await sending(page).click()
      await page.getByText('The owner is carla.').waitFor()
      await button(page, 'Give back to ben').click()
      await sending(page).click()
      await page.getByText('The owner is ben.').waitFor()
      await page.close()
    })

    it('when the service is away, then it says so; sent again after its return, the command is carried out once', async () => {
      const page = await openConsole(given.browser, given.world, '/rooms/asked')
      await button(page, 'Change owner').click()
      await page.getByLabel('New owner').fill('dora')
      // The service gets the command, and its answer is lost.
      await page.route('**/owner', async (route) => {
        await route.fetch()
        await route.abort()
      })
      await sending(page).click()
      await page.getByRole('dialog').getByText('The service cannot be reached').waitFor()
      await page.unroute('**/owner')
      await sending(page).click()
      await page.getByText('The owner is dora.').waitFor()
      const { items } = (await given.world.api('get', '/v1/rooms/asked/operations')).body
      expect(items.filter(({ parameters }: { parameters: { newOwner?: string } }) => parameters.newOwner === 'dora')).toHaveLength(1)
      await page.close()
    })

    it('given three rooms of one account, when they go to another with one reason, then each is followed to its end', async () => {
      const { act, faults } = stepsIn(given.world)
      const live = async () => (await given.world.api('get', '/v1/broadcasts?owner=tired&status=live')).body.items
      const rooms = ['shift-1', 'shift-2', 'shift-3']
      for (const roomId of rooms) {
        await act('create', roomId, { account: 'tired' })
      }
      await eventually(live, (items) => items.length === rooms.length)
      // The vendor has it no more, and the ledger does not know.
      await faults({ drop: 1 })
      await act('dissolve', 'shift-3', { account: 'tired' })
      await faults()
      const page = await openConsole(given.browser, given.world, '/accounts/tired')
      const owned = page.getByRole('region', { name: 'Owns now' })
      await owned.getByRole('checkbox', { name: 'shift-3' }).waitFor()
      await button(page, 'Choose all').click()
      await button(page, 'Give 3 rooms to another owner').click()
      await page.getByLabel('New owner').fill('anna')
      await page.getByLabel('Reason').fill('end of the shift')
      await page.getByRole('dialog').getByRole('button', { name: 'Send' }).click()
      const progress = (roomId: string, end: string) =>
        owned.getByRole('status').getByRole('paragraph').filter({ hasText: roomId }).getByText(end, { exact: true })
      await progress('shift-1', 'confirmed').waitFor()
      await progress('shift-2', 'confirmed').waitFor()
      await progress('shift-3', 'rejected').waitFor()
      const { items } = (await given.world.api('get', '/v1/operations?limit=3')).body
      expect(items.map(({ reason }: { reason: string }) => reason)).toEqual(rooms.map(() => 'end of the shift'))
      await owned.getByRole('checkbox', { name: 'shift-1' }).waitFor({ state: 'detached' })
      await page.close()
    })
  })
})
