import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms, findProgramPath } from '../support/runner/required-programs.js'
import { startReceiver } from '../support/servers/receiver.js'
import { startRoomReceiver } from '../support/servers/room-receiver.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { expectAccessible, getSubmitButton, openConsole, switchToChinese } from './console.js'

withRequiredPrograms(['chromium'], 'webhooks and status pages', () => {
  describe('the console, on the webhook and status pages', () => {
    let browser: TestBrowser
    let world: World
    let receiver: Awaited<ReturnType<typeof startReceiver>>
    beforeAll(async () => {
      browser = await startBrowser(findProgramPath('chromium')!)
      receiver = await startReceiver(({ body }) => (body.includes('always-fails') ? 500 : 204))
      world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
    })
    afterAll(async () => {
      await browser.close()
      await world.close()
      await receiver.close()
    })

    it('creates, tests, pauses, and deletes a webhook, and skips an event that keeps failing', async () => {
      const page = await openConsole(browser, world, '/webhooks')
      const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
      await press('Create webhook')
      await page.getByLabel('Name').fill('warehouse')
      await page.getByLabel('Endpoint URL').fill(receiver.url)
      await expectAccessible(page)
      await getSubmitButton(page).click()
      expect(await page.getByText(/^whsec_/).textContent()).toMatch(/^whsec_\S{40,}$/)
      expect(await page.getByText('previous secret').count()).toBe(0)
      await press('Send test event')
      await page.getByRole('status').getByText('Delivered').waitFor()
      await page.screenshot({ path: 'test-results/webhook-made.png' })
      await press('Close')

      await createRoomSteps(world).create('always-fails').set('Prefer', 'wait=10').expect(200)
      await page.getByRole('table', { name: 'Blocked rooms' }).getByText('always-fails').waitFor()
      await page.getByRole('link', { name: 'Health', exact: true }).click()
      await page
        .getByRole('status')
        .getByText(/^Running, but webhook warehouse has been failing since [0-2]\d:[0-5]\d UTC$/)
        .waitFor()
      await page.getByRole('link', { name: /^webhook warehouse has been failing/ }).click()
      await page.getByRole('row', { name: 'warehouse' }).getByRole('button', { name: 'Manage', exact: true }).click()
      await press('Send test event')
      await page.getByRole('status').getByText('Delivered').waitFor()
      await expectAccessible(page)
      await page.screenshot({ path: 'test-results/webhook-managed.png' })
      const isNextEventDelivered = () => receiver.deliveries.some(({ body }) => body.includes('"revision":1'))
      await press('Skip event')
      await page.getByRole('alert').getByText('will never get the oldest waiting event of always-fails').waitFor()
      expect(isNextEventDelivered()).toBe(false)
      await press('Yes, skip it')
      await eventually(isNextEventDelivered)
      await press('Pause')
      await page.getByRole('button', { name: 'Resume' }).waitFor()
      await page.getByText('Delete', { exact: true }).click()
      await press('Delete warehouse')
      await page.getByText('No webhooks yet.').waitFor()
      await world.api('get', '/v1/webhooks/warehouse').expect(404)
      await page.close()
    })

    it.each([
      {
        language: 'English',
        manage: 'Manage',
        section: 'Move to a new URL',
        field: 'New URL',
        move: 'Move webhook',
        moved: 'Events are now sent to',
      },
      { language: 'Chinese', manage: '管理', section: '迁移到新的 URL', field: '新的 URL', move: '迁移 Webhook', moved: '事件现在发送到' },
    ])('moves a webhook with a blocked room to a new URL, in $language', async ({ language, ...labels }) => {
      const roomId = `always-fails-${language}`
      const path = `/v1/webhooks/${language}`
      await world.api('put', path).send({ url: receiver.url, roomId, from: 'now' }).expect(201)
      onTestFinished(async () => void (await world.api('delete', path).expect(204)))
      await createRoomSteps(world).create(roomId).set('Prefer', 'wait=10').expect(200)
      await eventually(async () => (await world.api('get', path)).body.waitingRooms.length === 1)
      const newReceiver = await startRoomReceiver()
      const newUrl = `${newReceiver.url}?token=${'0123456789abcdef'.repeat(8)}`
      const page = await openConsole(browser, world, '/webhooks')
      if (language === 'Chinese') {
        await switchToChinese(page)
      }
      const dialog = page.getByRole('dialog')
      const moveTo = async (url: string): Promise<void> => {
        await dialog.getByLabel(labels.field).fill(url)
        await dialog.getByRole('button', { name: labels.move }).click()
      }
      await page.getByRole('row', { name: language }).getByRole('button', { name: labels.manage, exact: true }).click()
      await dialog.getByText(labels.section).click()

      await moveTo(newReceiver.url.replace('http:', 'ftp:'))
      await dialog.locator('[aria-invalid=true]').waitFor()
      expect((await world.api('get', path)).body.url).toBe(receiver.url)
      await moveTo(newUrl)

      await dialog.getByRole('status').getByText(`${labels.moved} ${newUrl}`).waitFor()
      await expectAccessible(page)
      expect(await dialog.evaluate((element) => element.scrollWidth - element.clientWidth)).toBe(0)
      await page.screenshot({ path: `test-results/webhook-moved-${language}.png` })
      await page.keyboard.press('Escape')
      await page.getByRole('row', { name: newUrl }).waitFor()
      await expect.poll(() => newReceiver.getRevisionsByRoom()[roomId]?.slice(0, 2)).toEqual([0, 1])
    })

    it.each([
      {
        language: 'English',
        create: 'Create webhook',
        manage: 'Manage',
        headers: 'Headers',
        replace: 'Replace headers',
        remove: 'Remove headers',
        confirm: 'Yes, remove them',
        line: 'Line 2',
      },
      {
        language: 'Chinese',
        create: '创建 Webhook',
        manage: '管理',
        headers: '请求头',
        replace: '替换请求头',
        remove: '移除请求头',
        confirm: '确认移除',
        line: '第 2 行',
      },
    ])('sets, replaces, and removes headers, and shows only their names, in $language', async ({ language, ...labels }) => {
      const name = `gated-${language}`
      const path = `/v1/webhooks/${name}`
      onTestFinished(async () => void (await world.api('delete', path).expect(204)))
      const gateway = await startRoomReceiver()
      const readSentHeaders = async () => {
        await world.api('post', `${path}/test`).expect(200)
        return gateway.deliveries.at(-1)!.headers
      }
      const page = await openConsole(browser, world, '/webhooks')
      if (language === 'Chinese') {
        await switchToChinese(page)
      }
      const dialog = page.getByRole('dialog')
      const field = dialog.locator('textarea:visible')
      const press = (label: string) => dialog.getByRole('button', { name: label, exact: true }).click()
      await page.getByRole('button', { name: labels.create }).click()
      await dialog.locator('[name=name]').fill(name)
      await dialog.locator('[name=url]').fill(gateway.url)
      await field.fill('Authorization: Bearer first-token')
      await press(labels.create)
      await page.getByText(/^whsec_/).waitFor()
      expect(await readSentHeaders()).toHaveProperty('authorization', 'Bearer first-token')
      await page.keyboard.press('Escape')

      await page.getByRole('row', { name }).getByRole('button', { name: labels.manage, exact: true }).click()
      await dialog.getByText(labels.headers, { exact: true }).click()
      await dialog.getByText(/authorization$/).waitFor()
      await field.fill('X-Key: second-token\nno colon')
      await press(labels.replace)
      await dialog.getByText(labels.line).waitFor()
      await field.fill('Host: second-token')
      await press(labels.replace)
      await dialog.locator('.input-error').getByText('"Host"').waitFor()
      await field.fill('X-Key: second-token')
      await press(labels.replace)
      await dialog.getByText(/x-key$/).waitFor()

      expect(await readSentHeaders()).toHaveProperty('x-key', 'second-token')
      expect((await page.content()) + (await field.inputValue())).not.toMatch(/(first|second)-token/)
      await expectAccessible(page)
      await page.screenshot({ path: `test-results/webhook-headers-${language}.png` })
      await press(labels.remove)
      await press(labels.confirm)
      await expect.poll(async () => (await world.api('get', path)).body.headerNames).toEqual([])
    })

    it('moves a webhook with headers to another origin only with new headers, or with none', async () => {
      const path = '/v1/webhooks/relocated'
      await world
        .api('put', path)
        .send({ url: receiver.url, from: 'now', headers: { 'X-Former': 'a' } })
        .expect(201)
      onTestFinished(async () => void (await world.api('delete', path).expect(204)))
      const other = await startRoomReceiver()
      const page = await openConsole(browser, world, '/webhooks')
      const dialog = page.getByRole('dialog')
      const moveTo = async (url: string): Promise<void> => {
        await dialog.getByLabel('New URL').fill(url)
        await dialog.getByRole('button', { name: 'Move webhook' }).click()
      }
      const readWebhook = async () => (await world.api('get', path)).body
      await page.getByRole('row', { name: 'relocated' }).getByRole('button', { name: 'Manage', exact: true }).click()
      await dialog.getByText('Move to a new URL').click()

      await moveTo(other.url)
      await dialog.locator('.input-error').getByText('another origin').waitFor()
      await dialog.getByLabel('Headers for the new receiver').fill('X-Other: b')
      await moveTo(other.url)
      await dialog.getByText(`Events are now sent to ${other.url}`).waitFor()
      expect(await readWebhook()).toMatchObject({ url: other.url, headerNames: ['x-other'] })

      await dialog.getByLabel('Drop the current headers').check()
      await moveTo(receiver.url)
      await expect.poll(readWebhook).toMatchObject({ url: receiver.url, headerNames: [] })
    })

    it('shows the remedies for 100 blocked rooms without scrolling, above the buttons that drop events', async () => {
      let status = 404
      const broken = await startReceiver(() => status)
      const path = '/v1/webhooks/blocked'
      await world.api('put', path).send({ url: broken.url, from: 'now' }).expect(201)
      onTestFinished(async () => {
        await world.api('delete', path).expect(204)
        await broken.close()
      })
      for (let number = 0; number < 100; number += 1) {
        await world.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: `blocked-${number}`, EventTime: Date.now() })
      }
      await eventually(async () => (await world.api('get', path)).body.waitingRooms.length === 100)
      const page = await openConsole(browser, world, '/webhooks')
      await page.setViewportSize({ width: 1_280, height: 600 })
      const dialog = page.getByRole('dialog')

      await page.getByRole('button', { name: 'Manage', exact: true }).click()

      const firstSkip = (await dialog.getByRole('button', { name: 'Skip event' }).first().boundingBox())!
      for (const label of ['Retry now', 'Move to a new URL', 'Headers']) {
        const { y, height } = (await dialog.getByText(label, { exact: true }).boundingBox())!
        expect(y, label).toBeGreaterThan(0)
        expect(y + height, label).toBeLessThan(Math.min(600, firstSkip.y))
      }
      await page.screenshot({ path: 'test-results/webhook-blocked.png' })
      status = 204
      await dialog.getByRole('button', { name: 'Retry now' }).click()
      await expect.poll(async () => (await world.api('get', path)).body.lag).toBe(0)
    })

    it("lists a write to a webhook in its requester's activity, without calling it denied", async () => {
      await world.api('put', '/v1/webhooks/audited').send({ url: receiver.url, from: 'now' }).expect(201)
      await world.api('delete', '/v1/webhooks/audited').expect(204)

      const page = await openConsole(browser, world, '/audit/people?person=all')

      const row = page.getByRole('row', { name: 'Request to the webhook audited' }).first()
      expect(await row.textContent()).toMatch(/^(?!.*denied).*DELETE \/v1\/webhooks/i)
    })

    it('counts recent callbacks and lists them with their room', async () => {
      await createRoomSteps(world).create('reported').set('Prefer', 'wait=10').expect(200)
      const page = await openConsole(browser, world, '/callbacks')
      await page.getByText(/^[1-9]\d* callbacks? in the last hour \([1-9]\d* in the last 5 minutes\)$/).waitFor()
      const [, newestRow] = await page.getByRole('table', { name: 'Recent callbacks' }).getByRole('row').allTextContents()
      expect(newestRow).toMatch(/Live\.CallbackAfterCreateRoom.*reported.*Recorded.*\d\.\d s/)
      await page.close()
    })

    it('shows when the service became unreachable, marks the data as stale, and recovers automatically', async () => {
      const page = await openConsole(browser, world, '/health')
      const healthyStatus = page.getByRole('status').getByText('Healthy', { exact: true })
      await healthyStatus.waitFor()
      await page.route(/\/(v1|health)\//, (route) => route.abort())
      await page.getByText(/^Unreachable since [0-2]\d:[0-5]\d UTC$/).waitFor()
      await page.getByText(/^Showing data from .+ UTC\.$/).waitFor()
      await healthyStatus.waitFor()
      await page.unrouteAll()
      await page.getByRole('banner').getByText('Healthy', { exact: true }).waitFor()
      await page.getByText(/^Showing data from/).waitFor({ state: 'detached' })
      await page.close()
    })
  })
})
