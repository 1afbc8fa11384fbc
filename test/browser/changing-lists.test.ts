import { readFile } from 'node:fs/promises'
import { parse } from 'csv-parse/sync'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { createAuditSteps } from '../support/steps/audit-steps.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, openConsoleAs, scopesByRole, setUpBrowserAndService, switchToChinese, type Role } from './console.js'

/** The download reads 500 rooms at a time, and the list reads 100. */
const roomIds = Array.from({ length: 620 }, (_, n) => `busy-${String(n).padStart(3, '0')}`)
const rolesWithRooms = (Object.keys(scopesByRole) as Role[]).filter((role) => scopesByRole[role].includes('rooms:read'))

const download = async (page: Page, name: string): Promise<string> => {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()])
  return readFile(await file.path(), 'utf8')
}

const scrollPastRow = async (page: Page, tableName: string, row: number): Promise<void> => {
  await expect
    .poll(async () => {
      await page.evaluate('scrollTo(0, document.body.scrollHeight)')
      return Number(await page.getByRole('table', { name: tableName }).getAttribute('aria-rowcount')) - 1
    })
    .toBeGreaterThan(row)
}

withRequiredPrograms(['chromium'], 'lists that keep changing', () => {
  describe('the console with several pages of rooms that keep changing', () => {
    const setup = setUpBrowserAndService()
    let eventTime = Date.now() - 3_600_000
    const nextTime = () => (eventTime += 1_000)
    const create = (roomId: string, owner = 'anna') => sendCallbacks(setup.world, buildCreateCallback(roomId, owner, nextTime()))
    const rename = (RoomId: string, RoomName: string) =>
      sendCallbacks(setup.world, {
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        EventTime: nextTime(),
        RoomInfo: { RoomId, RoomName },
      })
    const waitForIndex = () =>
      expect.poll(async () => (await setup.world.api('get', '/v1/rooms?limit=1').expect(200)).body.indexLag).toBeUndefined()
    beforeAll(async () => {
      for (const roomId of [...roomIds, 'talkative']) {
        await create(roomId)
      }
      for (let n = 0; n < 220; n += 1) {
        await rename('talkative', `Topic ${n}`)
      }
    })

    it('downloads each matching room once, although rooms change before and during the download', async () => {
      const page = await openConsoleAs('analyst', setup, '/rooms?q=busy-&status=active')
      await scrollPastRow(page, 'Rooms', 100)
      await rename('busy-000', 'Renamed before')
      await create('busy-new')
      await sendCallbacks(setup.world, buildDestroyCallback('busy-619', nextTime()))
      await waitForIndex()
      let renameCount = 0
      await page.route(/\/v1\/rooms\?.*cursor=/, async (route) => {
        await rename(roomIds[(renameCount += 1)], 'Renamed meanwhile')
        await waitForIndex()
        await route.continue()
      })

      const rows = parse(await download(page, 'Download CSV'), { columns: true, bom: true })

      expect(rows.map(({ roomId }) => roomId).toSorted()).toEqual([...roomIds.slice(0, -1), 'busy-new'])
      expect(rows).toContainEqual(expect.objectContaining({ roomId: 'busy-000', roomName: 'Renamed before' }))
      expect(renameCount).toBeGreaterThan(0)
      await page.unrouteAll({ behavior: 'wait' })
    })

    it.each([
      ['the index is behind', { json: { items: [], nextCursor: null, indexLag: 1 } }, 'No file was saved'],
      ['callbacks wait in the inbox', { json: { items: [], nextCursor: null, inboxBacklog: 1 } }, 'No file was saved'],
      ['a request fails', { status: 502, body: '' }, 'The service is unreachable'],
    ])('saves no rooms, and says so, if %s', async (_, response, message) => {
      const page = await openConsoleAs('analyst', setup, '/rooms')
      const downloads = []
      page.on('download', (file) => void downloads.push(file))
      await page.route(/\/v1\/rooms\?.*cursor=/, (route) => route.fulfill(response))
      await page.getByRole('button', { name: 'Download CSV' }).click()
      await page.getByRole('alert').getByText(message).waitFor()
      expect(downloads).toEqual([])
    })

    it.each(rolesWithRooms)('offers the %s a refresh of a scrolled room list', async (role) => {
      const page = await openConsoleAs(role, setup, '/rooms')
      await scrollPastRow(page, 'Rooms', 100)
      await page.evaluate('scrollTo(0, 0)')
      await rename('busy-300', `Renamed for ${role}`)
      await create(`new-for-${role}`)
      await waitForIndex()

      await page.getByRole('button', { name: 'Refresh' }).click()

      await expect.poll(() => page.getByRole('row').nth(1).innerText()).toContain(`new-for-${role}`)
      expect(await page.getByRole('row').nth(2).innerText()).toContain(`Renamed for ${role}`)
    })

    it('keeps loading the next page when a room changes', async () => {
      const page = await openConsoleAs('developer', setup, '/rooms')
      const nextPageRequest = Promise.withResolvers()
      await page.route(/\/v1\/rooms\?.*cursor=/, nextPageRequest.resolve)
      const scrolling = scrollPastRow(page, 'Rooms', 100)
      const route = await nextPageRequest.promise

      await create('new-while-loading')
      await page.getByRole('button', { name: 'Refresh' }).waitFor()
      await route.continue()

      await scrolling
      expect(route.request().failure()).toBeNull()
    })

    it('offers a refresh of a short list only while the pointer holds its rows in place', async () => {
      await create('short-1')
      const page = await openConsoleAs('support', setup, '/rooms?q=short-')
      await switchToChinese(page)
      const refresh = page.getByRole('button', { name: '刷新', exact: true })
      await page.getByRole('link', { name: 'short-1' }).hover()
      await create('short-2')
      await refresh.waitFor()
      await page.getByRole('heading', { level: 1 }).hover()
      await page.getByRole('link', { name: 'short-2' }).waitFor()
      await expect.poll(() => refresh.count()).toBe(0)
    })

    it.each(rolesWithRooms)('offers the %s a refresh of a scrolled history', async (role) => {
      const page = await openConsoleAs(role, setup, '/rooms/talkative')
      const refresh = page.getByRole('button', { name: 'Refresh' })
      await scrollPastRow(page, 'History', 200)
      expect(await refresh.count()).toBe(0)
      await rename('talkative', `Topic for ${role}`)

      const { y } = await refresh.boundingBox()
      expect(y).toBeGreaterThan(0)
      expect(y).toBeLessThan(page.viewportSize().height)
      const [response] = await Promise.all([page.waitForResponse(/\/history\?/), refresh.click()])

      expect(await response.text()).toContain(`Topic for ${role}`)
      await refresh.waitFor({ state: 'detached' })
    })

    it.each(rolesWithRooms)("shows the %s a person's new room and operation", async (role) => {
      const person = `host-of-${role}`
      const createAsPerson = (roomId: string) =>
        createRoomSteps(setup.world).create(roomId, { owner: person }).set('On-Behalf-Of', person).set('Prefer', 'wait=30').expect(200)
      await createAsPerson(`${role}-first`)
      const page = await openConsoleAs(role, setup, `/accounts/${person}`)
      const operations = page.getByRole('region', { name: `behalf of ${person}` })
      await operations.waitFor()

      await createAsPerson(`${role}-second`)

      await expect.poll(() => page.getByRole('region', { name: 'Rooms owned now' }).innerText()).toContain(`${role}-second`)
      await expect.poll(() => operations.innerText()).toContain(`${role}-second`)
    })

    it('offers a refresh of the quarantine, which it cannot poll without filling the access log', async () => {
      const page = await openConsoleAs('operator', setup, '/callbacks')
      const quarantine = page.getByRole('region', { name: 'Quarantine' })
      await page.getByRole('table').first().waitFor()
      expect(await quarantine.count()).toBe(0)
      for (const count of [1, 2]) {
        await sendCallbacks(setup.world, { CallbackCommand: 'Live.CallbackAfterChangeOwner', EventTime: nextTime() })
        await quarantine.getByRole('button', { name: 'Refresh' }).click()
        await expect.poll(() => quarantine.getByRole('button', { name: 'Replay' }).count()).toBe(count)
        await quarantine.getByRole('button', { name: 'Refresh' }).waitFor({ state: 'detached' })
      }
    })

    it('downloads a checkpoint that was signed after the page had loaded', async () => {
      const audit = createAuditSteps(setup.world)
      await audit.signCheckpoint()
      const page = await openConsoleAs('auditor', setup, '/audit/integrity')
      await page.getByText('The latest checkpoint covers').waitFor()
      await page.locator('main summary').click()
      await create('signed-later')
      const { size } = await audit.signCheckpoint()

      expect(Number((await download(page, 'Download checkpoint')).split('\n')[1])).toBeGreaterThanOrEqual(size)
    })

    it.each([
      ['/rooms', 'Search rooms', /current names.*“Topic 7”.*Broadcasts.*History/s, '搜索房间', /当前名称.*“Topic 7”.*直播场次.*历史/s],
      [
        '/broadcasts',
        'Search Broadcasts',
        /“Topic 7”.*last title.*History/s,
        /搜索.*直播场次|直播场次.*搜索/,
        /“Topic 7”.*以前的名称.*历史/s,
      ],
    ])('says what was searched on %s, and where earlier titles are', async (path, label, text, chineseLabel, chineseText) => {
      await rename('talkative', 'Just chatting')
      const page = await openConsoleAs('analyst', setup, path)
      await page.getByRole('searchbox', { name: label }).fill('Topic 7')
      await expect.poll(() => page.getByRole('main').innerText()).toMatch(text)
      await expectAccessible(page)
      await switchToChinese(page)
      await page.getByRole('searchbox', { name: chineseLabel }).fill('Topic 7')
      await expect.poll(() => page.getByRole('main').innerText()).toMatch(chineseText)
    })

    it('says what the global search has searched, and where earlier titles are', async () => {
      const page = await openConsoleAs('analyst', setup, '/overview')
      const search = page.getByRole('search')
      await search.getByRole('searchbox').fill('Topic 7')
      await expect.poll(() => search.innerText()).toMatch(/No results.*current names.*“Topic 7”.*Broadcasts.*History/s)
      await switchToChinese(page)
      await search.getByRole('searchbox').fill('Topic 7')
      await expect.poll(() => search.innerText()).toMatch(/没有结果.*当前名称.*“Topic 7”.*直播场次.*历史/s)
    })

    it('does not mention titles if no text was searched', async () => {
      const page = await openConsoleAs('analyst', setup, '/rooms?owner=nobody')
      expect(await page.locator('.empty', { hasText: 'No rooms match' }).innerText()).not.toContain('title')
    })

    it("leaves a requester out of an erasure's receipt, if that person was erased after the receipt was opened", async () => {
      const erase = (account: string) => setup.world.api('post', '/v1/erasures').send({ account, reason: 'A request' })
      await erase('viewer').set('On-Behalf-Of', 'former-clerk').expect(202)
      const page = await openConsoleAs('auditor', setup, '/audit/erasures')
      await page.getByRole('button', { name: 'View receipt' }).click()
      await page.getByRole('dialog').getByText('former-clerk').waitFor()
      await erase('former-clerk').expect(202)

      expect(await download(page, 'Download receipt')).not.toContain('former-clerk')
    })
  })
})
