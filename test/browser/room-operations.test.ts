import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { isFullTestRun } from '../support/runner/random-cases.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsole, openConsoleAs, setUpBrowserAndService } from './console.js'
import { createKeyboardDriver, mouseDriver, type InputDriver } from './input-drivers.js'

withRequiredPrograms(['chromium'], 'room operations in the console', () => {
  describe('the console, when managing rooms', () => {
    const setup = setUpBrowserAndService({ CONFIRMATION_TIMEOUT_MS: '1000' })

    const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
    const region = (page: Page, name: string) => page.getByRole('region', { name })
    const waitForStatus = (page: Page, text: string) => page.getByRole('status').getByText(text).first().waitFor()

    const drivers = [
      ['only the keyboard', createKeyboardDriver],
      ['a mouse', () => mouseDriver],
    ] as const
    it.each(isFullTestRun ? drivers : drivers.slice(0, 1))(
      'lets an operator find, change, and destroy a room with %s',
      async (name, createDriver) => {
        const roomId = `day-${name.length}`
        const { create, actAtVendor, setFaults } = createRoomSteps(setup.world)
        await create(roomId, { roomName: `Evening ${name}` })
          .set('Prefer', 'wait=10')
          .expect(200)
        const page = await openConsole(setup.browser, setup.world, '/rooms')
        const driver: InputDriver = createDriver(page)
        const submitDialog = async (action: string, fields: Readonly<Record<string, string>>) => {
          await driver.press(button(page, action))
          for (const [label, text] of Object.entries(fields)) {
            await driver.type(page.getByRole('dialog').getByLabel(label), text)
          }
          const submitButton = page.getByRole('dialog').getByRole('button', { name: action, exact: true })
          expect(await submitButton.innerText()).toBe(action)
          await driver.press(submitButton)
        }

        // Find the room.
        await driver.type(page.getByRole('searchbox', { name: 'Search rooms' }), `evening ${name}`)
        await driver.press(page.getByRole('table').getByRole('link', { name: roomId }))

        // Change the owner and wait for the vendor's confirmation.
        await submitDialog('Change owner', { 'New owner': 'ben', Reason: 'anna is ill' })
        await waitForStatus(page, 'confirmed')
        await region(page, 'Owner trail').getByText('anna is ill').waitFor()
        expect(await region(page, 'Owner trail').getByRole('row').allTextContents()).toEqual([
          expect.stringContaining('Owner'),
          expect.stringMatching(/^ben.*Ongoing/),
          expect.stringMatching(/^anna/),
        ])

        // Rename the room.
        await submitDialog('Edit room', { Name: 'Night show' })
        await page.getByRole('heading', { name: 'Night show', level: 1 }).waitFor()

        // View the room at the time it was created.
        const { items } = (await setup.world.api('get', `/v1/rooms/${roomId}/owners`)).body
        await driver.type(page.getByLabel('At', { exact: true }), items[0].since)
        await driver.press(button(page, 'Show'))
        await page.getByText('the owner was anna').waitFor()
        await driver.press(button(page, 'Back to now'))
        await page.getByText('The owner is ben').waitFor()

        // Lose a callback, then recover the change by checking with the vendor.
        await setFaults({ drop: 1 })
        await actAtVendor('transferOwner', roomId, { account: 'ben', newOwner: 'carla' })
        await driver.press(button(page, 'Check with the vendor'))
        await page.getByText('The vendor had newer data').waitFor()
        await page.getByText('The owner is carla').waitFor()

        // Retry a command that the vendor accepted but did not apply.
        await setFaults({ acceptWithoutEffect: 1, commands: ['change_room_owner'] })
        await submitDialog('Change owner', { 'New owner': 'dora' })
        await waitForStatus(page, 'The vendor returned OK, but the room does not show the change.')
        await setFaults()
        await driver.press(page.getByRole('status').getByRole('button', { name: 'Try again' }))
        await driver.press(page.getByRole('dialog').getByRole('button', { name: 'Change owner' }))
        await page.getByText('The owner is dora').waitFor()

        // Destroy the room.
        await submitDialog('Destroy room', { [`Type ${roomId} to confirm`]: roomId })
        await page.getByText('The room has been destroyed. Its last owner was dora.').waitFor()
        for (const action of ['Change owner', 'Edit room', 'Destroy room']) {
          expect([action, await button(page, action).count()]).toEqual([action, 0])
        }
        await page.close()
      },
    )

    it("updates seven open tabs despite the browser's limit of six connections per host", async () => {
      const { create, changeOwner } = createRoomSteps(setup.world)
      await create('watched').set('Prefer', 'wait=10').expect(200)
      const firstPage = await openConsoleAs('developer', setup, '/rooms/watched')
      const otherPages = await Promise.all(Array.from({ length: 6 }, () => firstPage.context().newPage()))
      await Promise.all(otherPages.map((page) => page.goto(firstPage.url())))
      const pages = [firstPage, ...otherPages]
      const waitForTextOnAllPages = (text: string) => Promise.all(pages.map((page) => page.getByText(text).waitFor()))
      await waitForTextOnAllPages('The owner is anna.')
      await changeOwner('watched', 'ben').set('Prefer', 'wait=10').expect(200)
      await waitForTextOnAllPages('The owner is ben.')
      await Promise.all(pages.map((page) => page.close()))
    })
  })
})
