import type { Locator } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'the point-in-time view', () => {
  describe('the point-in-time view of a room with two ended broadcasts', () => {
    const setup = setUpBrowserAndService()
    /** When the first broadcast ended. */
    let endedAt: string
    beforeAll(async () => {
      const { create, changeOwner, destroy, getRoom } = createRoomSteps(setup.world)
      const confirm = (request: ReturnType<typeof create>) => request.set('Prefer', 'wait=10').expect(200)
      await confirm(create('twice'))
      await confirm(changeOwner('twice', 'ben'))
      await confirm(destroy('twice'))
      endedAt = (await getRoom('twice')).destroyedAt
      await confirm(create('twice', { owner: 'carla' }))
      await confirm(destroy('twice'))
    })

    const open = (search = '') => openConsoleAs('analyst', setup, `/rooms/twice${search}`)
    const getTimeBeforeEnd = () => new Date(Date.parse(endedAt) - 1).toISOString()

    it('names the last owner of the destroyed room', async () => {
      const page = await open()
      await page.getByText('The room has been destroyed. Its last owner was carla.').waitFor()
      await page.close()
    })

    it("shows the first broadcast's owner history for a time within that broadcast", async () => {
      const page = await open(`?at=${getTimeBeforeEnd()}`)
      await page.getByText('the owner was ben.').waitFor()
      await page.getByRole('table', { name: 'Owner trail' }).getByRole('link', { name: 'ben' }).first().waitFor()
      await page.goto(`${setup.world.url}/rooms/twice?at=${endedAt}`)
      await page.getByText('the room had already been destroyed. Its last owner was ben.').waitFor()
      await page.close()
    })

    it.each(['at', 'knownAt'])('explains that the room was not yet known if %s is before its first event', async (name) => {
      const page = await open(`?${name}=2020-01-01`)
      await page.getByText('This room was not yet known at that time').waitFor()
      await page.getByText('You are viewing this room at an earlier time').waitFor()
      await page.getByRole('button', { name: 'Back to now' }).click()
      await page.getByText('Its last owner was carla.').waitFor()
    })

    it("offers to go to the room's first event if the selected time is earlier", async () => {
      const page = await open('?at=2020-01-01')
      await page.getByText(/^Its first event occurred on \d+ \w+ \d{4}/).waitFor()
      await page.getByRole('button', { name: 'Go to first event' }).click()
      await page.getByText('the owner was anna.').waitFor()
    })

    it('accepts a time in the format that the page displays', async () => {
      const page = await open()
      const displayedTime = await page.getByRole('table', { name: 'Owner trail' }).locator('time').first().innerText()
      await page.getByLabel('At', { exact: true }).fill(displayedTime)
      await page.getByRole('button', { name: 'Show', exact: true }).click()
      await page.waitForURL((url) => Date.parse(url.searchParams.get('at') ?? '') === Date.parse(displayedTime))
    })

    it('keeps a one-second ownership period visible on a one-day timeline', async () => {
      const startedAt = Date.now() - 86_400_000
      const sendCallback = (command: string, offsetMs: number, body: object) =>
        setup.world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: startedAt + offsetMs, ...body }).expect(200)
      await sendCallback('CreateRoom', 0, { RoomInfo: { RoomId: 'brief', Owner_Account: 'maya' } })
      await sendCallback('ChangeOwner', 60_000, { RoomId: 'brief', OriginalOwner_Account: 'maya', CurrentOwner_Account: 'mallory' })
      await sendCallback('ChangeOwner', 61_000, { RoomId: 'brief', OriginalOwner_Account: 'mallory', CurrentOwner_Account: 'maya' })
      const page = await openConsoleAs('analyst', setup, '/rooms/brief')
      const lane = page.getByRole('list', { name: 'Owners over time' }).getByRole('listitem').filter({ hasText: 'mallory' })
      await lane.getByText('1 s').waitFor()
      expect((await lane.locator('i').boundingBox())!.width).toBeGreaterThanOrEqual(6)
    })

    it('shows a time range for a change that was found by reconciliation', async () => {
      const { create, actAtVendor, setFaults, reconcile } = createRoomSteps(setup.world)
      await create('found').set('Prefer', 'wait=10').expect(200)
      await setFaults({ drop: 1 })
      await actAtVendor('transferOwner', 'found', { newOwner: 'ben' })
      await reconcile('found').expect(200)
      await setFaults()
      const page = await openConsoleAs('analyst', setup, '/rooms/found')
      const change = page.getByRole('table', { name: 'History' }).getByRole('row', { name: 'Owner changed' })
      expect(await change.innerText()).toMatch(/between .+ and /)
      await page.close()
    })

    it('uses different colors for consecutive owners and shows a late, superseded change without strikethrough', async () => {
      const startedAt = Date.now() - 60_000
      const sendCallback = (command: string, offsetMs: number, body: object) =>
        setup.world
          .callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: startedAt + offsetMs, Operator_Account: 'maya', ...body })
          .expect(200)
      const rename = (offsetMs: number, RoomName: string) =>
        sendCallback('UpdateRoomInfo', offsetMs, { RoomInfo: { RoomId: 'handed', RoomName } })
      await sendCallback('CreateRoom', 0, { RoomInfo: { RoomId: 'handed', RoomType: 'Live', Owner_Account: 'maya' } })
      await sendCallback('ChangeOwner', 20_000, { RoomId: 'handed', OriginalOwner_Account: 'maya', CurrentOwner_Account: 'ana' })
      await rename(40_000, 'Second name')
      await rename(30_000, 'First name')
      const page = await openConsoleAs('analyst', setup, '/rooms/handed')
      const lateChange = page
        .getByRole('table', { name: 'History' })
        .getByRole('listitem')
        .filter({ hasText: 'superseded by a newer value' })
      expect(await lateChange.textContent()).toContain('First name')
      const readStyles = (items: Locator, name: string) =>
        items.evaluateAll(
          (elements, property) => elements.map((item) => item.ownerDocument.defaultView!.getComputedStyle(item).getPropertyValue(property)),
          name,
        )
      expect(await readStyles(lateChange, 'text-decoration-line')).toEqual(['none'])
      const segments = page.getByRole('list', { name: 'Owners over time' }).getByRole('listitem')
      await segments.nth(1).waitFor()
      expect(await segments.locator('.cut').allTextContents()).toEqual(['maya', 'ana'])
      expect(new Set(await readStyles(segments.locator('i'), 'background-color')).size).toBe(2)
      await page.close()
    })

    it('reports an invalid time in the URL and shows the current state', async () => {
      const page = await open('?at=soon')
      await page.getByText('Enter a time such as').waitFor()
      await page.getByText('Its last owner was carla.').waitFor()
      await page.close()
    })
  })
})
