import { globSync, readFileSync } from 'node:fs'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { startReceiver } from '../support/servers/receiver.js'
import { openConsole, setUpBrowserAndService } from './console.js'
import { findControls, holdChanges, reject } from './dialog-steps.js'
import { dialogRows, getButton, prepareDialogs } from './dialog-table.js'

it('has a row for every dialog that changes something', () => {
  const readOnly = ['DialogForm', 'ErasuresPage', 'RetryButton', 'SignInAgainDialog']
  const components = globSync('apps/console/src/**/*.tsx')
    .flatMap((file) => readFileSync(file, 'utf8').split(/^(?:export )?const /m))
    .filter((declaration) => /<(Dialog|DialogForm|CommandDialog)\b/.test(declaration))
    .map((declaration) => /^\w+/.exec(declaration)[0])

  expect(new Set(components.filter((name) => !readOnly.includes(name)))).toEqual(new Set(dialogRows.flatMap((row) => row.components)))
})

withRequiredPrograms(['chromium'], 'sending a change', () => {
  describe('every dialog that changes something', () => {
    const setup = setUpBrowserAndService({ DELIVERY_ALLOW: '127.0.0.1', RECONCILE_RATE: '0' })
    beforeAll(async () => {
      const receiver = await startReceiver(() => 204)
      await prepareDialogs(setup.world, receiver.url)
      return () => receiver.close()
    })

    it.for(dialogRows)('sends now or never, and once: $name', async (row) => {
      const page = await openConsole(setup.browser, setup.world, '/keys')
      const held = await holdChanges(page, row)
      await page.goto(setup.world.url + row.path)
      await row.open(page)
      const { container, button, send } = findControls(page, row)
      const expectError = async (title: string) => {
        const alert = container.getByRole('alert').filter({ hasText: title })
        await expect.poll(async () => (await alert.boundingBox()).y).toBeLessThan(page.viewportSize().height)
        expect((await alert.boundingBox()).y).toBeGreaterThan(0)
      }

      // A lost network. The erasure's button waits for its preview.
      await (row.firstButton ? getButton(container, row.firstButton) : button).click({ trial: true })
      await page.context().setOffline(true)
      onTestFinished(() => page.context().setOffline(false))
      await page.route(/\/v1\//, (route) => route.abort('internetdisconnected'))
      await send()
      await expectError('The service is unreachable')
      await page.unrouteAll({ behavior: 'ignoreErrors' })
      const sent = await holdChanges(page, row)
      await page.context().setOffline(false)

      // A double submit, and a slow response, during which nothing cancels.
      await send(2)
      await expect.poll(() => sent.length).toBe(1)
      await expect.poll(() => container.locator('button:enabled:visible').count()).toBe(0)
      await page.keyboard.press('Escape')
      await page.keyboard.press('Escape')
      await container.evaluate((element) => element.querySelector('form')?.requestSubmit())
      expect(await container.isVisible()).toBe(true)

      // A rejection.
      await reject(sent[0], 409, 'Rejected for the test')
      await expectError('Rejected for the test')
      expect([...held, ...sent]).toHaveLength(1)
      // The focus returns, unless it was on a confirmation's button, which is gone.
      await (row.firstButton ?? container.locator(':focus').waitFor())

      // An ended session.
      await send()
      await expect.poll(() => sent.length).toBe(2)
      await page.context().clearCookies()
      await reject(sent[1], 401, 'Unauthorized')
      await page.getByText('Your session has ended').waitFor()
      await page.getByLabel('API key').fill(setup.world.secret)
      await getButton(page, 'Sign in').click()
      await page.getByText('Your session has ended').waitFor({ state: 'detached' })

      // Cancel.
      await page.keyboard.press('Escape')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      expect(sent).toHaveLength(2)
    })

    it('requires more than spaces in the note of a review', async () => {
      const row = dialogRows.find(({ name }) => name === 'review anomalies')
      const page = await openConsole(setup.browser, setup.world, row.path)
      const held = await holdChanges(page, row)
      await row.open(page)
      await page.getByLabel('Review note').fill('   ')

      await getButton(page, row.button).click()

      await page.getByText('This field is required.').waitFor()
      expect(held).toEqual([])
    })
  })
})
