import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { needing, pathOf } from '../support/needing.js'
import { startReceiver } from '../support/receiver.js'
import { stepsIn } from '../support/steps.js'
import { createWorld, eventually, type World } from '../support/world.js'
import { startBrowser, type TestBrowser } from './browser.js'
import { expectAccessible, openConsole } from './console.js'

needing(['chromium'], 'webhooks in a browser', () => {
  describe('the page of the webhooks', () => {
    let browser: TestBrowser
    let world: World
    let receiver: Awaited<ReturnType<typeof startReceiver>>
    beforeAll(async () => {
      browser = await startBrowser(pathOf('chromium')!)
      receiver = await startReceiver(({ body }) => (body.includes('never-taken') ? 500 : 204))
      world = await createWorld({ DELIVERY_ALLOW: '127.0.0.1' })
    })
    afterAll(async () => {
      await browser.close()
      await world.close()
      await receiver.close()
    })

    it('when somebody makes one, tries it, skips what is never taken and deletes it, then the service does so', async () => {
      const page = await openConsole(browser, world, '/webhooks')
      const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
      await press('New webhook')
      await page.getByLabel('Name').fill('warehouse')
      await page.getByLabel('Address').fill(receiver.url)
      await expectAccessible(page)
      await press('Create webhook, Send')
      expect(await page.getByText(/^whsec_/).textContent()).toMatch(/^whsec_\S{40,}$/)
      await press('Send a test')
      await page.getByRole('status').getByText('Taken').waitFor()
      await page.screenshot({ path: 'test-results/webhook-made.png' })
      await press('Close')

      await stepsIn(world).create('never-taken').set('Prefer', 'wait=10').expect(200)
      await page.getByRole('table', { name: 'Rooms that wait' }).getByText('never-taken').waitFor()
      await page.getByRole('link', { name: 'Health', exact: true }).click()
      await page
        .getByRole('status')
        .getByText(/^Working; webhook warehouse fails since [0-2]\d:[0-5]\d UTC$/)
        .waitFor()
      await page.getByRole('link', { name: /^webhook warehouse fails/ }).click()
      await press('Manage warehouse')
      await press('Send a test')
      await page.getByRole('status').getByText('Taken').waitFor()
      await expectAccessible(page)
      await page.screenshot({ path: 'test-results/webhook-managed.png' })
      const next = () => receiver.deliveries.some(({ body }) => body.includes('"revision":1'))
      await press('Skip the event')
      await eventually(next)
      await press('Pause')
      await page.getByRole('button', { name: 'Resume' }).waitFor()
      await page.getByText('Delete', { exact: true }).click()
      await press('Delete warehouse')
      await page.getByText('No webhooks yet.').waitFor()
      await world.api('get', '/v1/webhooks/warehouse').expect(404)
      await page.close()
    })

    it('given callbacks, then the page says how many came lately, and lists them', async () => {
      await stepsIn(world).create('reported').set('Prefer', 'wait=10').expect(200)
      const page = await openConsole(browser, world, '/callbacks')
      await page.getByText(/^[1-9]\d* in the last 5 minutes, [1-9]\d* in the last hour\.$/).waitFor()
      const [, newest] = await page.getByRole('table', { name: 'Last received' }).getByRole('row').allTextContents()
      expect(newest).toMatch(/Live\.CallbackAfterCreateRoom.*Recorded.*\d\.\d s/)
      await page.close()
    })

    it('given a service that answers no more, then the page says since when, and how old what it shows is; it goes on by itself', async () => {
      const page = await openConsole(browser, world, '/health')
      const verdict = page.getByRole('status').getByText('Working', { exact: true })
      await verdict.waitFor()
      await page.route(/\/(v1|health)\//, (route) => route.abort())
      await page.getByText(/^Unreachable since [0-2]\d:[0-5]\d UTC$/).waitFor()
      await page.getByText(/^What is shown here is from .+ UTC\.$/).waitFor()
      await verdict.waitFor()
      await page.unrouteAll()
      await page.getByText('Ready', { exact: true }).waitFor()
      await page.getByText(/^What is shown here is from/).waitFor({ state: 'detached' })
      await page.close()
    })
  })
})
