import type { Page } from 'playwright-core'
import { describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'

withRequiredPrograms(['chromium'], 'transfers of many rooms', () => {
  describe('a transfer of many rooms', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    const prepareRooms = async (owner: string, count: number, faults: object): Promise<Page> => {
      const { create, setFaults } = createRoomSteps(setup.world)
      for (let index = 0; index < count; index += 1) {
        await create(`${owner}_${index}`, { owner }).set('Prefer', 'wait=30').expect(200)
      }
      await setFaults(faults)
      onTestFinished(() => setFaults())
      return openConsoleAs('support', setup, `/accounts/${owner}`)
    }
    const transferAll = async (page: Page): Promise<void> => {
      await page.getByRole('button', { name: /^(Select all|全选)$/ }).click()
      await page.getByRole('button', { name: /^(Transfer|转让) \d+/ }).click()
      await page.getByLabel(/New owner|新房主/).fill('ben')
      await getSubmitButton(page).click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }

    it('reads each operation at most once, although the callbacks take several polls to arrive', async () => {
      const roomCount = 20
      const page = await prepareRooms('agency', roomCount, { delayMs: 3_000 })
      const readUrls: string[] = []
      page.on('request', (request) => request.url().includes('/v1/operations/') && readUrls.push(request.url()))

      await transferAll(page)

      await expect.poll(() => page.getByRole('status').getByText('confirmed', { exact: true }).count()).toBe(roomCount)
      expect(readUrls.length).toBe(new Set(readUrls).size)
    })

    it.each([
      ['en', /Nothing was changed\. 70107 \w+/],
      ['zh', /70107 服务商处没有这个账号/],
    ])("shows the vendor's code and message for each rejected room (%s)", async (language, message) => {
      const page = await prepareRooms(language, 2, { failWith: 70107, commands: ['change_room_owner'] })
      if (language === 'zh') {
        await switchToChinese(page)
      }

      await transferAll(page)

      const lines = page.getByRole('status').getByRole('paragraph')
      await lines.nth(1).waitFor()
      expect(await lines.allTextContents()).toEqual([expect.stringMatching(message), expect.stringMatching(message)])
    })
  })
})
