import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createThrottleSteps } from '../support/steps/throttle-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

const region = (page: Page, name: string) => page.getByRole('region', { name, exact: true })
const readRows = async (page: Page, name: string): Promise<string[]> => {
  const rows = region(page, name).locator('tbody tr:has(strong)')
  await rows.first().waitFor()
  return rows.allTextContents()
}
const readPeople = async (page: Page, name: string) => (await readRows(page, name)).map((row) => /agent-\d/.exec(row)?.[0])

withRequiredPrograms(['chromium'], "a past broadcast's page", () => {
  describe('the page of a room with several broadcasts, for support', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    beforeAll(async () => {
      const { create, changeOwner, destroy, sendRejected } = createThrottleSteps(setup.world)
      for (const life of [1, 2, 3]) {
        const asAgent = (request) => request.set('On-Behalf-Of', `agent-${life}`).set('Prefer', 'wait=10')
        await asAgent(create('stage')).expect(200)
        await sendRejected(() => asAgent(changeOwner('stage', 'ben')), { code: 100002, status: 422 })
        await asAgent(destroy('stage')).expect(200)
      }
    })

    it('limits the history and the operations to the linked broadcast, and follows the picker', async () => {
      const page = await openConsoleAs('support', setup, '/rooms/stage?life=2')
      expect(await readPeople(page, 'History')).toEqual(Array(3).fill('agent-2'))
      expect(await region(page, 'Current state').textContent()).toContain('belongs to broadcast 3. You have selected broadcast 2')
      await expectAccessible(page)

      for (const life of ['2', '1', '3']) {
        await page.getByRole('combobox', { name: 'Broadcast' }).selectOption(life)
        for (const name of ['History', 'Operations']) {
          await region(page, name).getByText(`Broadcast ${life}`).waitFor()
          await expect.poll(() => readPeople(page, name)).toEqual(Array(3).fill(`agent-${life}`))
        }
      }
    })

    it.each(['', '?life=all'])("covers the whole room at /rooms/stage%s, and names each event's broadcast", async (search) => {
      const page = await openConsoleAs('support', setup, `/rooms/stage${search}`)

      const destroys = (await readRows(page, 'History')).filter((row) => row.includes('Room destroyed'))

      expect(destroys.map((row) => /Broadcast (\d)/.exec(row)?.[1])).toEqual(['3', '2', '1'])
      expect(await region(page, 'Operations').textContent()).toContain('All broadcasts')
    })

    it("finds a broadcast behind a page of the next one's events, and shows only what its destroy changed", async () => {
      const start = Date.now() - 3_600_000
      const create = buildCreateCallback('busy', 'anna', start)
      const renames = Array.from({ length: 210 }, (_, index) => ({
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        RoomInfo: { RoomId: 'busy', RoomName: `Song ${index}` },
        EventTime: start + 70_000 + index,
      }))
      await sendCallbacks(
        setup.world,
        { ...create, RoomInfo: { ...create.RoomInfo, Notice: 'Hello' } },
        { ...buildDestroyCallback('busy', start + 60_000), RoomInfo: { RoomId: 'busy', Notice: 'Goodbye', IsUnlimitedRoomEnabled: false } },
        buildCreateCallback('busy', 'ben', start + 65_000),
        ...renames,
      )
      expect((await setup.world.api('get', '/v1/rooms/busy')).body.info.roomName).toBe('Song 209')

      const rows = await readRows(await openConsoleAs('support', setup, '/rooms/busy?life=1'), 'History')

      expect(rows).toEqual([expect.stringMatching(/Room destroyed.*Hello → Goodbye/), expect.stringContaining('Room created')])
      expect(rows[0]).not.toContain('Unlimited')
    })
  })
})
