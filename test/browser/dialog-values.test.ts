import type { Page } from 'playwright-core'
import { afterEach, beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsole, setUpBrowserAndService } from './console.js'
import { getButton } from './dialog-table.js'

withRequiredPrograms(['chromium'], "a dialog's values", () => {
  describe('a command', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    let steps: ReturnType<typeof createRoomSteps>
    beforeAll(() => void (steps = createRoomSteps(setup.world)))
    afterEach(() => steps.setFaults())
    const open = (path: string) => openConsole(setup.browser, setup.world, path)
    const confirm = (request) => request.set('Prefer', 'wait=10').expect(200)
    const readFields = (page: Page) =>
      page.locator('dialog :is(input, select, textarea)').evaluateAll((fields) => fields.map(({ name, value }) => [name, value]))
    const reject = async (roomId: string) => {
      await steps.setFaults({ failWith: { code: 100006, probability: 1 } })
      await steps.changeOwner(roomId, 'ben').send({ reason: 'T-1' }).set('On-Behalf-Of', 'carla').expect(409)
      await steps.setFaults()
    }

    it.each(['Transfer back to anna', 'Change owner', 'Edit room', 'Destroy room', 'Try again'])(
      'keeps the values of "%s" while a colleague changes the room',
      async (button) => {
        const roomId = button.replaceAll(' ', '-')
        await confirm(steps.create(roomId))
        await confirm(steps.changeOwner(roomId, 'mallory'))
        await reject(roomId)
        const page = await open(`/rooms/${roomId}`)
        await getButton(page, button).click()
        await getSubmitButton(page).waitFor()
        const fields = await readFields(page)

        await confirm(steps.update(roomId, { roomName: 'Theirs' }))
        await confirm(steps.changeOwner(roomId, 'anna'))

        await page.getByText('Transfer back to mallory').waitFor()
        expect(await readFields(page)).toEqual(fields)
      },
    )

    it('keeps every field in a retry, also if newer commands push its row off the page', async () => {
      await confirm(steps.create('busy'))
      await reject('busy')
      const page = await open('/rooms/busy')
      await getButton(page, 'Try again').click()
      await getSubmitButton(page).waitFor()

      for (let count = 1; count <= 11; count += 1) {
        await confirm(steps.update('busy', { notice: `Notice ${count}` }))
      }

      await page.locator('main').getByText('Try again').waitFor({ state: 'detached' })
      expect(Object.fromEntries(await readFields(page))).toEqual({ newOwner: 'ben', reason: 'T-1', onBehalfOf: 'carla' })
    })

    it('can undo an edit that is still pending, and names that edit', async () => {
      await confirm(steps.create('muted'))
      await confirm(steps.update('muted', { isMessageDisabled: false }))
      await steps.setFaults({ drop: 1 })
      await steps.update('muted', { isMessageDisabled: true }).expect(202)
      const page = await open('/rooms/muted')
      await getButton(page, 'Edit room').click()

      await page.locator('[name=isMessageDisabled]').selectOption('false')
      await getSubmitButton(page).click()

      await page.getByRole('dialog').getByText('Edit room, requested by all').waitFor()
      const [request] = await Promise.all([
        page.waitForRequest((sent) => sent.method() === 'PATCH'),
        getButton(page, 'Continue anyway').click(),
      ])
      expect(request.postDataJSON()).toEqual({ isMessageDisabled: false })
    })

    it('resends the failed part of a batch without overruling a colleague, and keeps the results', async () => {
      const roomIds = ['cut', 'moved', 'taken']
      for (const roomId of roomIds) {
        await confirm(steps.create(roomId, { owner: 'lena' }))
      }
      const page = await open('/accounts/lena')
      await page.getByRole('checkbox', { name: 'taken' }).waitFor()
      await getButton(page, 'Select all').click()
      await getButton(page, 'Transfer 3 rooms').click()
      await page.getByLabel('New owner').fill('ben')
      await confirm(steps.changeOwner('taken', 'dora'))
      const json = { type: '/problems/vendor-away', title: 'Vendor away', status: 503, detail: 'Nothing was written.' }
      await page.route('**/cut/owner', (route) => route.fulfill({ status: 503, json }), { times: 1 })
      await getSubmitButton(page).click()
      await page
        .getByRole('dialog')
        .getByText(/The room is unchanged. Vendor away/)
        .waitFor()
      expect(await page.getByText('Nothing was written').count()).toBe(0)

      await getButton(page, 'Resend only the 1 that failed').click()

      await page.getByText('The transfer of these rooms is not complete').waitFor({ state: 'detached' })
      await page.getByText('taken: Its owner is now dora').waitFor()
      await expect
        .poll(() => Promise.all(roomIds.map(async (roomId) => (await steps.getRoom(roomId)).owner)))
        .toEqual(['ben', 'ben', 'dora'])
      await getButton(page, 'Cancel').click()
      await page.getByRole('status').getByRole('link', { name: 'moved' }).click()
      await page.getByText('The owner is ben.').waitFor()
      await page.goBack()
      const results = page.getByRole('region', { name: 'Rooms owned now' }).getByText('confirmed', { exact: true })
      await expect.poll(() => results.count()).toBe(2)
    })

    it('says that a created room existed already, and rejects an ID that no URL can contain', async () => {
      await confirm(steps.create('twice', { seatTemplate: 'VideoDynamicGrid9Seats' }))
      const page = await open('/rooms')
      await getButton(page, 'Create room').click()
      await page.locator('[name=owner]').fill('anna')
      await page.locator('[name=roomId]').fill('..')
      await getSubmitButton(page).click()
      await page.getByText('Must not be . or ..').waitFor()

      await page.locator('[name=roomId]').fill('twice')
      await getSubmitButton(page).click()

      await expect.poll(() => page.locator('#main').textContent()).toContain('The room already existed')
    })

    it('shows a transfer that the vendor accepted without effect as only possible', async () => {
      await confirm(steps.create('unmoved'))
      await steps.setFaults({ acceptWithoutEffect: 1, commands: ['change_room_owner'] })
      await steps.waitForOutcome((await steps.changeOwner('unmoved', 'neo').expect(202)).body.operationId)

      const page = await open('/rooms/unmoved')

      await page.getByRole('table', { name: 'Owner trail' }).waitFor()
      const transfers = page.getByRole('table', { name: 'History' }).getByRole('row', { name: /neo/ })
      await transfers.first().waitFor()
      expect((await transfers.allTextContents()).filter((text) => !/possible/i.test(text))).toEqual([])
      expect(await page.getByText('Transfer back').count()).toBe(0)
    })

    it("asks before a consumer's new position skips waiting events", async () => {
      const readLag = async () => (await setup.world.api('get', '/v1/consumers/billing')).body.lag
      await setup.world.api('put', '/v1/consumers/billing').send({ from: 'now' }).expect(201)
      await confirm(steps.create('billed'))
      await expect.poll(readLag).toBeGreaterThan(0)
      const page = await open('/feed')
      await getButton(page, 'Set position').click()
      await page.getByLabel('Continue from').fill('now')

      await getSubmitButton(page).click()

      await page.getByText('will not get the waiting events').waitFor()
      await page.keyboard.press('Enter')
      await page.getByText('will not get the waiting events').waitFor({ state: 'detached' })
      expect(await page.evaluate('document.activeElement.name')).toBe('to')
      await page.keyboard.press('Enter')
      await page.getByText('will not get the waiting events').waitFor()
      expect(await readLag()).toBeGreaterThan(0)
      await getButton(page, 'Yes, skip them').click()
      await expect.poll(readLag).toBe(0)
    })

    it("does not erase an account while a live room's title has it, because the room's end would bring the name back", async () => {
      await confirm(steps.create('titled', { owner: 'lena_host', roomName: 'lena_host live tonight' }))
      await confirm(steps.changeOwner('titled', 'ben'))
      const page = await open('/accounts/lena_host')

      await getButton(page, 'Erase this account').click()

      await page.getByRole('dialog').getByRole('alert').getByRole('link', { name: 'titled' }).waitFor()
      await page.getByLabel(/^Reason/).fill('A request')
      await page.getByLabel('Type lena_host to confirm').fill('lena_host')
      expect(await getSubmitButton(page).isDisabled()).toBe(true)
    })

    it('names the create in the history, although a check confirmed it', async () => {
      await steps.setFaults({ drop: 1 })
      await steps.waitForOutcome((await steps.create('unannounced')).body.operationId)

      const history = (await open('/rooms/unannounced')).getByRole('table', { name: 'History' })

      await expect.poll(() => history.locator('tbody tr').first().textContent()).toContain('Room created')
    })

    it('names the destroy in the history, although a check confirmed it', async () => {
      await confirm(steps.create('silent'))
      await steps.setFaults({ drop: 1 })
      await steps.waitForOutcome((await steps.destroy('silent')).body.operationId)

      const history = (await open('/rooms/silent')).getByRole('table', { name: 'History' })

      await expect.poll(() => history.locator('tbody tr').first().textContent()).toContain('Room destroyed')
    })
  })
})
