import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { needing } from '../support/needing.js'
import { isAll } from '../support/random-cases.js'
import { stepsIn } from '../support/steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'
import { createKeyboardDriver, mouseDriver, type InputDriver } from './input-drivers.js'

needing(['chromium'], "an operator's day in a browser", () => {
  describe("an operator's day", () => {
    const given = setUpBrowserAndService({ CONFIRMATION_TIMEOUT_MS: '1000' })

    const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
    const region = (page: Page, name: string) => page.getByRole('region', { name })
    const progress = (page: Page, text: string) => page.getByRole('status').getByText(text).first().waitFor()

    const allHands = [
      ['the keyboard alone', createKeyboardDriver],
      ['a mouse', () => mouseDriver],
    ] as const
    it.each(isAll ? allHands : allHands.slice(0, 1))('with %s: from finding a room to destroying it', async (name, handsOn) => {
      const roomId = `day-${name.length}`
      const { create, act, faults } = stepsIn(given.world)
      await create(roomId, { roomName: `Evening ${name}` })
        .set('Prefer', 'wait=10')
        .expect(200)
      const page = await openConsole(given.browser, given.world)
      const hands: InputDriver = handsOn(page)
      const send = async (action: string, fields: Readonly<Record<string, string>>) => {
        await hands.press(button(page, action))
        for (const [label, text] of Object.entries(fields)) {
          await hands.type(page.getByRole('dialog').getByLabel(label), text)
        }
        const sending = page.getByRole('dialog').getByRole('button', { name: 'Send' })
        expect(await sending.innerText()).toBe(action)
        await hands.press(sending)
      }

      // Finds it.
      await hands.type(page.getByRole('searchbox', { name: 'Search rooms' }), `evening ${name}`)
      await hands.press(page.getByRole('table').getByRole('link', { name: roomId }))

      // Gives it to another owner, and sees the vendor confirm it.
      await send('Change owner', { 'New owner': 'ben', Reason: 'anna is ill' })
      await progress(page, 'confirmed')
      await region(page, 'Owner trail').getByText('anna is ill').waitFor()
      expect(await region(page, 'Owner trail').getByRole('row').allTextContents()).toEqual([
        expect.stringContaining('Owner'),
        expect.stringMatching(/^ben.*Still/),
        expect.stringMatching(/^anna/),
      ])

      // Renames it.
      await send('Edit room', { Name: 'Night show' })
      await page.getByRole('heading', { name: 'Night show', level: 1 }).waitFor()

      // Looks back to when it began.
      const { items } = (await given.world.api('get', `/v1/rooms/${roomId}/owners`)).body
      await hands.type(page.getByLabel('At', { exact: true }), items[0].since)
      await hands.press(button(page, 'Look'))
      await page.getByText('the owner was anna').waitFor()
      await hands.press(button(page, 'Back to now'))
      await page.getByText('The owner is ben').waitFor()

      // A callback is lost: the vendor is asked, and its answer stands in the trail.
      await faults({ drop: 1 })
      await act('transferOwner', roomId, { account: 'ben', newOwner: 'carla' })
      await hands.press(button(page, 'Check with the vendor'))
      await page.getByText('The vendor had newer data').waitFor()
      await page.getByText('The owner is carla').waitFor()

      // The vendor says OK and does nothing.
      await faults({ acceptWithoutEffect: 1, commands: ['change_room_owner'] })
      await send('Change owner', { 'New owner': 'dora' })
      await progress(page, 'The vendor said OK and did not do it.')
      await faults()
      await hands.press(page.getByRole('status').getByRole('button', { name: 'Try again' }))
      await hands.press(page.getByRole('dialog').getByRole('button', { name: 'Change owner' }))
      await page.getByText('The owner is dora').waitFor()

      // Ends it.
      await send('Destroy room', { [`Type ${roomId} to confirm`]: roomId })
      await page.getByText('The room is destroyed. Its last owner was dora.').waitFor()
      for (const action of ['Change owner', 'Edit room', 'Destroy room']) {
        expect([action, await button(page, action).count()]).toEqual([action, 0])
      }
      await page.close()
    })

    it('given seven windows, more than a browser has connections to a service, when a room changes, then each shows it', async () => {
      const { create, giveTo } = stepsIn(given.world)
      await create('watched').set('Prefer', 'wait=10').expect(200)
      const first = await openConsole(given.browser, given.world, '/rooms/watched')
      const others = await Promise.all(Array.from({ length: 6 }, () => first.context().newPage()))
      await Promise.all(others.map((page) => page.goto(first.url())))
      const pages = [first, ...others]
      const allShow = (text: string) => Promise.all(pages.map((page) => page.getByText(text).waitFor()))
      await allShow('The owner is anna.')
      await giveTo('watched', 'ben').set('Prefer', 'wait=10').expect(200)
      await allShow('The owner is ben.')
      await Promise.all(pages.map((page) => page.close()))
    })
  })
})
