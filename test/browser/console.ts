import { readFile } from 'node:fs/promises'
import type { AxeResults } from 'axe-core'
import type { Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, expect } from 'vitest'
import { findProgramPath } from '../support/required-programs.js'
import { createWorld, type World } from '../support/world.js'
import { startBrowser, type TestBrowser } from './browser.js'

/** Starts Chromium and a service for the enclosing `describe` block. The returned object is populated in `beforeAll`. */
export const setUpBrowserAndService = (
  ...settings: Parameters<typeof createWorld>
): { readonly browser: TestBrowser; readonly world: World } => {
  const setup = {} as { browser: TestBrowser; world: World }
  beforeAll(async () => {
    setup.browser = await startBrowser(findProgramPath('chromium')!)
    setup.world = await createWorld(...settings)
  })
  afterAll(async () => {
    await setup.browser.close()
    await setup.world.close()
  })
  return setup
}

/** Opens the console through a sign-in link like the one that `npm start` prints, in English and with times in UTC. */
export const openConsole = async (browser: TestBrowser, { url, secret }: Pick<World, 'url' | 'secret'>, path = '/'): Promise<Page> => {
  const page = await browser.open()
  // Close pages left by earlier tests, which would keep polling without a session.
  for (const otherPage of page.context().pages()) {
    if (otherPage !== page) {
      await otherPage.close()
    }
  }
  await page.context().clearCookies()
  await page.addInitScript(`localStorage.preferences ??= '{"language":"en","zone":"utc"}'`)
  await page.goto(`${url}${path}#key=${secret}`)
  await page.getByRole('navigation').waitFor()
  return page
}

/** Returns the submit button of the open dialog. */
export const getSubmitButton = (page: Page): Locator => page.getByRole('dialog').locator('[type=submit]')

const axeSource = readFile('node_modules/axe-core/axe.min.js', 'utf8')

/** Asserts that axe finds no accessibility violations of any severity, using all of its default rules. */
export const expectAccessible = async (page: Page): Promise<void> => {
  if (!(await page.evaluate("'axe' in window"))) {
    await page.evaluate(`${await axeSource}; undefined`)
  }
  // Collect only violations, because describing and returning the passed checks takes longer than running them.
  const violations = await page.evaluate<AxeResults['violations']>("axe.run({ resultTypes: ['violations'] }).then((all) => all.violations)")
  expect(violations.map(({ id, nodes }) => [id, ...nodes.map(({ html }) => html)])).toEqual([])
}
