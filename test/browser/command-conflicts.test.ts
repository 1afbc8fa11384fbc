import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps, type CommandKind } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'conflicts of commands', () => {
  describe('a command from the console', () => {
    const setup = setUpBrowserAndService()
    let steps: ReturnType<typeof createRoomSteps>
    beforeAll(() => void (steps = createRoomSteps(setup.world)))

    const confirm = (request) => request.set('Prefer', 'wait=10').expect(200)
    const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
    const playNextSong = (RoomId: string) =>
      setup.world
        .callback({
          CallbackCommand: 'Live.CallbackAfterSetMetadata',
          RoomId,
          Metadata: [{ Key: 'song', Value: crypto.randomUUID() }],
          EventTime: Date.now(),
        })
        .expect(200)
        .expect('Ledger-Position', /./)
    /** Returns the dialog's warning, or `sent` if the dialog closes. */
    const submit = async (page: Page): Promise<string> => {
      await getSubmitButton(page).click()
      const outcome = "document.querySelector('dialog') ? document.querySelector('dialog [role=alert]')?.textContent : 'sent'"
      await expect.poll(() => page.evaluate(outcome)).toBeDefined()
      return page.evaluate(outcome)
    }
    const openDialog = async (roomId: string, name: string) => {
      await confirm(steps.create(roomId))
      const page = await openConsoleAs('support', setup, `/rooms/${roomId}`)
      await click(page, name)
      return page
    }
    const rejectCommand = async (kind: CommandKind, roomId: string) => {
      await steps.setFaults({ failWith: { code: 100006, probability: 1 } })
      await steps.sendCommand(kind, roomId).expect(409)
      await steps.setFaults()
    }
    const openRetry = async (kind: CommandKind, roomId: string) => {
      const page = await openConsoleAs('support', setup, `/operations?roomId=${roomId}`)
      await click(page, 'Try again')
      if (kind === 'destroy-room') {
        await page.getByLabel('to confirm').fill(roomId)
      }
      return page
    }

    it.each([
      ['change-owner', { owner: 'ben' }],
      ['update-room', { info: { roomName: 'Second' } }],
      ['destroy-room', { status: 'destroyed' }],
    ])('warns before it retries %s on a room that has another owner by now', async (kind, result) => {
      await confirm(steps.create(kind))
      await rejectCommand(kind, kind)
      await confirm(steps.changeOwner(kind, 'dora'))
      const page = await openRetry(kind, kind)

      expect(await submit(page)).toContain('Its owner is now dora')

      expect(await page.getByRole('dialog').textContent()).toContain('The current owner of First is dora')
      expect(await steps.getRoom(kind)).toMatchObject({ owner: 'dora', status: 'active', pendingOperations: [] })
      await expectAccessible(page)
      const [request] = await Promise.all([page.waitForRequest((sent) => sent.method() !== 'GET'), click(page, 'Continue anyway')])
      expect(request.headers()['if-match']).toMatch(/^"\d+"$/)
      await expect.poll(() => steps.getRoom(kind)).toMatchObject(result)
    })

    it('warns before it retries on a room that has returned to the same owner', async () => {
      await confirm(steps.create('returned'))
      await rejectCommand('change-owner', 'returned')
      await confirm(steps.changeOwner('returned', 'dora'))
      await confirm(steps.changeOwner('returned', 'anna'))
      const page = await openRetry('change-owner', 'returned')

      const warning = await submit(page)

      expect(warning).toContain('It changed hands in the meantime')
      expect(warning).not.toContain('anna')
      expect(await steps.getRoom('returned')).toMatchObject({ owner: 'anna', pendingOperations: [] })
      await click(page, 'Continue anyway')
      await expect.poll(() => steps.getRoom('returned')).toMatchObject({ owner: 'ben' })
    })

    it('retries without a warning if the room changed hands only before the request', async () => {
      await confirm(steps.create('settled'))
      await confirm(steps.changeOwner('settled', 'dora'))
      await rejectCommand('change-owner', 'settled')

      expect(await submit(await openRetry('change-owner', 'settled'))).toBe('sent')
    })

    it('warns before it retries a destroy on the next broadcast of the same owner', async () => {
      await confirm(steps.create('reused'))
      await rejectCommand('destroy-room', 'reused')
      await confirm(steps.destroy('reused'))
      await confirm(steps.create('reused', { roomName: 'Next' }))

      const warning = await submit(await openRetry('destroy-room', 'reused'))

      expect(warning).toContain('Another broadcast has started')
      expect(warning).not.toContain('owner')
    })

    it.each(['create-room', 'change-owner'])('retries %s without a warning if the ledger does not know the room', async (kind) => {
      const roomId = `unknown-${kind}`
      if (kind !== 'create-room') {
        await steps.setFaults({ drop: 1 })
        await steps.actAtVendor('create', roomId)
      }
      await rejectCommand(kind, roomId)

      expect(await submit(await openRetry(kind, roomId))).toBe('sent')
    })

    it('ignores unrelated changes, including one that arrives just before the command', async () => {
      const page = await openDialog('karaoke', 'Change owner')
      await page.getByLabel('New owner').fill('ben')
      await playNextSong('karaoke')
      await confirm(steps.update('karaoke', { maxMemberCount: 70 }))
      await page.route('**/owner', (route) => playNextSong('karaoke').then(() => route.continue()), { times: 1 })

      expect(await submit(page)).toBe('sent')

      expect(await steps.getVendorRoom('karaoke')).toMatchObject({ owner: 'ben' })
    })

    it('names an edited field that someone else has changed, and nothing else', async () => {
      const page = await openDialog('edited', 'Edit room')
      await page.getByRole('dialog').getByLabel('Name', { exact: true }).fill('Mine')
      await confirm(steps.update('edited', { roomName: 'Theirs', maxMemberCount: 70 }))

      const warning = await submit(page)

      expect(warning).toContain('Name is now: Theirs')
      expect(warning).not.toMatch(/owner|70/)
    })

    it('holds back the one of several transfers whose room has another owner, and sends each once despite a new reason', async () => {
      await confirm(steps.create('kept', { owner: 'lena' }))
      await confirm(steps.create('taken', { owner: 'lena' }))
      const page = await openConsoleAs('support', setup, '/accounts/lena')
      await click(page, 'Select all')
      await click(page, 'Transfer 2 rooms')
      await page.getByLabel('New owner').fill('ben')
      await confirm(steps.changeOwner('taken', 'dora'))

      expect(await submit(page)).toContain('taken: Its owner is now dora')

      const readOwners = () => Promise.all(['kept', 'taken'].map(async (roomId) => (await steps.getRoom(roomId)).owner))
      await expect.poll(readOwners).toEqual(['ben', 'dora'])
      await page.getByLabel('Reason').fill('agreed with dora')
      await click(page, 'Continue anyway')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      await expect.poll(readOwners).toEqual(['ben', 'ben'])
      await expect.poll(() => page.getByRole('status').getByText('confirmed', { exact: true }).count()).toBe(2)
      expect((await setup.world.api('get', '/v1/rooms/kept/operations')).body.items).toHaveLength(2)
    })
  })
})
