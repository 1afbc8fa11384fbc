import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { findFreePort } from '../support/runner/free-port.js'
import { writeKeysFile } from '../support/service/keys-file.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { closedAddress } from '../support/faults/unreachable.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const readOnlyKey = 'a-key-that-reads-rooms'
const commandKey = 'a-key-that-commands'
const auditKey = 'a-key-that-audits'
const adminKey = 'a-key-that-administers'
const holdKey = 'a-key-that-places-holds'
const replacementKey = 'a-key-that-came-later'

withRequiredPrograms(['chromium'], 'console access control', () => {
  describe("the console's access control", () => {
    const setup = setUpBrowserAndService({ DELIVERY_ALLOW: '127.0.0.1' })
    const port = findFreePort()
    /** Restarts the service on the same port, so that open pages keep working. */
    const restartWith = async (keys: Parameters<typeof writeKeysFile>[1]) =>
      setup.world.restart({ PORT: String(await port), API_KEYS_FILE: await writeKeysFile(setup.world.directory, keys) })
    const allKeys = {
      [readOnlyKey]: ['rooms:read'],
      [commandKey]: ['rooms:read', 'rooms:command'],
      [auditKey]: ['audit:read'],
      [adminKey]: ['admin', 'events:read'],
      [holdKey]: ['audit:hold'],
    }
    beforeAll(async () => {
      await createRoomSteps(setup.world).create('seen', { roomName: 'Seen by few' }).set('Prefer', 'wait=10').expect(200)
      await setup.world
        .api('put', '/v1/webhooks/orphan')
        .send({ url: `http://${closedAddress}/`, from: 'now', roomId: 'unused' })
        .expect(201)
      await restartWith(allKeys)
    })

    const open = (secret: string, path?: string) => openConsole(setup.browser, { url: setup.world.url, secret }, path)
    const readMenuLinks = (page: Page) => page.getByRole('navigation').getByRole('link').allTextContents()
    const recordDenials = (page: Page) => {
      const deniedUrls: string[] = []
      page.on('response', (response) => response.status() === 403 && deniedUrls.push(response.url()))
      return deniedUrls
    }

    it('limits a read-only key to the Overview, Rooms, Broadcasts, and Operations pages, with no command buttons', async () => {
      const page = await open(readOnlyKey)
      const deniedUrls = recordDenials(page)
      expect(await readMenuLinks(page)).toEqual(['Overview', 'Rooms', 'Broadcasts', 'Operations'])
      await page.getByRole('region', { name: 'Failed operations' }).waitFor()
      expect(await page.getByRole('heading', { level: 2 }).allTextContents()).toEqual([
        'Open rooms',
        'Top hosts',
        'Live now',
        'Recent owner changes',
        'Failed operations',
      ])
      await page.getByRole('link', { name: 'Seen by few' }).click()
      await page.getByText('The owner is anna.').waitFor()
      await page.getByRole('region', { name: 'History' }).getByText('Room created').waitFor()
      for (const name of ['Change owner', 'Edit room', 'Destroy room', 'Check with the vendor']) {
        expect([name, await page.getByRole('button', { name, exact: true }).count()]).toEqual([name, 0])
      }
      expect(deniedUrls).toEqual([])
      await page.close()
    })

    it('takes a key that can only manage legal holds to that page', async () => {
      const page = await open(holdKey)
      const deniedUrls = recordDenials(page)
      await page.getByText('No legal holds').waitFor()
      await page.getByRole('button', { name: 'Place hold' }).waitFor()
      expect(await page.getByRole('main').getByRole('link').allTextContents()).toEqual(['Legal holds'])
      expect(deniedUrls).toEqual([])
      await page.close()
    })

    it('marks a webhook whose API key was removed', async () => {
      const page = await open(adminKey, '/webhooks')
      expect(await page.getByRole('row', { name: 'orphan' }).textContent()).toContain(
        'It depends on the API key all, which has lost its access',
      )
      await page.close()
    })

    it('names the missing scope on a forbidden page without calling the API', async () => {
      const page = await open(readOnlyKey)
      const deniedUrls = recordDenials(page)
      const scopes = {
        callbacks: 'admin',
        health: 'admin',
        keys: 'admin',
        feed: 'events:read',
        audit: 'audit:read',
        'audit/commands': 'audit:read',
        'audit/anomalies': 'audit:read',
        'events/1': 'audit:read',
      }
      for (const [path, scope] of Object.entries(scopes)) {
        await page.goto(`${setup.world.url}/${path}`)
        await page.getByText('You do not have permission to do this').waitFor()
        await page.getByText(`This requires the ${scope} scope.`).waitFor()
      }
      expect(deniedUrls).toEqual([])
      await page.close()
    })

    it('shows the result of a command to a user who cannot read the event feed', async () => {
      const page = await open(commandKey, '/rooms/seen')
      for (const owner of ['ben', 'anna']) {
        await page.getByRole('button', { name: 'Change owner' }).click()
        await page.getByLabel('New owner').fill(owner)
        await page.getByRole('dialog').getByRole('button', { name: 'Change owner', exact: true }).click()
        await page.getByText(`The owner is ${owner}.`).waitFor()
      }
      await page.close()
    })

    it('opens the Audit page for an audit-only key without making requests that need other scopes', async () => {
      const page = await open(auditKey)
      const deniedUrls = recordDenials(page)
      await page.waitForURL('**/audit')
      // A number in the menu is the count of anomalies.
      expect((await readMenuLinks(page)).filter((name) => !/^\d+$/.test(name))).toEqual(['Audit'])
      await page.getByRole('link', { name: 'Anomalies', exact: true }).click()
      await page
        .getByText('No anomalies need review.')
        .or(page.getByRole('table', { name: 'Anomalies' }))
        .waitFor()
      expect(deniedUrls).toEqual([])
      await page.close()
    })

    it('keeps the current page and browser history when a key is revoked and the user signs in with another key', async () => {
      const page = await open(readOnlyKey, '/rooms/seen?order=asc')
      await page.getByText('The owner is anna.').waitFor()
      await page.getByRole('link', { name: 'Operations' }).click()
      // The page polls, so it notices the revocation by itself.
      await restartWith({ [replacementKey]: ['rooms:read'] })
      await page.getByLabel('API key').fill(replacementKey)
      await page.getByRole('button', { name: 'Sign in' }).click()
      await page.getByRole('heading', { name: 'Operations', level: 1 }).waitFor()
      await page.goBack()
      await page.getByText('The owner is anna.').waitFor()
      expect(new URL(page.url()).pathname + new URL(page.url()).search).toBe('/rooms/seen?order=asc')
      await restartWith(allKeys)
      await page.close()
    })

    it('does not sign the user back in from the sign-in link after they sign out', async () => {
      const page = await open(readOnlyKey)
      await page.getByRole('button', { name: /^Signed in as/ }).click()
      await page.getByRole('button', { name: 'Sign out' }).click()
      await page.getByLabel('API key').waitFor()
      await page.waitForLoadState('networkidle')
      expect(await page.getByRole('navigation').count()).toBe(0)
      await page.reload()
      await page.getByLabel('API key').waitFor()
      await page.close()
    })
  })
})
