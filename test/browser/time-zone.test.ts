import { readFile } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], "the console's time zone", () => {
  describe("the console's time zone, on a computer in Los Angeles", () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    let page: Page
    beforeAll(async () => {
      await sendCallbacks(
        setup.world,
        // In Jakarta, the first broadcast is in November, and the second runs one hour into December. In UTC, only the second is in November.
        buildCreateCallback('early', 'anna', Date.parse('2025-10-31T18:00Z')),
        buildDestroyCallback('early', Date.parse('2025-10-31T19:00Z')),
        buildCreateCallback('late', 'ben', Date.parse('2025-11-30T15:00Z')),
        buildDestroyCallback('late', Date.parse('2025-11-30T18:00Z')),
      )
      page = await openConsoleAs('analyst', setup, '/keys')
      const chromium = await page.context().newCDPSession(page)
      await chromium.send('Emulation.setTimezoneOverride', { timezoneId: 'America/Los_Angeles' })
    })

    it('produces the same monthly statement as the API for the selected zone', async () => {
      await page.goto(`${setup.world.url}/broadcasts?period=month&date=2025-11-15`)
      await page.getByRole('button', { name: /^Signed in as/ }).click()
      await page.getByLabel('Time zone').selectOption('Asia/Jakarta')
      await expectAccessible(page)
      await page.reload()

      await page.getByText('1 Nov 2025 – 30 Nov 2025').first().waitFor()
      await page.getByText('Times are in Asia/Jakarta').waitFor()
      const owners = page.getByRole('table', { name: 'By owner' })
      await owners.getByRole('row', { name: 'anna 1 h 0 min' }).waitFor()
      await owners.getByRole('row', { name: 'ben 2 h 0 min' }).waitFor()
      const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Pay statement' }).click()])
      expect(download.suggestedFilename()).toMatch(/2025-11.*Jakarta/)
      const query = 'by=owner-day&from=2025-11-01&to=2025-12-01&zone=Asia/Jakarta&format=csv&wholeSeconds=true'
      const { text } = await setup.world.api('get', `/v1/broadcasts/summary?${query}`).expect(200)
      expect(text).toMatch(/2025-11-01[^]*2025-11-30|2025-11-30[^]*2025-11-01/)
      expect(await readFile(await download.path(), 'utf8')).toBe(`\uFEFF${text}`)
    })

    it.each([
      ['Asia/Jakarta', '2025-11-01 01:30', '1 Nov 2025, 01:30:00 UTC+7'],
      ['utc', '2025-10-31 18:30', '31 Oct 2025, 18:30:00 UTC'],
      ['local', '2025-10-31 11:30', '31 Oct 2025, 11:30:00'],
      ['Unknown/Zone', '2025-10-31 11:30', '31 Oct 2025, 11:30:00'],
    ])('reads and displays times correctly if the stored zone is %s', async (zone, typedTime, displayedTime) => {
      await page.evaluate((preferences) => localStorage.setItem('preferences', preferences), JSON.stringify({ language: 'en', zone }))
      await page.goto(`${setup.world.url}/rooms/early`)
      await page.getByLabel('At', { exact: true }).fill(typedTime)
      await page.getByRole('button', { name: 'Show', exact: true }).click()
      await page.getByText(`On ${displayedTime}, the owner was anna.`).waitFor()
      expect(new URL(page.url()).searchParams.get('at')).toBe('2025-10-31T18:30:00.000Z')
    })
  })
})
