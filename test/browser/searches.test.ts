import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'

/** More than the first page of an audit list. */
const transferCount = 205
const reasons = ['Ticket OPS-2718', 'Ticket 4711', ...Array(12).fill('Ticket BULK-1'), ...Array(8).fill('Ticket BULK-2')]

withRequiredPrograms(['chromium'], "the console's searches", () => {
  describe('a search in the console', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    beforeAll(async () => {
      const { create, changeOwner } = createRoomSteps(setup.world)
      for (const roomId of ['live_147110', ...Array.from({ length: 10 }, (_, index) => `hall_${index}`)]) {
        await create(roomId).set('Prefer', 'wait=30').expect(200)
      }
      for (let index = 0; index < transferCount; index += 1) {
        const transfer = changeOwner(`hall_${index % 10}`, `host_${index}`).send({ reason: reasons[index] ?? 'Shift change' })
        await transfer.set('Prefer', 'wait=30').expect(200)
      }
    })

    describe('in the top bar', () => {
      const suggest = async (page: Page, text: string) => {
        await page.getByRole('search').getByRole('searchbox').fill(text)
        return page.getByRole('search').getByRole('list')
      }

      it('names reasons among the things that it has searched', async () => {
        const page = await openConsoleAs('analyst', setup, '/overview')
        expect(await (await suggest(page, 'OPS-9999')).innerText()).toMatch(/No results.*reasons.*“OPS-9999”/s)
        await switchToChinese(page)
        expect(await (await suggest(page, 'OPS-9999')).innerText()).toMatch(/没有结果.*原因.*“OPS-9999”/s)
      })

      it.each([
        ['BULK-1', ['There are more operations with this text in their reason. The table on the Operations page has all of them.']],
        ['BULK-2', []],
        ['hall_', ['There are more rooms that match. View all']],
        ['host_20', []],
      ])('says whether %s has more matches than it lists', async (text, notes) => {
        const suggestions = await suggest(await openConsoleAs('analyst', setup, '/overview'), text)
        await suggestions.waitFor()

        expect(await suggestions.getByText('There are more').allTextContents()).toEqual(notes)
        await expectAccessible(suggestions.page())
      })

      it('stays open on Enter if the text is in a reason and in one room ID', async () => {
        const page = await openConsoleAs('analyst', setup, '/operations')
        const suggestions = await suggest(page, '4711')
        await suggestions.waitFor()
        const response = page.waitForResponse(/\/v1\/search\?/)
        await page.keyboard.press('Enter')
        await (await response).finished()

        await suggest(page, 'OPS-2718')
        await page.keyboard.press('Enter')
        await page.getByRole('region', { name: 'Selected operation' }).getByText('Ticket OPS-2718').waitFor()
        await page.goBack()
        expect(new URL(page.url()).pathname).toBe('/operations')
      })
    })

    it('says that a field suggests only some of the matching accounts', async () => {
      const page = await openConsoleAs('analyst', setup, '/rooms')
      await page.getByLabel('Owner', { exact: true }).fill('host_')
      const suggestions = page.getByRole('list', { name: 'Suggestions' })

      expect(await suggestions.innerText()).toContain('There are more matches.')
      expect(await suggestions.getByRole('button').count()).toBe(8)
    })

    it.each([
      ['auditor', '/audit/owner-changes'],
      ['auditor', '/audit/commands'],
      ['auditor', '/audit/people?person=all'],
      ['analyst', '/operations'],
    ] as const)('lets the %s find a ticket beyond the first page of %s', async (role, path) => {
      const page = await openConsoleAs(role, setup, path)
      await page.getByRole('table').waitFor()
      const searchBox = page.getByRole('main').getByRole('searchbox')
      expect(await searchBox.count()).toBe(1)

      await searchBox.fill('ops-2718')
      await page.getByText('1 row', { exact: true }).waitFor()
      expect(await page.locator('tbody tr').allInnerTexts()).toEqual([expect.stringContaining('Ticket OPS-2718')])
      await searchBox.fill('OPS-9999')
      await page.getByText('The search covers').waitFor()
    })

    it('says that a table has searched only its first rows, and that a download and a printout differ from the list', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/owner-changes')
      await page.getByRole('table').waitFor()
      const searchBox = page.getByRole('main').getByRole('searchbox')
      expect(await searchBox.count()).toBe(1)

      await searchBox.fill('Shift')
      await page.getByText('183 matches in the first 200 rows. There may be more.').waitFor()
      await page.getByText('A download also has the rows that this search hides.').waitFor()
      await expectAccessible(page)
      await page.setViewportSize({ width: 390, height: 800 })
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
      await page.emulateMedia({ media: 'print' })
      await page.getByText('This printout has only the rows that contain “Shift”.').waitFor()
    })
  })
})
