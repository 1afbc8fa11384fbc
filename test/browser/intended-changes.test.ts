import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsole, openConsoleAs, setUpBrowserAndService } from './console.js'
import { getButton } from './dialog-table.js'

withRequiredPrograms(['chromium'], 'unintended changes', () => {
  describe('the console', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    let steps: ReturnType<typeof createRoomSteps>
    beforeAll(() => void (steps = createRoomSteps(setup.world)))
    const open = (path: string) => openConsole(setup.browser, setup.world, path)
    const confirm = (request) => request.set('Prefer', 'wait=10').expect(200)
    const expectInDialog = (page: Page, text: string) =>
      expect.poll(() => page.getByRole('dialog').allTextContents()).toEqual([expect.stringContaining(text)])

    it("stays signed out, although another key's link was opened during the session", async () => {
      const page = await open('/keys')
      await page.goto(`${setup.world.url}/rooms#key=${setup.world.readerSecret}`)
      const signIns = []
      page.on('request', (request) => request.method() === 'POST' && signIns.push(request.url()))
      await page.getByRole('button', { name: /^Signed in as/ }).click()

      await getButton(page, 'Sign out').click()

      await expect.poll(() => page.getByLabel('API key').count()).toBe(1)
      await page.getByLabel('API key').fill('x')
      expect(signIns).toEqual([])
    })

    it('says that signing out or a search has failed', async () => {
      const page = await open('/keys')
      await page.route(/\/session$|\/v1\/search/, (route) => route.abort())
      await page.getByRole('search').getByRole('searchbox').fill('hall')
      await page.keyboard.press('Enter')
      await page.getByRole('search').getByText('The service is unreachable').waitFor()
      await page.getByRole('button', { name: /^Signed in as/ }).click()
      await getButton(page, 'Sign out').click()

      await expect.poll(() => page.locator('#viewer').textContent()).toContain('The service is unreachable')
    })

    it.each([
      ['a colleague', 'Someone else has sent a command'],
      ['the user', 'You have already sent a command'],
    ])('warns of a transfer by %s that was unconfirmed before the dialog opened', async (sender, warning) => {
      const roomId = `pending-${sender.length}`
      await confirm(steps.create(roomId))
      await steps.setFaults({ drop: 1 })
      onTestFinished(() => steps.setFaults())
      await steps.changeOwner(roomId, 'ben').expect(202)
      const page = await (sender === 'the user' ? open(`/rooms/${roomId}`) : openConsoleAs('support', setup, `/rooms/${roomId}`))
      await page.getByRole('status').getByText('accepted', { exact: true }).waitFor()
      await getButton(page, 'Change owner').click()
      await page.getByLabel('New owner').fill('dora')

      await getSubmitButton(page).click()

      await expectInDialog(page, warning)
      expect(await steps.getVendorRoom(roomId)).toMatchObject({ owner: 'ben' })
      await getButton(page, 'Continue anyway').click()
      await expect.poll(() => steps.getVendorRoom(roomId)).toMatchObject({ owner: 'dora' })
    })

    it('warns again about a field that the first warning did not name', async () => {
      await confirm(steps.create('shared'))
      const page = await open('/rooms/shared')
      await getButton(page, 'Edit room').click()
      await page.locator('[name=roomName]').fill('Mine')
      await confirm(steps.update('shared', { roomName: 'Theirs', notice: 'Their notice' }))
      await expect.poll(() => steps.getRoom('shared')).toMatchObject({ info: { notice: 'Their notice' } })
      await getSubmitButton(page).click()
      await expectInDialog(page, 'Name is now: Theirs')

      await page.locator('[name=notice]').fill('My notice')
      await getButton(page, 'Continue anyway').click()

      await expectInDialog(page, 'Notice is now: Their notice')
    })

    it('warns before it retries a create whose room has been live since', async () => {
      await steps.setFaults({ failWith: { code: 100006, probability: 1 } })
      await steps.create('revived').expect(409)
      await steps.setFaults()
      await confirm(steps.create('revived'))
      await confirm(steps.destroy('revived'))
      const page = await open('/operations?roomId=revived')

      await getButton(page, 'Try again').click()
      await getSubmitButton(page).click()

      await expectInDialog(page, 'The room changed')
      expect(await steps.getRoom('revived')).toMatchObject({ status: 'destroyed' })
    })

    it('rejects a name, a reason, and a note of spaces', async () => {
      const page = await open('/rooms/shared')
      await getButton(page, 'Edit room').click()
      await page.locator('[name=roomName]').fill('   ')
      await getSubmitButton(page).click()
      await expectInDialog(page, 'Enter more than spaces')

      const review = await setup.world
        .api('post', '/v1/audit/anomalies/reviews')
        .send({ note: '  ', eventIds: ['1'] })
        .expect(400)
      expect(review.body.violations).toEqual({ note: [{ code: 'isNotBlank' }] })
      await setup.world.api('post', '/v1/legal-holds').send({ roomId: 'shared', reason: '  ' }).expect(400)
    })

    it('keeps the zone that another tab has chosen', async () => {
      const first = await open('/keys')
      const second = await first.context().newPage()
      await second.goto(`${setup.world.url}/keys`)
      onTestFinished(() => first.evaluate('localStorage.removeItem("preferences")'))
      for (const [page, label, value] of [
        [first, 'Time zone', 'Asia/Kolkata'],
        [second, 'Language', 'zh'],
      ] as const) {
        await page.getByRole('button', { name: /^Signed in as/ }).click()
        await page.getByLabel(label).selectOption(value)
      }

      await expect
        .poll(async () => JSON.parse(await first.evaluate('localStorage.preferences')))
        .toEqual({ language: 'zh', zone: 'Asia/Kolkata' })
    })

    it('shows a hold on the page of its account, and says if a colleague has released it first', async () => {
      const { holdId } = (await setup.world.api('post', '/v1/legal-holds').send({ account: 'anna', reason: 'Case 1' }).expect(201)).body
      const page = await open('/accounts/anna')
      await page.locator('.notice', { hasText: 'A legal hold covers this account' }).getByRole('link').click()
      await getButton(page, 'Release').click()
      await page.getByLabel('Reason').fill('Mine')
      await setup.world.api('post', `/v1/legal-holds/${holdId}/release`).send({ reason: 'Theirs' }).expect(200)

      await getSubmitButton(page).click()

      await expectInDialog(page, 'Your reason was not recorded.')
    })

    it.each([
      ['2099-01-01 10:00', 'Must not be in the future.'],
      ['4070944800000', 'Must not be in the future.'],
      [' 4070944800000 ', 'Must not be in the future.'],
      ['2099-01-01T10:00+08', 'Must not be in the future.'],
      ['2025-10-26 02:30', 'Add its offset: 2025-10-26 02:30+02:00 or 2025-10-26 02:30+01:00.'],
      ['last week', 'Enter start, now, a cursor, or a time such as'],
    ])('explains why a consumer cannot continue from %s, and skips nothing', async (position, message) => {
      await setup.world.api('put', '/v1/consumers/reader').send({ from: 'start' })
      const page = await open('/feed')
      await page.evaluate(`localStorage.preferences = '{"language":"en","zone":"Europe/Berlin"}'`)
      onTestFinished(() => page.evaluate('localStorage.removeItem("preferences")'))
      await page.reload()
      await getButton(page, 'Set position').click()
      await page.getByLabel('Continue from').fill(position)

      await getSubmitButton(page).click()

      await expectInDialog(page, message)
      expect((await setup.world.api('get', '/v1/consumers/reader')).body.lag).toBeGreaterThan(0)
    })
  })
})
