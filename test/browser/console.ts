import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { AxeResults } from 'axe-core'
import type { Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest'
import { updateKeyEntries } from '../../apps/cli/src/keys/keys-file.js'
import { eventually } from '../support/runner/eventually.js'
import { buildKeyEntry } from '../support/service/keys-file.js'
import { findProgramPath } from '../support/runner/required-programs.js'
import { createWorld, type World } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'

interface Setup {
  readonly browser: TestBrowser
  readonly world: World
}

/** Starts Chromium and a service for the enclosing `describe` block. The returned object is populated in `beforeAll`. */
export const setUpBrowserAndService = (...settings: Parameters<typeof createWorld>): Setup => {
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

/** The roles in docs/reference/console.md. */
export const scopesByRole = {
  analyst: ['rooms:read'],
  support: ['rooms:read', 'rooms:command'],
  developer: ['rooms:read', 'events:read'],
  auditor: ['audit:read'],
  investigator: ['rooms:read', 'audit:read'],
  counsel: ['audit:hold'],
  operator: ['rooms:read', 'admin'],
}
export type Role = keyof typeof scopesByRole

/** Opens the console with an API key that is named after a role and has only its scopes. Use the narrowest role that should pass. */
export const openConsoleAs = async (role: Role, { browser, world }: Setup, path?: string): Promise<Page> => {
  const roleKeys = Object.entries(scopesByRole).map(([id, scopes]) => buildKeyEntry(`${id}-${world.secret}`, scopes, id))
  const listKeyIds = async (): Promise<string[]> => (await world.api('get', '/v1/keys')).body.items.map(({ id }) => id)
  if (!(await listKeyIds()).includes(role)) {
    await updateKeyEntries(join(world.directory, 'keys.json'), (keys) => [...keys, ...roleKeys])
    await eventually(listKeyIds, (ids) => ids.includes(role))
  }
  return openConsole(browser, { url: world.url, secret: `${role}-${world.secret}` }, path)
}

/** Reloads the console in Chinese for the rest of the test. */
export const switchToChinese = async (page: Page): Promise<void> => {
  await page.evaluate(`localStorage.preferences = '{"language":"zh","zone":"utc"}'`)
  onTestFinished(() => page.evaluate('localStorage.removeItem("preferences")'))
  await page.reload()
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
