import type { Page, Route } from 'playwright-core'
import { onTestFinished } from 'vitest'
import { getButton, type DialogRow } from './dialog-table.js'

/** Holds every change until the test responds to it, so the ledger stays as it is. */
export const holdChanges = async (page: Page, { patches = {} }: Pick<DialogRow, 'patches'>): Promise<Route[]> => {
  const held: Route[] = []
  await page.route(/\/(v1|health)\//, async (route) => {
    const { pathname, searchParams } = new URL(route.request().url())
    if (route.request().method() !== 'GET' && !searchParams.has('dryRun')) {
      return void held.push(route)
    }
    const patch = patches[pathname]
    const response = patch && (await route.fetch())
    return response?.ok() ? route.fulfill({ json: patch(await response.json()) }) : route.continue()
  })
  onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }))
  return held
}

export const reject = (route: Route, status: number, title: string) =>
  route.fulfill({ status, json: { type: '/problems/test', title, status, detail: '', instance: '', requestId: '' } })

/** Returns a row's dialog or form, its button, and a function that sends the change. */
export const findControls = (page: Page, row: DialogRow) => {
  const container = row.components.includes('ReviewForm') ? page.locator('form.reviewing') : page.getByRole('dialog').first()
  const button = row.button ? getButton(container, row.button) : container.locator('[type=submit]:visible')
  const send = async (clickCount = 1) => {
    await (row.firstButton && getButton(container, row.firstButton).click())
    await button.click({ clickCount })
  }
  return { container, button, send }
}
