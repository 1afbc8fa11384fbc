import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService, switchToChinese } from './console.js'
import { downloadCsv } from './download.js'

const moderator = 'mod@example.org'

const labels = {
  en: {
    key: 'API key',
    signIn: 'Sign in',
    tab: 'Commands',
    command: 'Command',
    destroy: 'Destroy room',
    period: 'Period',
    lastMonth: 'Last month',
    count: '2 commands',
  },
  zh: {
    key: 'API 密钥',
    signIn: '登录',
    tab: '命令',
    command: '命令',
    destroy: '解散房间',
    period: '时段',
    lastMonth: '上个月',
    count: '2 条命令',
  },
}

const select = (page: Page, name: string, label: string) => page.getByRole('combobox', { name, exact: true }).selectOption({ label })
const readRows = (page: Page): Promise<string[]> => page.locator('tbody tr').allInnerTexts()

withRequiredPrograms(['chromium'], 'the review of commands', () => {
  describe('the review of commands in the console', () => {
    beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2026-02-20T12:00Z'), shouldAdvanceTime: true }))
    afterAll(() => void vi.useRealTimers())
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' }, { now: () => Date.now() })
    beforeAll(async () => {
      const steps = createRoomSteps(setup.world)
      const confirm = async (request) => {
        vi.setSystemTime(Date.now() + 60_000)
        await request.set('Prefer', 'wait=30').expect(200)
      }
      const takeDown = (roomId: string, reason: string) => confirm(steps.destroy(roomId).query({ reason }).set('On-Behalf-Of', moderator))

      await confirm(steps.create('stage', { owner: 'anna', roomName: 'February show' }))
      await takeDown('stage', 'Spam')

      vi.setSystemTime('2026-03-10T12:00Z')
      await confirm(steps.create('stage', { owner: 'ben', roomName: 'Rude title' }))
      await confirm(steps.update('stage', { roomName: 'March show', reason: 'Moderated title' }))
      await confirm(steps.changeOwner('stage', 'carla'))
      await takeDown('stage', 'Ticket OPS-2718')
      await confirm(steps.create('casino', { owner: 'dora', roomName: '深夜赌场' }))
      await takeDown('casino', 'Gambling')

      vi.setSystemTime('2026-04-02T12:00Z')
      await confirm(steps.create('stage', { owner: 'emil', roomName: 'April show' }))
      await steps.destroy('absent').expect(404)
      await confirm(steps.create('unclear', { owner: 'fay' }))
      await steps.setFaults({ acceptThenTimeout: 1, commands: ['destroy_room'] })
      await confirm(steps.destroy('unclear'))
      await steps.setFaults()
      await setup.world.restart({}, () => vi.useRealTimers())
    })

    it.each(['en', 'zh'] as const)(
      "takes an auditor from signing in to a file of last month's takedowns in five steps (%s)",
      async (language) => {
        const texts = labels[language]
        const page = await openConsoleAs('auditor', setup)
        await page.clock.setSystemTime('2026-04-15T12:00Z')
        await page.context().clearCookies()
        await page.goto(setup.world.url)
        if (language === 'zh') {
          await switchToChinese(page)
        }
        const deniedUrls: string[] = []
        page.on('response', (response) => response.status() === 403 && deniedUrls.push(response.url()))

        await page.getByLabel(texts.key).fill(`auditor-${setup.world.secret}`)
        await page.getByRole('button', { name: texts.signIn }).click()
        await page.getByRole('link', { name: texts.tab, exact: true }).click()
        await select(page, texts.command, texts.destroy)
        await select(page, texts.period, texts.lastMonth)
        await page.getByRole('status').getByText(texts.count, { exact: true }).waitFor()
        const file = await downloadCsv(page)

        expect(file).toMatchObject([
          { roomId: 'casino', roomName: '深夜赌场', owner: 'dora', kind: 'destroy-room', onBehalfOf: moderator, reason: 'Gambling' },
          {
            roomId: 'stage',
            roomName: 'March show',
            owner: 'carla',
            kind: 'destroy-room',
            onBehalfOf: moderator,
            reason: 'Ticket OPS-2718',
          },
        ])
        expect(await readRows(page)).toEqual([
          expect.stringMatching(/深夜赌场.*casino.*dora.*mod@example\.org.*Gambling/s),
          expect.stringMatching(/March show.*stage.*carla.*mod@example\.org.*OPS-2718/s),
        ])
        expect(deniedUrls).toEqual([])
        await expectAccessible(page)
      },
    )

    it.each([
      ['kind=update-room', /Rude title.*ben.*Edit room.*Name: March show.*Moderated title.*confirmed/s],
      ['kind=change-owner', /March show.*ben.*Change owner.*New owner: carla/s],
      ['kind=create-room&roomId=casino', /casino\s+–\s+Create room/],
      ['status=rejected', /absent.*Unknown.*Destroy room.*rejected.*100004 \w+/s],
      ['kind=destroy-room&roomId=unclear', /confirmed.*Doubtful: the room has ended, but its host may have ended it/s],
    ])('shows the room at that time, the request, and the result for %s', async (filter, row) => {
      const page = await openConsoleAs('auditor', setup, `/audit/commands?${filter}`)
      await page.getByText('1 command', { exact: true }).waitFor()

      expect(await readRows(page)).toEqual([expect.stringMatching(row)])
      expect(await page.getByText('Doubtful').count()).toBe(filter.includes('unclear') ? 1 : 0)
    })

    it('filters by person, room, and status, explains an empty result, and prints the filters', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/commands?kind=destroy-room')
      await page.getByText('For another program’s calls to the vendor, enter its admin account under People.').waitFor()
      await page.getByLabel('Requested by').fill(moderator)
      await page.getByText('“On behalf of” is the person for whom it acted.').waitFor()
      await page.getByLabel('Requested by').fill('all')
      await page.getByText('5 commands').waitFor()
      await page.getByLabel('On behalf of').fill(moderator)
      await page.getByText('3 commands').waitFor()
      await page.getByLabel('Room ID').fill('stage')
      await page.getByText('2 commands').waitFor()
      await select(page, 'Status', 'Confirmed')
      await page.locator('a[download][href*="status=confirmed"]').waitFor()

      expect((await downloadCsv(page)).map(({ owner }) => owner)).toEqual(['carla', 'anna'])
      await page.emulateMedia({ media: 'print' })
      expect(await page.getByRole('main').innerText()).toMatch(
        /All time\s+Command: Destroy room\s+Status: confirmed\s+Room ID: stage\s+Requested by: all\s+On behalf of: mod@example\.org/,
      )
    })

    it('names the list in the access log', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/commands?roomId=casino')
      await page.getByText('2 commands').waitFor()
      await page.getByRole('link', { name: 'Access log' }).click()
      await page.getByRole('button', { name: 'Show', exact: true }).click()

      expect(await page.getByRole('table').innerText()).toMatch(/Listed commands\s+GET \/v1\/audit\/operations .*roomId=casino/)
    })

    it.each(['en', 'zh'] as const)('filters Operations by command, and downloads the matches (%s)', async (language) => {
      const texts = labels[language]
      const page = await openConsoleAs('analyst', setup, '/operations?roomId=stage')
      if (language === 'zh') {
        await switchToChinese(page)
      }
      await select(page, texts.command, texts.destroy)
      await expect.poll(() => readRows(page)).toEqual([expect.stringContaining('OPS-2718'), expect.stringContaining('Spam')])

      expect(await downloadCsv(page)).toMatchObject([{ owner: 'carla' }, { owner: 'anna' }])
    })

    it('says that the period of anomalies selects by detection, even if it has none', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/anomalies?period=custom&from=2020-12-01&to=2020-12-31')
      await page.getByText('No anomalies match these filters.').waitFor()

      expect(await page.getByText('The period selects by the time of detection.').count()).toBe(1)
      await switchToChinese(page)
      await page.getByText('时段按发现时间筛选').waitFor()
    })

    it('downloads the anomalies that match the filters, with their reviews', async () => {
      const { world } = setup
      await sendCallbacks(world, ...['reviewed', 'waiting'].map((roomId) => buildCreateCallback(roomId, 'anna', Date.now() - 3_600_000)))
      const [{ eventIds }] = (await world.api('get', '/v1/audit/anomalies?roomId=reviewed')).body.items
      await world.api('post', '/v1/audit/anomalies/reviews').send({ eventIds, note: 'The proxy was slow' }).expect(201)
      const page = await openConsoleAs('auditor', setup, '/audit/anomalies?kind=late-callback')
      expect(await downloadCsv(page)).toMatchObject([{ kind: 'late-callback', roomId: 'waiting' }])

      await select(page, 'Review status', 'Any')
      await page.getByText('The proxy was slow').waitFor()
      await switchToChinese(page)
      const file = await downloadCsv(page)

      expect(file).toMatchObject([{ roomId: 'waiting' }, { roomId: 'reviewed' }])
      expect(Object.values(file[1]!).join()).toContain('The proxy was slow')
    })
  })
})
