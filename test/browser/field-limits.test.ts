import type { Locator } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'

/** Playwright inserts the text as a paste does, so `maxlength` would cut it. */
const expectPastedWhole = async (field: Locator, text: string) => {
  await field.fill(text)
  expect(await field.inputValue()).toBe(text)
}

withRequiredPrograms(['chromium'], 'the limits of fields', () => {
  describe('a field with a limit', () => {
    const setup = setUpBrowserAndService()
    beforeAll(async () => {
      const { world } = setup
      const start = Date.now() - 3_600_000
      await createRoomSteps(world).prepare('change-owner', 'hall')
      await sendCallbacks(world, buildCreateCallback('odd', 'anna', start), {
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        RoomId: 'odd',
        OriginalOwner_Account: 'ben',
        CurrentOwner_Account: 'carla',
        EventTime: start + 1000,
      })
      await world
        .api('post', '/v1/coverage')
        .send({ from: new Date(start), to: new Date(start + 600_000), reason: 'The proxy was down' })
        .expect(201)
    })

    it.each([
      ['Change owner', 'support', '/rooms/hall', 'reason', 500, 'characters', { newOwner: 'ben' }],
      ['Destroy room', 'support', '/rooms/hall', 'reason', 500, 'characters', { confirm: 'hall' }],
      ['Create webhook', 'developer', '/webhooks', 'name', 64, 'characters', {}],
      ['Resolve', 'operator', '/coverage', 'reason', 500, 'characters', {}],
      ['Erase this account', 'operator', '/accounts/ben', 'reason', 1024, 'bytes', { confirm: 'ben' }],
      ['Place hold', 'counsel', '/audit/legal-holds', 'reason', 2000, 'bytes', { roomId: 'hall' }],
    ] as const)('keeps a longer text in "%s", and names the limit', async (action, role, path, name, limit, unit, otherValues) => {
      const page = await openConsoleAs(role, setup, path)
      await page.getByRole('button', { name: action }).first().click()
      for (const [field, value] of Object.entries({ ...otherValues, [name]: 'x'.repeat(limit + 1) })) {
        await expectPastedWhole(page.getByRole('dialog').locator(`[name=${field}]`), value)
      }
      await getSubmitButton(page).click()
      await page.getByRole('dialog').getByText(`Must be at most ${limit} ${unit}.`).waitFor()
    })

    it('keeps a longer review note, and names the limit', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/anomalies')
      await page.getByRole('checkbox', { name: 'odd: The owner changed' }).check()
      await expectPastedWhole(page.getByLabel('Review note'), 'x'.repeat(501))
      await page.keyboard.press('Enter')
      await page.getByText('Must be at most 500 characters.').waitFor()
      await expectAccessible(page)
    })

    it('sends nothing above the limit, and records the longest reason that the API accepts', async () => {
      const reason = '长😀❤️x'.repeat(125)
      const page = await openConsoleAs('support', setup, '/rooms/hall')
      await switchToChinese(page)
      const sentReasons: string[] = []
      page.on('request', (request) => request.method() === 'PUT' && sentReasons.push(request.postDataJSON().reason))
      await page.getByRole('button', { name: '变更房主' }).click()
      await page.getByLabel('新房主').fill('dora')
      await expectPastedWhole(page.getByLabel('原因'), `${reason}x`)
      await getSubmitButton(page).click()
      await page.getByText('最多 500 个字符').waitFor()

      await expectPastedWhole(page.getByLabel('原因'), ` ${reason} `)
      await getSubmitButton(page).click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })

      expect(sentReasons).toEqual([reason])
      expect((await setup.world.api('get', '/v1/rooms/hall/operations')).body.items[0].reason).toBe(reason)
    })
  })
})
