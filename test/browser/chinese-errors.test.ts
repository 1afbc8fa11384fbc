import type { Page } from 'playwright-core'
import { beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, openConsoleAs, setUpBrowserAndService } from './console.js'

const viewport = { width: 390, height: 640 }

withRequiredPrograms(['chromium'], 'errors in Chinese', () => {
  describe("a support agent's dialogs, in Chinese on a phone", () => {
    const setup = setUpBrowserAndService({ REQUIRE_REASON: 'true' }, { importedAccounts: ['anna'] })
    let page: Page
    beforeAll(async () => {
      await createRoomSteps(setup.world).create('stage', { reason: 'setup' }).set('Prefer', 'wait=10').expect(200)
      page = await openConsoleAs('support', setup, '/rooms/stage')
      await page.setViewportSize(viewport)
      await page.evaluate(`localStorage.preferences = '{"language":"zh","zone":"utc"}'`)
      await page.reload()
    })
    beforeEach(() => page.keyboard.press('Escape'))

    const field = (label: string) => page.getByRole('dialog').getByLabel(label, { exact: true })
    const submit = async (action: string, values: Record<string, string>) => {
      await page.getByRole('button', { name: action, exact: true }).click()
      for (const [label, value] of Object.entries({ 原因: '测试', ...values })) {
        await field(label).fill(value)
      }
      await getSubmitButton(page).click()
    }
    const expectFieldError = async (label: string, message: string) => {
      const input = field(label).and(page.locator('[aria-invalid=true]:focus'))
      const error = page.locator(`[id="${await input.getAttribute('aria-describedby')}"]`)
      expect(await error.textContent()).toContain(message)
      const [inputBox, errorBox] = [(await input.boundingBox())!, (await error.boundingBox())!]
      expect(inputBox.y).toBeGreaterThan(0)
      expect(errorBox.y - inputBox.y - inputBox.height).toBeLessThan(12)
      expect(errorBox.y + errorBox.height).toBeLessThan(viewport.height)
      expect(await page.getByRole('dialog').innerText()).not.toMatch(/[a-z]+ [a-z]+|ToTake|curl/)
    }

    it.each([
      ['编辑房间', '名称', '100 字节', '长'.repeat(34)],
      ['编辑房间', '分类', '最多填写 3 项', '1，2，3，4'],
      ['编辑房间', '分类', '整数', '1，音乐'],
      ['编辑房间', '人数上限', '不能小于 1', '0'],
      ['编辑房间', '活动状态', '不能大于 2147483647', '9999999999'],
      ['变更房主', '新房主', '请填写', ''],
      ['变更房主', '新房主', '请填写', '  '],
      ['变更房主', '新房主', '没有这个账号', 'nobody'],
      ['解散房间', '输入 stage 以确认', '以确认', 'other'],
    ])('%s shows the error of %s below the field: %s', async (action, label, message, value) => {
      await submit(action, { [label]: value })
      await expectFieldError(label, message)
    })

    it('asks for a required reason, and removes the error when the user types', async () => {
      await submit('编辑房间', { 公告: '你好', 原因: '' })
      await expectFieldError('原因', '请填写')
      await expectAccessible(page)
      await field('原因').fill('主播要求')
      expect(await page.getByText('请填写').count()).toBe(0)
    })

    it('accepts full-width digits and separators', async () => {
      await submit('编辑房间', { 分类: '1，２、 3；', 人数上限: '５０' })
      await page.getByRole('status').getByText('已确认').waitFor()
      expect((await createRoomSteps(setup.world).getRoom('stage')).info).toMatchObject({ category: [1, 2, 3], maxMemberCount: 50 })
    })

    it("scrolls to the vendor's rejection, and sends a new command on the next attempt", async () => {
      const { setFaults } = createRoomSteps(setup.world)
      await setFaults({ failWith: 100026, commands: ['update_room_info'] })
      await page.getByRole('button', { name: '编辑房间' }).click()
      await field('原因').fill('测试')
      await field('名称').fill('新名称')
      await page.keyboard.press('Enter')
      const message = page.getByRole('dialog').getByRole('alert').getByText('敏感词')
      expect((await message.boundingBox())!.y).toBeLessThan(viewport.height - 40)

      await setFaults()
      await getSubmitButton(page).click()
      await page.getByRole('heading', { name: '新名称' }).waitFor()
    })

    it('expands a collapsed section that contains an error', async () => {
      await page.goto(`${setup.world.url}/rooms`)
      await submit('创建房间', { 房间号: 'stage' })
      await expectFieldError('房间号', '已被使用')
      const more = page.getByRole('dialog').getByText('更多')
      await more.click()
      await field('分类').fill('1.5')
      await more.click()
      await getSubmitButton(page).click()
      await expectFieldError('分类', '整数')
    })
  })
})
