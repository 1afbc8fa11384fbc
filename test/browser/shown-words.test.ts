import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { adminAccount } from '../support/service/test-settings.js'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'

/** A shorter table has no search box. */
const roomCount = 32

const search = async (page: Page, text: string): Promise<string[]> => {
  await page.getByRole('main').getByRole('searchbox').last().fill(text)
  await page.locator('.table-tools [aria-live]').waitFor()
  return page.getByRole('table').last().locator('tbody tr[data-index]').allInnerTexts()
}

withRequiredPrograms(['chromium'], "a table's search", () => {
  describe("a table's search", () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    beforeAll(async () => {
      const steps = createRoomSteps(setup.world)
      const confirm = (request) => request.set('Prefer', 'wait=30').expect(200)
      // These rows come last, so the table has not rendered them when the search starts.
      await confirm(steps.create('muted'))
      await confirm(steps.update('muted', { isMessageDisabled: true }))
      await confirm(steps.create('unclear'))
      await steps.setFaults({ acceptThenTimeout: 1, commands: ['destroy_room'] })
      await confirm(steps.destroy('unclear'))
      await steps.setFaults()
      await steps.destroy('absent').expect(404)
      const transfer = { CallbackCommand: 'Live.CallbackAfterChangeOwner', OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla' }
      const start = Date.now() - 3_600_000
      await sendCallbacks(setup.world, buildCreateCallback('gapped', 'anna', start), {
        ...transfer,
        RoomId: 'gapped',
        EventTime: start + 1,
      })
      await confirm(steps.create('hall'))
      for (let index = 0; index < roomCount; index += 1) {
        await confirm(steps.changeOwner('hall', `host_${index}`))
      }
    })

    it.each([
      ['auditor', '/audit/commands', 'Messages disabled: Yes', /muted/],
      ['auditor', '/audit/commands', 'doubtful', /unclear/],
      ['auditor', '/audit/commands', 'absent Unknown', /absent/],
      ['auditor', '/audit/commands', 'true muted edit', /muted/],
      ['analyst', '/operations', 'Messages disabled', /muted/],
      ['auditor', '/audit/owner-changes', 'not reported gapped inferred', /gapped/],
      ['auditor', '/audit/people?person=all', 'rejected', /absent/],
      ['analyst', '/rooms/hall', 'Owner: host_30 → host_31', /host_31/],
    ] as const)('lets the %s search %s for "%s"', async (role, path, text, row) => {
      const page = await openConsoleAs(role, setup, path)
      await page.getByRole('table').getByText('host_31').last().waitFor()

      await expect.poll(() => search(page, text)).toEqual([expect.stringMatching(row)])
    })

    it('finds the Chinese words of a command, and no longer the English ones', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/commands')
      await switchToChinese(page)
      const [row] = await search(page, 'muted true')
      const words = row!.match(/\p{Script=Han}{2,}/gu)!

      expect(words.length).toBeGreaterThan(2)
      expect(await search(page, `muted ${words.join(' ')}`)).toEqual([row])
      expect(await search(page, 'Messages disabled')).toEqual([])
    })

    it('does not match a number against the times of commands', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/commands')
      const year = (await page.locator('tbody time').first().getAttribute('datetime'))!.slice(0, 4)

      expect(await search(page, year)).toEqual([])
    })

    it('sends no request for the rows that it reads', async () => {
      const page = await openConsoleAs('investigator', setup)
      const urls = new Set<string>()
      page.on('request', (request) => request.url().includes('/v1/operations/') && urls.add(request.url()))
      await page.goto(`${setup.world.url}/accounts/${adminAccount}?tab=events`)

      expect(await search(page, 'changed the owner to host_31')).toHaveLength(1)
      await page.getByText('all changed the owner from host_30').waitFor()
      expect(urls.size).toBeLessThan(roomCount)
    })
  })
})
