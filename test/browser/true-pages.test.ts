import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { parse } from 'csv-parse/sync'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { startReceiver } from '../support/servers/receiver.js'
import { eventually } from '../support/service/world.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { getSubmitButton, openConsole, setUpBrowserAndService, switchToChinese } from './console.js'
import { getButton } from './dialog-table.js'
import { download } from './download.js'

withRequiredPrograms(['chromium'], 'what the pages say', () => {
  describe('a page of the console', () => {
    const setup = setUpBrowserAndService({ DELIVERY_ALLOW: '127.0.0.1', RECONCILE_RATE: '0' })
    let steps: ReturnType<typeof createRoomSteps>
    beforeAll(() => void (steps = createRoomSteps(setup.world)))
    const open = (path: string) => openConsole(setup.browser, setup.world, path)
    const confirm = (request) => request.set('Prefer', 'wait=10').expect(200)
    const setFaults = async (faults: object) => {
      onTestFinished(() => steps.setFaults())
      await steps.setFaults(faults)
    }
    const openTransfer = async (owner: string, count: number) => {
      for (let index = 1; index <= count; index += 1) {
        await confirm(steps.create(`${owner}-${index}`, { owner }))
      }
      const page = await open(`/accounts/${owner}`)
      await getButton(page, 'Select all').click()
      await getButton(page, `Transfer ${count} rooms`).click()
      await page.getByLabel('New owner').fill('ben')
      return page
    }
    const getLine = (page: Page, roomId: string) => page.getByRole('status').getByRole('paragraph').filter({ hasText: roomId })
    const erase = async (page: Page, account: string) => {
      await page.locator('[name=reason]').fill('Request 1')
      await page.getByLabel('to confirm').fill(account)
      await getSubmitButton(page).click()
    }

    it('has a result for each room of a transfer that fails halfway, and sends only the rest again', async () => {
      const page = await openTransfer('lena', 3)
      await page.route('**/lena-2/owner', (route) => route.fetch().then(() => route.abort()))
      const json = { type: '/problems/vendor-away', title: 'Vendor unavailable', status: 503 }
      await page.route('**/lena-3/owner', (route) => route.fulfill({ status: 503, json }))

      await getSubmitButton(page).click()

      await page.getByRole('dialog').getByText('The transfer of these rooms is not complete').waitFor()
      const lines = page.locator('#main [role=status] p')
      await expect
        .poll(async () => (await lines.allTextContents()).toSorted())
        .toEqual([/lena-1.*confirmed/, /lena-2.*unknown/, /lena-3.*not sent/].map((text) => expect.stringMatching(text)))
      await page.unrouteAll()
      await getSubmitButton(page).click()
      await expect.poll(() => lines.allTextContents()).toEqual(Array(3).fill(expect.stringContaining('confirmed')))
      expect((await setup.world.api('get', '/v1/operations?kind=change-owner')).body.items).toHaveLength(3)
    })

    it('says that a transfer was not sent if the network failed before its commands', async () => {
      const page = await openTransfer('nora', 2)
      await page.route('**/v1/rooms/**', (route) => route.abort())

      await getSubmitButton(page).click()

      const lines = page.getByRole('dialog').locator('.progress')
      await expect.poll(() => lines.allTextContents()).toEqual(Array(2).fill(expect.stringContaining('not sent')))
    })

    it('follows the retry of a room that a transfer could not move', async () => {
      const page = await openTransfer('mara', 2)
      await setFaults({ failWith: { code: 100006, probability: 1 } })
      await getSubmitButton(page).click()
      await getLine(page, 'mara-1').getByText('rejected', { exact: true }).waitFor()
      await steps.setFaults()

      await getButton(getLine(page, 'mara-1'), 'Try again').click()
      await getSubmitButton(page).click()

      await expect.poll(() => getLine(page, 'mara-1').textContent()).toContain('confirmed')
    })

    it.each(['the console', 'verify.html'])('verifies a file again that has changed under the same name, in %s', async (place) => {
      const file = join(setup.world.directory, 'export.ndjson')
      await confirm(steps.create(`verified-${place.length}`))
      const text = await (
        await fetch(`${setup.world.url}/v1/audit/export`, { headers: { Authorization: `Bearer ${setup.world.secret}` } })
      ).text()
      await writeFile(file, text)
      const page = await open('/audit')
      if (place === 'verify.html') {
        await page.goto(pathToFileURL('libs/audit/verify.html').href)
        await page.locator('[name=key]').fill((await setup.world.api('get', '/v1/audit/public-keys')).body.items[0].vkey)
      }
      const [field, report] = [page.getByLabel('Export to verify'), page.getByRole('article')]
      await field.setInputFiles(file)
      await expect.poll(() => report.textContent()).toMatch(/^Verified/)

      await writeFile(file, text.replace('"First"', '"Forged"'))
      await field.setInputFiles(file)

      await expect.poll(() => report.textContent()).toMatch(/^NOT VERIFIED/)
      await field.setInputFiles([])
      await expect.poll(() => report.count()).toBe(0)
    })

    it('shows every change of a command in the history', async () => {
      await confirm(steps.create('edited'))
      await confirm(steps.update('edited', { roomName: 'Second', notice: 'Welcome' }))
      const page = await open('/rooms/edited')

      const row = page.getByRole('region', { name: 'History' }).getByRole('row').nth(1)

      await expect.poll(() => row.textContent()).toMatch(/Second.*Welcome|Welcome.*Second/)
    })

    it('warns that an erasure matches nothing, and refuses a placeholder', async () => {
      const page = await open('/accounts/Lena')
      await getButton(page, 'Erase this account').click()
      await expect.poll(() => page.getByRole('dialog').textContent()).toContain('Nothing matches this account')
      await erase(page, 'Lena')
      await page.getByText('Nothing was erased').waitFor()
      expect(await readFile(await download(getButton(page, 'Download receipt')), 'utf8')).toContain('Status: Nothing matched')
      await page.goto(`${setup.world.url}/audit/erasures`)
      await page.getByRole('row', { name: /Nothing matched/ }).waitFor()

      await page.goto(`${setup.world.url}/accounts/erased:1`)
      await getButton(page, 'Erase this account').click()
      await page.getByText('This is the placeholder of an account').waitFor()
      await setup.world.api('post', '/v1/erasures').send({ account: 'erased:1', reason: 'Again' }).expect(400)
    })

    it('names the step that lets a second download be compared with the first, and logs both downloads', async () => {
      const page = await open('/audit/evidence?roomId=edited')
      const downloadEvidence = async () => {
        const buffer = await readFile(await download(page.locator('form [type=submit]').last()))
        return { name: 'evidence.zip', mimeType: 'application/zip', buffer }
      }
      const first = await downloadEvidence()
      await confirm(steps.changeOwner('edited', 'dora'))
      const second = await downloadEvidence()
      await page.goto(`${setup.world.url}/audit`)

      await page.locator('[name=checkpointFile]').setInputFiles(first)
      await page.getByLabel('Export to verify').setInputFiles(second)

      await expect.poll(() => page.getByRole('article').textContent()).toMatch(/needs a proof.*paste the earlier checkpoint\.txt/s)
      expect(await page.getByRole('article').textContent()).toContain('no sign of a forgery')
      expect(await page.getByRole('article').getAttribute('class')).toContain('is-not-compared')
      const { items } = (await setup.world.api('get', '/v1/audit/access-log?limit=500')).body
      expect(items.find(({ route }) => route === '/v1/audit/evidence').query).toMatchObject({ content: 'all', script: 'false' })
    })

    it("skips a blocked room's events when the position is set to now", async () => {
      const receiver = await startReceiver(() => 500)
      onTestFinished(() => receiver.close())
      const read = async () => (await setup.world.api('get', '/v1/webhooks/stuck')).body
      await setup.world.api('put', '/v1/webhooks/stuck').send({ url: receiver.url, from: 'now' }).expect(201)
      await confirm(steps.create('blocked'))
      await eventually(read, ({ waitingRooms }) => waitingRooms.length === 1)
      const page = await open('/webhooks')
      await getButton(page, 'Manage').click()
      await page.getByText('Resend or skip events').click()

      await page.getByLabel('Continue from').fill('now')
      await getButton(page, 'Set position').click()
      await page.getByText('The receiver will not get the waiting events').waitFor()
      expect((await read()).waitingRooms).toHaveLength(1)
      await getButton(page, 'Yes, skip them').click()

      await page.getByText('Deliveries continue from the new position.').waitFor()
      expect(await read()).toMatchObject({ waitingRooms: [], lag: 0 })
      await page.getByText('Deliveries for blocked are blocked').waitFor({ state: 'detached' })
      await page.getByLabel('Continue from').fill('yesterday 17:29')
      await getButton(page, 'Set position').click()
      await eventually(read, ({ lag }) => lag > 0)
      await setup.world.api('delete', '/v1/webhooks/stuck').expect(204)
    })

    it("has one owner's share in the file of that owner's broadcasts", async () => {
      await confirm(steps.destroy('edited'))
      const link = (await open('/broadcasts?owner=dora')).getByRole('link', { name: 'Export broadcasts' })
      const [row] = parse(await readFile(await download(link)), { columns: true, bom: true })
      const [totals] = (await setup.world.api('get', '/v1/broadcasts/summary?owner=dora')).body.items

      expect(Number(row.ownerSeconds)).toBeCloseTo(totals.seconds, 0)
      expect(Number(row.ownerSeconds)).toBeLessThan(Number(row.secondsInRange))
    })

    it('follows a selected operation until it is confirmed', async () => {
      await confirm(steps.create('slow'))
      await setFaults({ drop: 1 })
      const { operationId } = (await steps.changeOwner('slow', 'ben').expect(202)).body
      const card = (await open(`/operations?operationId=${operationId}`)).getByRole('region', { name: 'Selected operation' })
      await card.getByText('accepted', { exact: true }).waitFor()

      await steps.reconcile('slow').expect(200)

      await expect.poll(() => card.textContent()).toContain('confirmed')
    })

    it('has the room of the lookup in its form after the user goes back', async () => {
      const page = await open(`/audit?room=slow&at=${new Date().toISOString()}`)
      await page.getByRole('status').getByText('slow').first().waitFor()
      await page.evaluate("history.pushState(null, '', location.href)")
      await page.getByLabel('Room', { exact: true }).fill('blocked')
      await getButton(page, 'Find').click()
      await page.getByRole('status').getByText('blocked').first().waitFor()

      await page.goBack()

      await expect.poll(() => page.getByLabel('Room', { exact: true }).inputValue()).toBe('slow')
      await page.getByRole('status').getByText('slow').first().waitFor()
    })

    it('points to a change of owner within the second of a lookup', async () => {
      await confirm(steps.create('handed'))
      // The transfer lies in the middle of a later second than the create.
      await setTimeout(1_200 - (Date.now() % 1_000))
      await confirm(steps.changeOwner('handed', 'ben'))
      const [{ since }] = (await steps.getOwners('handed')).items.filter(({ to }) => to === 'ben')
      const page = await open(`/audit?room=handed&at=${since.slice(0, 19)}Z`)

      await getButton(page, 'Look up that moment').click()

      await expect.poll(() => page.locator('.result strong').textContent()).toBe('ben')
    })

    it('says that a credential with curly quotes is invalid', async () => {
      const page = await open('/keys')
      await page.locator('[name=token]').fill('“secret”')
      await getButton(page, 'Test').click()

      await expect.poll(() => page.locator('#main .notice').textContent()).toContain('The credential is invalid')
    })

    it('finds a title without its accents and repeated spaces, and shows the reason that matched', async () => {
      await confirm(steps.create('cafe-1', { roomName: 'Late  night Café', reason: 'Ticket 4711' }))
      const page = await open('/broadcasts?from=2026-02-31&to=2026-03-05')
      await page.getByRole('heading', { name: 'Broadcasts', level: 1 }).waitFor()
      const suggestions = page.getByRole('list', { name: 'Suggestions' })

      await page.getByRole('search').getByRole('searchbox').fill('late night cafe')
      await expect.poll(() => suggestions.textContent()).toContain('cafe-1')
      await page.getByRole('search').getByRole('searchbox').fill('4711')
      await expect.poll(() => suggestions.textContent()).toContain('Ticket 4711')
    })

    it('finds a title by its words, in the top bar and in the list of rooms', async () => {
      await confirm(steps.create('singing', { roomName: 'Karaoke all night' }))
      const page = await open('/rooms?q=karaoke+night')
      await page.getByRole('table', { name: 'Rooms' }).getByRole('link', { name: 'Karaoke all night' }).waitFor()

      await page.getByRole('search').getByRole('searchbox').fill('night karaoke')

      await page.getByRole('list', { name: 'Suggestions' }).getByRole('link', { name: 'Karaoke all night' }).waitFor()
    })

    it('describes failing and stopped webhooks in full, and in Chinese', async () => {
      const [closed, gone] = [await startReceiver(() => 204), await startReceiver(() => 410)]
      onTestFinished(() => gone.close())
      await closed.close()
      for (const [name, { url }] of Object.entries({ closed, gone })) {
        await setup.world.api('put', `/v1/webhooks/${name}`).send({ url, from: 'now' }).expect(201)
        onTestFinished(async () => void (await setup.world.api('delete', `/v1/webhooks/${name}`)))
      }
      await confirm(steps.create('undelivered'))
      const page = await open('/webhooks')
      const getRow = (name: string) => page.getByRole('row').filter({ hasText: name })
      const badge = getRow('closed').first().getByText('the connection was refused: ECONNREFUSED')
      const [badgeBox, buttonBox] = [await badge.boundingBox(), await getButton(getRow('closed'), 'Manage').boundingBox()]
      expect.soft(badgeBox.x + badgeBox.width).toBeLessThan(buttonBox.x)
      await getRow('gone').first().getByText('Paused', { exact: true }).waitFor()
      expect.soft(await getRow('gone').last().getByRole('cell').last().textContent()).toBe('Paused')
      await getButton(getRow('closed'), 'Manage').click()
      expect.soft(await page.getByRole('dialog').textContent()).toContain('Deliveries are failing')

      await switchToChinese(page)

      await getRow('gone').first().waitFor()
      const text = await page.locator('#main').textContent()
      expect(text).toMatch(/连接被拒绝：ECONNREFUSED.*接收端返回了 410 Gone/s)
      expect(text).not.toMatch(/refused|responded/)
    })

    it('has the last callback on Health after a restart', async () => {
      await setup.world.restart()
      const components = (await open('/health')).getByRole('region', { name: 'Components' })

      await expect.poll(() => components.textContent()).toContain('Last received')
    })
  })
})
