import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { pauseAfterLoss } from '#ledger'
import { openSqliteEventStore } from '#store/sqlite'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'personal data in the console', () => {
  describe('the console, when handling personal data', () => {
    const setup = setUpBrowserAndService()
    beforeAll(async () => {
      const { create, destroy } = createRoomSteps(setup.world)
      await create('gone', { owner: 'frank' }).set('Prefer', 'wait=10').expect(200)
      await destroy('gone').set('Prefer', 'wait=10').expect(200)
      await create('talk', { owner: 'gina', roomName: 'A frank talk' }).set('Prefer', 'wait=10').expect(200)
      await create('other', { owner: 'frank_2' }).set('Prefer', 'wait=10').expect(200)
    })

    const openDialog = async (account: string) => {
      const page = await openConsoleAs('operator', setup, `/accounts/${account}`)
      await page.getByRole('button', { name: 'Erase this account' }).click()
      return { page, dialog: page.getByRole('dialog', { name: `Erase ${account}` }) }
    }

    it('downloads every event about an account', async () => {
      const page = await openConsoleAs('investigator', setup, '/accounts/frank')
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('link', { name: 'Export all data (NDJSON)' }).click(),
      ])
      const lines = (await readFile(await download.path(), 'utf8')).trim().split('\n')
      expect(JSON.parse(lines[0]!).filter).toMatchObject({ subject: 'frank' })
      expect(lines.join()).toContain('"type":"RoomCreated"')
    })

    it('shows which room blocks an erasure and disables the submit button', async () => {
      const { page, dialog } = await openDialog('gina')
      await dialog.getByRole('alert').getByRole('link', { name: 'talk' }).waitFor()
      await page.getByLabel(/^Reason/).fill('A request')
      await page.getByLabel('Type gina to confirm').fill('gina')
      expect(await getSubmitButton(page).isDisabled()).toBe(true)
    })

    it('blocks an erasure with a legal hold until the hold is released', async () => {
      const holdsPage = await openConsoleAs('counsel', setup, '/audit/legal-holds')
      await holdsPage.getByRole('button', { name: 'Place hold' }).click()
      await holdsPage.getByLabel('Applies to').selectOption('Account')
      await holdsPage.getByRole('textbox', { name: 'Account' }).fill('frnak')
      await holdsPage.getByLabel('Reason').fill('Case 12')
      await holdsPage.getByRole('radio', { name: /Only its broadcasts.*Nothing matches/ }).waitFor()
      await holdsPage.getByRole('textbox', { name: 'Account' }).fill('frank ')
      await holdsPage.getByLabel('Reason').focus()
      await holdsPage.getByRole('radio', { name: /Only its broadcasts.*1 broadcast in 1 room/ }).check()
      await expectAccessible(holdsPage)
      await getSubmitButton(holdsPage).click()
      await holdsPage.getByRole('row', { name: /frank.*1 room.*Only its broadcasts.*Case 12.*Active/ }).waitFor()
      await expectAccessible(holdsPage)

      const { page, dialog } = await openDialog('frank')
      await dialog.getByRole('link', { name: 'gone' }).waitFor()
      await dialog.getByRole('link', { name: 'View 1 hold' }).click()
      await page.getByRole('button', { name: 'Release' }).click()
      await page.getByLabel('Reason').fill('Settled')
      await getSubmitButton(page).click()
      await page.getByRole('row', { name: /Case 12.*Released.*Settled/ }).waitFor()
    })

    it('previews where the account is mentioned, and erases it only after the user types its ID and clicks the submit button', async () => {
      const { getRoom } = createRoomSteps(setup.world)
      const { page, dialog } = await openDialog('frank')
      const erasures: string[] = []
      page.on('request', (request) => request.url().endsWith('/v1/erasures') && erasures.push(request.postData()!))
      await dialog.getByText(/appears in \d+ events in \d rooms?\./).waitFor()
      await dialog.getByRole('link', { name: 'frank_2' }).waitFor()
      await dialog.getByText('A frank talk').first().waitFor()
      await dialog.getByRole('paragraph').filter({ hasText: 'Backups made before' }).waitFor()
      await dialog.getByText('steps for the operator').click()
      await dialog.getByRole('listitem').filter({ hasText: 'Backups made before' }).waitFor()
      expect(await dialog.getByLabel('Replace these mentions too').isChecked()).toBe(false)
      await dialog.getByText("Other people's data mentions the account").waitFor()
      await expectAccessible(page)
      await dialog.getByLabel('Keep these mentions').check()
      await dialog.getByText("Other people's data mentions the account").waitFor({ state: 'detached' })

      const reason = page.getByLabel(/^Reason/)
      await reason.fill('A request')
      await page.getByLabel('Type frank to confirm').fill('fran')
      await page.keyboard.press('Enter')
      await page.getByLabel('Type frank to confirm').fill('frank')
      await reason.press('Enter')
      await reason.fill('The final reason')
      await getSubmitButton(page).click()
      await dialog.getByText('Account erased. A pseudonym now appears in its place.').waitFor()
      expect(erasures.map((body) => JSON.parse(body))).toEqual([{ account: 'frank', mentions: 'keep', reason: 'The final reason' }])
      expect([(await getRoom('gone')).owner, (await getRoom('talk')).info.roomName]).toEqual(['erased:1', 'A frank talk'])
    })

    it('says why retention is paused, and resumes it', async () => {
      const { world } = setup
      await world.restart({ RETENTION_DAYS: '30' }, async () => {
        const store = await openSqliteEventStore(join(world.directory, 'room-ledger.db'))
        await pauseAfterLoss(store, { cause: 'restored' }, () => new Date().toISOString()).finally(() => store.close())
      })
      const page = await openConsoleAs('operator', setup, '/health')
      await page.getByText('A restore could not carry over the legal holds').waitFor()
      await expectAccessible(page)
      await page.getByRole('button', { name: 'Resume retention' }).click()
      await page.getByLabel('Reason').fill('No holds were lost')
      await getSubmitButton(page).click()
      await page.getByText('retention is paused').waitFor({ state: 'detached' })
    })

    it('lists the erasure, and downloads a receipt that does not name the account', async () => {
      const [{ erasureId }] = (await setup.world.api('get', '/v1/erasures')).body.items
      const page = await openConsoleAs('auditor', setup, '/audit')
      await page.getByRole('link', { name: 'Erasures' }).click()
      await page.getByRole('button', { name: 'View receipt' }).click()
      const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download receipt' }).click()])
      const receipt = await readFile(await download.path(), 'utf8')
      expect(receipt).toMatch(new RegExp(`${erasureId}[^]*The final reason[^]*at the vendor[^]*outside the ledger`))
      expect(receipt).not.toContain('frank')
      await expectAccessible(page)
    })
  })
})
