import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { freePort } from '../support/free-port.js'
import { writeKeysFile } from '../support/keys-file.js'
import { needing } from '../support/needing.js'
import { stepsIn } from '../support/steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const readsRooms = 'a-key-that-reads-rooms'
const commands = 'a-key-that-commands'
const audits = 'a-key-that-audits'
const successor = 'a-key-that-came-later'

needing(['chromium'], 'what a key may see in a browser', () => {
  describe('what a key may see', () => {
    const given = setUpBrowserAndService()
    const port = freePort()
    /** Restarts at the same address: pages stay open. */
    const restartWith = async (keys: Parameters<typeof writeKeysFile>[1]) =>
      given.world.restart({ PORT: String(await port), API_KEYS_FILE: await writeKeysFile(given.world.folder, keys) })
    const everything = { [readsRooms]: ['rooms:read'], [commands]: ['rooms:read', 'rooms:command'], [audits]: ['audit:read'] }
    beforeAll(async () => {
      await stepsIn(given.world).create('seen', { roomName: 'Seen by few' }).set('Prefer', 'wait=10').expect(200)
      await restartWith(everything)
    })

    const open = (secret: string, path?: string) => openConsole(given.browser, { url: given.world.url, secret }, path)
    const links = (page: Page) => page.getByRole('navigation').getByRole('link').allTextContents()
    const refusals = (page: Page) => {
      const refused: string[] = []
      page.on('response', (response) => response.status() === 403 && refused.push(response.url()))
      return refused
    }

    it('given a key that reads rooms, then it sees rooms, broadcasts and operations, and no button that it may not use', async () => {
      const page = await open(readsRooms)
      const refused = refusals(page)
      expect(await links(page)).toEqual(['Rooms', 'Broadcasts', 'Operations'])
      await page.getByRole('link', { name: 'Seen by few' }).click()
      await page.getByText('The owner is anna.').waitFor()
      await page.getByRole('region', { name: 'History' }).getByText('Room created').waitFor()
      for (const name of ['Change owner', 'Edit room', 'Destroy room', 'Check with the vendor']) {
        expect([name, await page.getByRole('button', { name, exact: true }).count()]).toEqual([name, 0])
      }
      expect(refused).toEqual([])
      await page.close()
    })

    it('given an address that its key does not allow, then the page says so and which scope is missing, without asking the service', async () => {
      const page = await open(readsRooms)
      const refused = refusals(page)
      const scopes = {
        callbacks: 'admin',
        health: 'admin',
        keys: 'admin',
        feed: 'events:read',
        audit: 'audit:read',
        'events/1': 'audit:read',
      }
      for (const [path, scope] of Object.entries(scopes)) {
        await page.goto(`${given.world.url}/${path}`)
        await page.getByText('Your key does not allow this').waitFor()
        await page.getByText(`It lacks the scope ${scope}.`).waitFor()
      }
      expect(refused).toEqual([])
      await page.close()
    })

    it('given a key that does not follow the feed, when it changes a room, then the page shows the change all the same', async () => {
      const page = await open(commands, '/rooms/seen')
      for (const owner of ['ben', 'anna']) {
        await page.getByRole('button', { name: 'Change owner' }).click()
        await page.getByLabel('New owner').fill(owner)
        await page.getByRole('button', { name: 'Send' }).click()
        await page.getByText(`The owner is ${owner}.`).waitFor()
      }
      await page.close()
    })

    it('given a key for audits alone, then the console opens with the audit, and shows nothing that needs another scope', async () => {
      const page = await open(audits)
      const refused = refusals(page)
      await page.waitForURL('**/audit')
      expect(await links(page)).toEqual(['Audit'])
      await page
        .getByText('Nothing in the record needs an explanation.')
        .or(page.getByRole('table', { name: 'Anomalies' }))
        .waitFor()
      expect(refused).toEqual([])
      await page.close()
    })

    it('given a key that is removed while its page is open, when somebody signs in with another, then they are where they were', async () => {
      const page = await open(readsRooms, '/rooms/seen?order=asc')
      await page.getByText('The owner is anna.').waitFor()
      await restartWith({ [successor]: ['rooms:read'] })
      await page.getByRole('link', { name: 'Operations' }).click()
      await page.getByLabel('API key').fill(successor)
      await page.getByRole('button', { name: 'Sign in' }).click()
      await page.getByRole('heading', { name: 'Operations', level: 1 }).waitFor()
      await page.goBack()
      await page.getByText('The owner is anna.').waitFor()
      expect(new URL(page.url()).pathname + new URL(page.url()).search).toBe('/rooms/seen?order=asc')
      await restartWith(everything)
      await page.close()
    })

    it('given somebody who came by a link that signs in, when they sign out, then they stay signed out', async () => {
      const page = await open(readsRooms)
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
