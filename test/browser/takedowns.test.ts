import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { host, moderator, playTakedowns, takedowns } from '../support/steps/takedown-steps.js'
import { expectAccessible, openConsole, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'
import { downloadCsv } from './download.js'

const labels = {
  en: { tab: 'Takedowns', owner: 'Owner', count: '4 takedowns', probably: 'Probably requested by', evidence: 'Evidence for this owner' },
  zh: { tab: '关停记录', owner: '房主', count: '4 次关停', probably: '很可能由', evidence: '此房主的证据包' },
}

withRequiredPrograms(['chromium'], "a host's takedowns", () => {
  describe("a host's takedowns in the console", () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    beforeAll(() => playTakedowns(setup.world))

    it.each(['en', 'zh'] as const)('are listed and downloaded by an auditor, who goes on to their evidence (%s)', async (language) => {
      const texts = labels[language]
      const page = await openConsoleAs('auditor', setup, '/audit')
      if (language === 'zh') {
        await switchToChinese(page)
      }
      await page.getByRole('link', { name: texts.tab, exact: true }).click()
      await page.getByLabel(texts.owner, { exact: true }).fill(host)
      await page.keyboard.press('Enter')
      await page.getByRole('status').getByText(texts.count, { exact: true }).waitFor()

      expect(await page.locator('tbody tr').allInnerTexts()).toEqual([
        expect.stringMatching(new RegExp(`unreported.*${texts.probably}.*${moderator}.*Spam`, 's')),
        expect.stringMatching(/by-program.*other-program/s),
        expect.stringMatching(new RegExp(`seized.*${host}.*staff.*Ticket 7`, 's')),
        expect.stringMatching(/by-moderator.*Gambling/s),
      ])
      expect((await downloadCsv(page)).map(({ roomId }) => roomId).toReversed()).toEqual(takedowns.map(([roomId]) => roomId))
      await expectAccessible(page)

      await page.getByRole('link', { name: texts.evidence }).click()
      const request = page.waitForRequest(/\/v1\/audit\/evidence/)
      await page.locator('form:has(textarea) button[type=submit]').click()
      expect(Object.fromEntries(new URL((await request).url()).searchParams)).toMatchObject({ account: host, content: 'all' })
    })

    it("fit among the audit's tabs on a laptop, and label the owner on a phone", async () => {
      const page = await openConsole(setup.browser, setup.world, '/audit/takedowns')
      await page.locator('td.account').first().waitFor()
      expect.soft(await page.locator('.tabs').evaluate((tabs) => tabs.scrollWidth - tabs.clientWidth)).toBe(0)

      await page.setViewportSize({ width: 390, height: 800 })

      expect(await page.evaluate("getComputedStyle(document.querySelector('td.account'), '::before').content")).toBe('"Owner"')
    })
  })
})
