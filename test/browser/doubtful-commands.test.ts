import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'

const doubts = {
  en: 'Doubtful: the room is as requested, but someone else may have changed it.',
  zh: '存疑：房间已符合请求，但可能是其他人更改的。',
}

withRequiredPrograms(['chromium'], 'doubtful commands', () => {
  describe('a failed transfer that the host then made', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    beforeAll(async () => {
      const steps = createRoomSteps(setup.world)
      await steps.prepare('change-owner', 'show')
      await steps.setFaults({ failWith: 100001, commands: ['change_room_owner', 'get_room_info'] })
      const { body } = await steps.changeOwner('show', 'ben').set('On-Behalf-Of', 'staff-17').expect(202)
      await steps.actAtVendor('transferOwner', 'show', { newOwner: 'ben' })
      await steps.setFaults()
      await steps.waitForOutcome(body.operationId)
      await steps.changeOwner('show', 'carla').set('On-Behalf-Of', 'staff-17').set('Prefer', 'wait=30').expect(200)
    })

    it.each([
      ['analyst', '/rooms/show'],
      ['analyst', '/operations'],
      ['auditor', '/audit/people?person=staff-17'],
      ['auditor', '/audit/commands'],
    ] as const)('is the only doubtful row that the %s sees at %s, in both languages', async (role, path) => {
      const page = await openConsoleAs(role, setup, path)
      const listDoubtfulRows = (doubt: string) => page.getByRole('row').filter({ hasText: doubt }).allInnerTexts()
      await page.getByText('confirmed', { exact: true }).first().waitFor()
      expect(await listDoubtfulRows(doubts.en)).toEqual([expect.stringContaining('New owner: ben')])

      await switchToChinese(page)
      await expect.poll(() => listDoubtfulRows(doubts.zh)).toEqual([expect.stringContaining('ben')])
    })
  })
})
