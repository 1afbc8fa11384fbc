import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const width = 390

withRequiredPrograms(['chromium'], 'the console on a phone', () => {
  describe('the console on a phone', () => {
    const setup = setUpBrowserAndService()
    let page: Page
    const open = (path: string) => page.goto(setup.world.url + path)
    beforeAll(async () => {
      await createRoomSteps(setup.world).create('stage').set('Prefer', 'wait=10').expect(200)
      page = await openConsole(setup.browser, setup.world, '/keys')
      await page.setViewportSize({ width, height: 844 })
    })

    it('fits the top bar and the menu into two rows, and scrolls the menu to the current page', async () => {
      await open('/health')
      await page.getByRole('status').getByText('Healthy').waitFor()
      const linkBox = (await page.getByRole('navigation').getByRole('link', { name: 'Health' }).boundingBox())!
      expect(linkBox.x + linkBox.width).toBeLessThan(width)
      expect(linkBox.height).toBeGreaterThanOrEqual(44)
      expect(linkBox.y + linkBox.height).toBeLessThan(100)
    })

    it('shows the search box, and shows the other filters on request or when they are in use', async () => {
      await open('/rooms')
      await page.getByRole('searchbox', { name: 'Search rooms' }).waitFor()
      const ownerFilter = page.getByLabel('Owner', { exact: true })
      expect(await ownerFilter.isVisible()).toBe(false)
      await page.getByRole('button', { name: 'Filters' }).click()
      await ownerFilter.waitFor()
      await open('/rooms?owner=anna')
      await ownerFilter.waitFor()
    })

    it("shows the audit's tabs in one row, and scrolls to the current tab", async () => {
      await open('/audit/access-log')
      const tabs = page.locator('.tabs').getByRole('link')
      await expect
        .poll(() =>
          tabs
            .last()
            .boundingBox()
            .then((box) => box.x + box.width),
        )
        .toBeLessThan(width)
      expect((await tabs.last().boundingBox()).y).toBe((await tabs.first().boundingBox()).y)
    })

    it("fades the edge of the audit's tabs, to show that there are more", async () => {
      await open('/audit')
      expect(await page.locator('.tabs').evaluate((tabs) => getComputedStyle(tabs).maskImage)).toContain('linear-gradient')
    })

    it("keeps a room's commands and time fields visible", async () => {
      await open('/rooms/stage')
      for (const name of ['Change owner', 'Edit room', 'Destroy room', 'Check with the vendor', 'Show']) {
        await page.getByRole('button', { name, exact: true }).waitFor()
      }
      for (const name of ['At', 'Known at']) {
        await page.getByLabel(name, { exact: true }).waitFor()
      }
    })
  })
})
