import type { Page } from 'playwright-core'
import { describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'

withRequiredPrograms(['chromium'], 'command dialogs', () => {
  describe('a command dialog', () => {
    const setup = setUpBrowserAndService({ CONFIRMATION_TIMEOUT_MS: '600000' })
    const openDialog = async (roomId: string, name: string): Promise<Page> => {
      const page = await openConsoleAs('support', setup, `/rooms/${roomId}`)
      await page.getByRole('button', { name, exact: true }).click()
      return page
    }
    const submit = async (page: Page) => {
      const [request] = await Promise.all([page.waitForRequest((sent) => sent.method() !== 'GET'), getSubmitButton(page).click()])
      return { body: request.postDataJSON(), key: request.headers()['idempotency-key'], status: (await request.response())!.status() }
    }

    it('sends only the edited fields, and keeps the line breaks of a notice', async () => {
      const steps = createRoomSteps(setup.world)
      await steps.create('rules', { roomName: 'Two\nlines' }).set('Prefer', 'wait=10').expect(200)
      await steps.update('rules', { notice: 'Rule 1: be kind\r\n2: no ads' }).set('Prefer', 'wait=30').expect(200)

      const first = await openDialog('rules', 'Edit room')
      await first.locator('[name=maxMemberCount]').fill('50')
      expect((await submit(first)).body).toEqual({ maxMemberCount: 50 })
      await expect.poll(async () => (await steps.getRoom('rules')).info.maxMemberCount).toBe(50)

      const second = await openDialog('rules', 'Edit room')
      await second.getByLabel('Notice', { exact: true }).fill('Be kind\nNo ads')
      expect((await submit(second)).body).toEqual({ notice: 'Be kind\nNo ads' })
      await Promise.all([first.close(), second.close()])
    })

    it("does not overwrite another person's command that was sent while it was open", async () => {
      const steps = createRoomSteps(setup.world)
      await steps.prepare('change-owner', 'contested')
      const page = await openDialog('contested', 'Change owner')
      await page.getByLabel('New owner').fill('carla')
      await steps.setFaults({ drop: 1 })
      await steps.changeOwner('contested', 'ben').expect(202)
      await steps.setFaults()

      expect((await submit(page)).status).toBe(412)

      await page.getByText('Someone else has sent a command for this room').waitFor()
      expect(await steps.getVendorRoom('contested')).toMatchObject({ owner: 'ben' })
      await page.close()
    })

    it("shows the vendor's rejection in both languages, without the advice that programs get", async () => {
      const steps = createRoomSteps(setup.world)
      await steps.prepare('destroy-room', 'ended')
      await steps.setFaults({ failWith: 100006, commands: ['destroy_room'] })
      onTestFinished(() => steps.setFaults())
      const { body: problem } = await steps.destroy('ended').set('Idempotency-Key', 'of-a-program').expect(409)
      expect(problem.detail).toContain('use a new Idempotency-Key')
      const page = await openConsoleAs('support', setup, '/rooms/ended')
      const expectRejection = async (name: string) => {
        await page.getByRole('button', { name }).click()
        await page.locator('[name=confirm]').fill('ended')
        await submit(page)
        const message = await page.getByRole('dialog').getByRole('alert').textContent()
        expect(message).toContain(problem.vendor.errorInfo)
        expect(message).not.toMatch(/key/i)
      }

      await expectRejection('Destroy room')
      await switchToChinese(page)
      await expectRejection('解散房间')
    })

    it.each([
      ['vendor-throttled', 429, 'Nothing was changed'],
      ['not-as-requested', 409, 'inconclusive'],
      ['accepted-but-not-done', 502, 'does not show the change'],
      ['retry-outdated', 409, 'not sent again'],
      ['operation-removed', 409, 'not sent again'],
      ['precondition-failed', 412, 'Check the room'],
      ['store-unavailable', 503, 'may or may not have taken effect'],
      ['issuer-unavailable', 503, 'Could not reach the identity provider'],
      ['drift-not-held', 409, 'Review it again'],
      ['no-gap-to-resolve', 409, 'wait until it has ended'],
      ['account-in-use', 409, 'in use in these rooms: hall, stage'],
    ])('explains %s in its own words, however the service words its advice', async (type, status, explanation) => {
      const page = await openConsoleAs('support', setup, '/rooms')
      const json = { type: `/problems/${type}`, status, title: 'Failed', detail: 'Send another header.', roomIds: ['hall', 'stage'] }
      await page.route('**/v1/rooms', (route) => route.fulfill({ status, json }))
      await page.getByRole('button', { name: 'Create room' }).click()
      await page.locator('[name=roomId]').fill('never')
      await submit(page)

      const message = await page.getByRole('dialog').getByRole('alert').textContent()
      expect(message).toContain(explanation)
      expect(message).not.toContain(json.detail)
    })

    it('keeps its key after the vendor throttled the command, and takes a new one after a rejection', async () => {
      const steps = createRoomSteps(setup.world)
      await steps.prepare('change-owner', 'busy')
      const page = await openDialog('busy', 'Change owner')
      await page.getByLabel('New owner').fill('carla')
      const submitWithFault = async (code: number) => {
        await steps.setFaults({ failWith: { code, probability: 1 } })
        return submit(page)
      }

      const throttled = await submitWithFault(70050)
      const rejected = await submitWithFault(100006)
      await steps.setFaults()
      const accepted = await submit(page)

      expect([throttled.status, rejected.status, accepted.status < 300]).toEqual([429, 409, true])
      expect([rejected.key === throttled.key, accepted.key === rejected.key]).toEqual([true, false])
      await page.close()
    })
  })
})
