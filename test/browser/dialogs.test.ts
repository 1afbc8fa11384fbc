import type { Locator, Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { eventually } from '../support/runner/eventually.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'console dialogs', () => {
  describe('a console dialog', () => {
    const setup = setUpBrowserAndService()
    beforeAll(async () => {
      await createRoomSteps(setup.world).create('asked').set('Prefer', 'wait=10').expect(200)
    })

    const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
    const expectInView = async (element: Locator) => {
      const { y, height } = await element.boundingBox()
      expect(y + height).toBeLessThan(element.page().viewportSize().height)
    }
    const expectFocus = (page: Page, name: string) =>
      page
        .locator(':focus')
        .and(page.getByLabel(name).or(button(page, name)))
        .waitFor()

    it('focuses its first field when it opens, and returns the focus to the button when the user presses Escape', async () => {
      const page = await openConsoleAs('support', setup, '/rooms/asked')
      await button(page, 'Change owner').press('Enter')
      await expectFocus(page, 'New owner')
      await page.keyboard.press('Escape')
      await expectFocus(page, 'Change owner')
      await page.close()
    })

    it('keeps the buttons of a long form and their result in view', async () => {
      const page = await openConsoleAs('support', setup, '/rooms/asked')
      await button(page, 'Edit room').click()

      await expectInView(getSubmitButton(page))
      await getSubmitButton(page).click()
      await expectInView(page.getByText('There are no changes to save'))
      await page.close()
    })

    it('suggests accounts and rooms for a partial owner name, and opens a suggestion with the keyboard', async () => {
      const search = async () => (await setup.world.api('get', '/v1/search?q=nn')).body.rooms
      await eventually(search, (rooms) => rooms.length === 1)
      const page = await openConsoleAs('analyst', setup, '/operations')
      await page.getByRole('heading', { name: 'Operations', level: 1 }).waitFor()
      await page.keyboard.press('/')
      await page.keyboard.type('nn')
      const suggestions = page.getByRole('search').getByRole('list', { name: 'Suggestions' })
      await suggestions.getByRole('link', { name: 'First asked' }).waitFor()
      expect(await suggestions.getByRole('link').allTextContents()).toEqual(['anna', 'First asked'])
      await expectAccessible(page)
      // While an input method composes, the arrow keys choose a character.
      await page.locator(':focus').dispatchEvent('keydown', { key: 'ArrowDown', isComposing: true })
      expect(await page.locator('input:focus').count()).toBe(1)
      await page.keyboard.press('ArrowDown')
      await page.keyboard.press('ArrowDown')
      await page.keyboard.press('Enter')
      await page.waitForURL('**/rooms/asked')
      await suggestions.waitFor({ state: 'detached' })
      await page.close()
    })

    it('suggests known accounts as the new owner and warns about an unknown one', async () => {
      const page = await openConsoleAs('support', setup, '/rooms/asked')
      await button(page, 'Change owner').click()
      await page.getByLabel('New owner').fill('ann')
      await page.getByText('ann has never owned a room in this ledger.').waitFor()
      await page.getByRole('dialog').getByRole('button', { name: 'anna' }).click()
      await page.getByText('has never owned a room in this ledger.').waitFor({ state: 'detached' })
      expect(await page.getByLabel('New owner').inputValue()).toBe('anna')
      await page.close()
    })

    it('requires confirmation if the room changed while the dialog was open', async () => {
      const { changeOwner, getRoom } = createRoomSteps(setup.world)
      const page = await openConsoleAs('support', setup, '/rooms/asked')
      await button(page, 'Change owner').click()
      await page.getByLabel('New owner').fill('carla')
      await changeOwner('asked', 'ben').set('Prefer', 'wait=10').expect(200)
      await getSubmitButton(page).click()
      await page.getByText('The room changed while you were editing').waitFor()
      await page.getByText('Its owner is now ben').waitFor()
      expect((await getRoom('asked')).owner).toBe('ben')
      await button(page, 'Continue anyway').click()
      await page.getByText('The owner is carla.').waitFor()
      await button(page, 'Transfer back to ben').click()
      await getSubmitButton(page).click()
      await page.getByText('The owner is ben.').waitFor()
      await page.close()
    })

    it('reports a lost connection and runs the command only once when it is resubmitted', async () => {
      const page = await openConsoleAs('support', setup, '/rooms/asked')
      await button(page, 'Change owner').click()
      await page.getByLabel('New owner').fill('dora')
      // The service receives the command, but the response is lost.
      await page.route('**/owner', async (route) => {
        await route.fetch()
        await route.abort()
      })
      await getSubmitButton(page).click()
      await page.getByRole('dialog').getByText('The service is unreachable').waitFor()
      await page.unroute('**/owner')
      await getSubmitButton(page).click()
      await page.getByText('The owner is dora.').waitFor()
      const { items } = (await setup.world.api('get', '/v1/rooms/asked/operations')).body
      expect(items.filter(({ parameters }: { parameters: { newOwner?: string } }) => parameters.newOwner === 'dora')).toHaveLength(1)
      await page.close()
    })

    it('transfers several rooms with one reason and shows the outcome of each', async () => {
      const { actAtVendor, setFaults } = createRoomSteps(setup.world)
      const listLiveBroadcasts = async () => (await setup.world.api('get', '/v1/broadcasts?owner=tired&status=live')).body.items
      const rooms = ['shift-1', 'shift-2', 'shift-3']
      for (const roomId of rooms) {
        await actAtVendor('create', roomId, { account: 'tired' })
      }
      await eventually(listLiveBroadcasts, (items) => items.length === rooms.length)
      // Destroy one room at the vendor without the ledger being notified.
      await setFaults({ drop: 1 })
      await actAtVendor('dissolve', 'shift-3', { account: 'tired' })
      await setFaults()
      const page = await openConsoleAs('support', setup, '/accounts/tired')
      const ownedRooms = page.getByRole('region', { name: 'Rooms owned now' })
      await ownedRooms.getByRole('checkbox', { name: 'shift-3' }).waitFor()
      await button(page, 'Select all').click()
      await button(page, 'Transfer 3 rooms').click()
      await page.getByLabel('New owner').fill('anna')
      await page.getByLabel('Reason').fill('end of the shift')
      await getSubmitButton(page).click()
      const getOutcome = (roomId: string, outcome: string) =>
        ownedRooms.getByRole('status').getByRole('paragraph').filter({ hasText: roomId }).getByText(outcome, { exact: true })
      await getOutcome('shift-1', 'confirmed').waitFor()
      await getOutcome('shift-2', 'confirmed').waitFor()
      await getOutcome('shift-3', 'rejected').waitFor()
      const { items } = (await setup.world.api('get', '/v1/operations?limit=3')).body
      expect(items.map(({ reason }: { reason: string }) => reason)).toEqual(rooms.map(() => 'end of the shift'))
      await ownedRooms.getByRole('checkbox', { name: 'shift-1' }).waitFor({ state: 'detached' })
      await page.close()
    })
  })
})
