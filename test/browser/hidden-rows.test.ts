import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsoleAs, setUpBrowserAndService } from './console.js'

const listIds = (prefix: string, count: number): string[] => Array.from({ length: count }, (_, index) => `${prefix}_${index}`)
const search = (page: Page, table: string, text: string) => page.getByRole('searchbox', { name: `Search ${table}` }).fill(text)
const hoursAgo = (hours: number): number => Date.now() - hours * 3_600_000

withRequiredPrograms(['chromium'], 'actions on all rows', () => {
  describe('an action on all rows of a table with a search', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    const listItems = async (path: string) => (await setup.world.api('get', path).expect(200)).body.items

    describe('on Anomalies', () => {
      beforeAll(async () => {
        const roomIds = [...listIds('drill', 3), ...listIds('trial', 2), ...listIds('show', 31)]
        await sendCallbacks(setup.world, ...roomIds.map((roomId) => buildCreateCallback(roomId, 'anna', hoursAgo(1))))
      })
      const review = async (page: Page, note: string): Promise<string[]> => {
        await page.getByLabel('Review note').fill(note)
        await page.getByRole('button', { name: /^Mark .*as reviewed$/ }).click()
        await page.getByLabel('Review note').waitFor({ state: 'detached' })
        const reviewed = await listItems('/v1/audit/anomalies?reviewed=true')
        return reviewed.flatMap(({ roomId, reviews }) => (reviews[0].note === note ? [roomId] : [])).toSorted()
      }

      it('keeps the note and the selection through several searches', async () => {
        const page = await openConsoleAs('auditor', setup, '/audit/anomalies')
        await search(page, 'Anomalies', 'drill_0')
        await page.getByRole('checkbox', { name: /^drill_0/ }).check()
        await page.getByLabel('Review note').fill('Two rooms')
        await search(page, 'Anomalies', 'trial_0')
        await page.getByLabel('Review note').waitFor({ state: 'hidden' })
        await page.getByRole('checkbox', { name: /^trial_0/ }).check()
        await search(page, 'Anomalies', '')

        await page.getByRole('button', { name: 'Mark 2 as reviewed' }).waitFor()
        expect(await page.getByLabel('Review note').inputValue()).toBe('Two rooms')
      })

      it('forgets the note once no row is checked', async () => {
        const page = await openConsoleAs('auditor', setup, '/audit/anomalies')
        await page.getByRole('checkbox', { name: /^Select all/ }).check()
        await page.getByLabel('Review note').fill('Abandoned')
        await page.getByRole('checkbox', { name: /^Select all/ }).uncheck()
        await page.getByRole('checkbox', { name: /^Select all/ }).check()

        expect(await page.getByLabel('Review note').inputValue()).toBe('')
      })

      it('forgets the rows that a filter hides once the selection changes', async () => {
        const page = await openConsoleAs('auditor', setup, '/audit/anomalies')
        const filterByRoom = async (roomId: string, count: number) => {
          await page.getByLabel('Room ID').fill(roomId)
          await page.getByRole('checkbox', { name: `Select all ${count}`, exact: true }).waitFor()
        }
        await page.getByRole('checkbox', { name: /^Select all/ }).check()
        await filterByRoom('drill_0', 1)
        await page.getByRole('checkbox', { name: /^drill_0/ }).uncheck()
        await page.getByRole('checkbox', { name: /^drill_0/ }).check()
        await filterByRoom('', 36)

        expect(await page.getByRole('button', { name: /^Mark .*as reviewed$/ }).textContent()).toBe('Mark as reviewed')
      })

      it('reviews only the matches', async () => {
        const page = await openConsoleAs('auditor', setup, '/audit/anomalies')
        await search(page, 'Anomalies', 'drill')
        await page.getByRole('checkbox', { name: /^Select all/ }).check()

        expect(await review(page, 'A drill')).toEqual(listIds('drill', 3))
      })

      it('leaves out the rows that were selected before the search hid them', async () => {
        const page = await openConsoleAs('auditor', setup, '/audit/anomalies')
        await page.getByRole('checkbox', { name: /^Select all/ }).check()
        await search(page, 'Anomalies', 'trial')

        expect(await review(page, 'A trial')).toEqual(listIds('trial', 2))
      })

      it('keeps the search when the list becomes short, and offers nothing to select without a match', async () => {
        const page = await openConsoleAs('auditor', setup, '/audit/anomalies')
        await search(page, 'Anomalies', 'show_30')
        await page.getByRole('checkbox', { name: /^Select all/ }).check()
        expect(await review(page, 'The last one')).toEqual(['show_30'])

        await page.getByText('Late callback: 30').waitFor()
        await page.getByText('No row of this table contains “show_30”.').waitFor()
        const selectAll = page.getByRole('checkbox', { name: 'Select all 0' })
        expect([await selectAll.isChecked(), await selectAll.isDisabled()]).toEqual([false, true])
      })
    })

    it("transfers only the matches among an account's rooms, whether they were selected before or after the search", async () => {
      for (const roomId of [...listIds('quiz', 2), ...listIds('talk', 31)]) {
        await createRoomSteps(setup.world).create(roomId, { owner: 'agency' }).set('Prefer', 'wait=30').expect(200)
      }
      const page = await openConsoleAs('support', setup, '/accounts/agency')
      const transferButton = page.getByRole('button', { name: /^Transfer/ })
      await search(page, 'Rooms owned now', 'quiz')
      await page.getByRole('button', { name: 'Select all' }).click()
      await search(page, 'Rooms owned now', '')
      expect(await transferButton.textContent()).toBe('Transfer 2 rooms')

      await page.getByRole('button', { name: 'Select all' }).click()
      await search(page, 'Rooms owned now', 'quiz')
      await transferButton.click()
      await page.getByLabel('New owner').fill('ben')
      await getSubmitButton(page).click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })

      const transfers = (await listItems('/v1/operations?limit=500')).filter(({ kind }) => kind === 'change-owner')
      expect(transfers.map(({ roomId }) => roomId).toSorted()).toEqual(listIds('quiz', 2))
    })

    it('resolves only the matching coverage gaps, and not if a hidden gap lies between them', async () => {
      const reasons = ['Firewall', 'Proxy', 'Proxy', 'Firewall', ...Array.from({ length: 28 }, () => 'Network')]
      for (const [index, reason] of reasons.entries()) {
        const [from, to] = [100 - 2 * index, 99 - 2 * index].map((hours) => new Date(hoursAgo(hours)).toISOString())
        await setup.world.api('post', '/v1/coverage').send({ from, to, reason }).expect(201)
      }
      const page = await openConsoleAs('operator', setup, '/coverage')
      const resolveAll = page.getByRole('button', { name: /^Resolve all/ })
      await search(page, 'Coverage', 'Firewall')
      await page.getByText('2 rows').waitFor()
      expect(await resolveAll.count()).toBe(0)

      await search(page, 'Coverage', 'Proxy')
      await resolveAll.click()
      await page.getByLabel('Reason').fill('The log was imported')
      await getSubmitButton(page).click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })

      const resolved = (await listItems('/v1/coverage')).filter(({ resolution }) => resolution)
      expect(resolved.map(({ reason }) => reason)).toEqual(['Proxy', 'Proxy'])
    })

    it('names a gap that the page does not list, but that a resolution would include', async () => {
      const at = (hours: number): string => new Date(hoursAgo(hours)).toISOString()
      await setup.world
        .api('post', '/v1/coverage')
        .send({ from: at(200), to: at(190), reason: 'Listed' })
        .expect(201)
      await setup.world
        .api('post', '/v1/coverage')
        .send({ from: at(180), to: at(170), reason: 'Listed' })
        .expect(201)
      const page = await openConsoleAs('operator', setup, `/coverage?from=${at(195)}&to=${at(175)}`)
      const resolveAll = page.getByRole('button', { name: 'Resolve all 2' })
      await resolveAll.waitFor()
      await setup.world
        .api('post', '/v1/coverage')
        .send({ from: at(186), to: at(185), reason: 'Unseen' })
        .expect(201)

      await resolveAll.click()

      await expect.poll(() => page.getByRole('dialog').getByRole('listitem').count()).toBe(1)
    })
  })
})
