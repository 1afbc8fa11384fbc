import { readFile } from 'node:fs/promises'
import type { AxeResults } from 'axe-core'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect } from 'vitest'
import { pathOf } from '../support/needing.js'
import { createWorld, type World } from '../support/world.js'
import { startBrowser, type TestBrowser } from './browser.js'

/** Starts Chromium and a service before the tests of a `describe`, and ends both after them. @returns both, once they run */
export const setUpBrowserAndService = (
  ...settings: Parameters<typeof createWorld>
): { readonly browser: TestBrowser; readonly world: World } => {
  const started = {} as { browser: TestBrowser; world: World }
  beforeAll(async () => {
    started.browser = await startBrowser(pathOf('chromium')!)
    started.world = await createWorld(...settings)
  })
  afterAll(async () => {
    await started.browser.close()
    await started.world.close()
  })
  return started
}

/** Opens the console with a key, as the link that `npm start` prints does, in English and with times in UTC. */
export const openConsole = async (browser: TestBrowser, { url, secret }: Pick<World, 'url' | 'secret'>, path = '/'): Promise<Page> => {
  const page = await browser.open()
  // Those of earlier tests would go on asking, without a session.
  for (const other of page.context().pages()) {
    if (other !== page) {
      await other.close()
    }
  }
  await page.context().clearCookies()
  await page.addInitScript(`localStorage.preferences ??= '{"language":"en","zone":"utc"}'`)
  await page.goto(`${url}${path}#key=${secret}`)
  await page.getByRole('navigation').waitFor()
  return page
}

const axe = readFile('node_modules/axe-core/axe.min.js', 'utf8')

/** No fault of any level, by all rules that axe has. */
export const expectAccessible = async (page: Page): Promise<void> => {
  if (!(await page.evaluate("'axe' in window"))) {
    await page.evaluate(`${await axe}; undefined`)
  }
  // Describing and handing over all that passes takes longer than the checks.
  const violations = await page.evaluate<AxeResults['violations']>("axe.run({ resultTypes: ['violations'] }).then((all) => all.violations)")
  expect(violations.map(({ id, nodes }) => [id, ...nodes.map(({ html }) => html)])).toEqual([])
}
