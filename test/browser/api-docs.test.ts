import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/required-programs.js'
import { setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'the API documentation page', () => {
  describe('the API documentation page', () => {
    const setup = setUpBrowserAndService()

    it("expands only the commands and queries, and names the client's methods", async () => {
      const page = await setup.browser.open()
      await page.goto(`${setup.world.url}/docs`)
      await page.getByText('listRooms', { exact: true }).waitFor()

      expect(await page.locator('[data-tag][data-is-open=true] > a').allTextContents()).toEqual(['commands', 'queries'])
      expect(await page.locator('[data-tag=OwnerChanges][data-is-open=false]').count()).toBe(1)
      expect(await page.locator('.info').textContent()).toContain('room-ledger-client')
    })
  })
})
