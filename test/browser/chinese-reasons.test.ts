import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { expectAccessible, getSubmitButton, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'
import { getButton } from './dialog-table.js'

withRequiredPrograms(['chromium'], 'reasons in Chinese', () => {
  describe("the service's reasons in Chinese", () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })

    it('say why callbacks were rejected or quarantined', async () => {
      const { world } = setup
      await fetch(`${world.url}/callbacks/live?SdkAppid=1`, { method: 'POST', body: '{}' })
      await world.callback({ CallbackCommand: 'Live.CallbackAfterSomethingNew' }).expect(200)
      await world.callback({ CallbackCommand: 'Live.CallbackAfterChangeOwner', RoomId: 'hall' }).expect(200)
      await world
        .callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', RoomInfo: JSON.parse(`${'['.repeat(200)}${']'.repeat(200)}`) })
        .expect(200)
      const page = await openConsoleAs('operator', setup, '/callbacks')

      await switchToChinese(page)

      await expect
        .poll(async () => (await page.locator('td.text').allInnerTexts()).map((text) => text.split('\n')[0]))
        .toEqual([
          '回调缺少 SdkAppid，或属于另一个应用。',
          '未知的回调类型。',
          '以下字段缺失或无效：CurrentOwner_Account',
          '正文不是 JSON 对象、含有重复的键，或嵌套层级过深。',
        ])
      await expectAccessible(page)
    })

    it.each([
      ['https://user:secret@example.com/events', '不能包含用户名或密码'],
      ['http://example.com/events', '必须以 https:// 开头'],
      ['https://localhost/events', '不能指向内网'],
    ])('say why a webhook cannot send to %s', async (url, message) => {
      const page = await openConsoleAs('developer', setup, '/webhooks')
      await switchToChinese(page)
      await getButton(page, '创建 Webhook').click()
      await page.locator('dialog [name=name]').fill('crm')
      await page.locator('dialog [name=url]').fill(url)

      await getSubmitButton(page).click()

      await expect.poll(() => page.getByRole('dialog').innerText()).toContain(message)
    })
  })
})
