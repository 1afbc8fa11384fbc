import type { Page, Route } from 'playwright-core'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { findProgramPath, withRequiredPrograms } from '../support/runner/required-programs.js'
import { startReceiver } from '../support/servers/receiver.js'
import { createWorld, type World } from '../support/service/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { openConsole } from './console.js'
import { findControls, holdChanges, reject } from './dialog-steps.js'
import { dialogRows, prepareDialogs, type DialogRow } from './dialog-table.js'

/** Makes the page read everything again, as it does when the user returns to its tab after a while. */
const returnToTab = (page: Page) =>
  page.evaluate(`{
    const now = Date.now
    Date.now = () => now() + 10_000
    document.dispatchEvent(new Event('visibilitychange', { bubbles: true }))
  }`)

const describeRequest = (route: Route) => [route.request().method(), route.request().url(), route.request().postData()]

const expectRequest = async (send: () => Promise<void>, sent: readonly Route[], request: unknown): Promise<void> => {
  await send()
  await expect.poll(() => sent.map(describeRequest)).toEqual([request])
}

const expectWarning = async (page: Page, world: World, row: DialogRow): Promise<void> => {
  const { container, send } = findControls(page, row)
  const listOperations = async () => (await world.api('get', '/v1/operations')).body.items.map(({ operationId }) => operationId)
  const operationIds = await listOperations()
  // The service takes part in finding a conflict, so it must get the request.
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  await send()
  await container.getByText(row.colleague.warning).waitFor()
  expect(await listOperations()).toEqual(operationIds)
}

withRequiredPrograms(['chromium'], "a colleague's change", () => {
  let browser: TestBrowser
  beforeAll(async () => void (browser = await startBrowser(findProgramPath('chromium')!)))
  afterAll(() => browser.close())

  it.for(dialogRows)('does not alter an open dialog: $name', async (row) => {
    const { act, shows = '', hides, warning, closes } = row.colleague
    const receiver = await startReceiver(() => 204)
    onTestFinished(() => receiver.close())
    const world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1', RECONCILE_RATE: '0' })
    onTestFinished(() => world.close())
    await prepareDialogs(world, receiver.url)
    const page = await openConsole(browser, world, '/keys')
    let sent = await holdChanges(page, row)
    await page.goto(world.url + row.path)
    await row.open(page)
    const { container, send } = findControls(page, row)
    const readFields = () =>
      container.locator('input, select, textarea').evaluateAll((fields) => fields.map(({ name, value, checked }) => [name, value, checked]))
    // A rejected first attempt shows what the dialog sends without the colleague.
    await send()
    await expect.poll(() => sent.length).toBe(1)
    const request = describeRequest(sent[0])
    await reject(sent[0], 409, 'Rejected for the test')
    await container.getByText('Rejected for the test').waitFor()
    const fields = await readFields()

    await act(world)
    sent = await holdChanges(page, closes ? {} : row)
    await returnToTab(page)

    await (hides ? page.getByText(hides).first().waitFor({ state: 'detached' }) : page.locator('body', { hasText: shows }).waitFor())
    expect(await container.count()).toBe(closes ? 0 : 1)
    if (closes) {
      return
    }
    expect(await readFields()).toEqual(fields)
    await (warning === undefined ? expectRequest(send, sent, request) : expectWarning(page, world, row))
  })
})
