import { execFileSync } from 'node:child_process'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'

const [firstOwner, secondOwner, unseenOwner] = ['1873456789012345601', '1873456789012345602', '1873456789012345603']
const roomId = `live_${firstOwner}`
const openRoomId = `live_${secondOwner}`
/** IDs of this length wrap within their column. */
const [longOwner, longRoomId] = ['0a1b2c3d'.repeat(4), `room_${'9f8e7d6c'.repeat(5)}end`]
const start = Date.parse('2025-12-01T02:00+08:00')
const minuteMs = 60_000

const buildOwnerChange = (RoomId, from, to, EventTime) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  Operator_Account: from,
  EventTime,
})

const buildBroadcast = (room, owner, statistic) => [
  buildCreateCallback(room, owner, start),
  buildSeatsCallback(room, { 0: owner }, start + 1_000),
  buildOwnerChange(room, owner, secondOwner, start + 80 * minuteMs),
  { ...buildDestroyCallback(room, start + 100 * minuteMs), Statistic: statistic },
]

/** Each page's name, its path, the strings that it prints on one line, and those that may wrap. */
const printouts = [
  ['owner-changes', '/audit/owner-changes', [roomId, firstOwner, secondOwner], [longOwner, longRoomId]],
  ['commands', '/audit/commands', [openRoomId, secondOwner]],
  ['people', `/audit/people?person=${firstOwner}`, [roomId, firstOwner, secondOwner]],
  ['anomalies', '/audit/anomalies', ['gap_1873456789012345604', unseenOwner]],
  ['lookup', `/audit?room=${roomId}&at=${new Date(start + 90 * minuteMs).toISOString()}`, [roomId, secondOwner]],
  ['access-log', '/audit/access-log', [], [roomId]],
  [
    'broadcasts',
    '/broadcasts?period=month&date=2025-12-01',
    [roomId, firstOwner, secondOwner, '125,000', '48,219', '1,234,567,890', '987,654,321'],
    [longOwner, longRoomId],
  ],
  ['room', `/rooms/${roomId}`, [roomId, firstOwner, secondOwner, '125000', '48219']],
  ['long-room', `/rooms/${longRoomId}`, ['1234567890', '987654321'], [longOwner, longRoomId]],
  ['rooms', '/rooms', [openRoomId, secondOwner]],
  ['account', `/accounts/${firstOwner}?period=month&date=2025-12-01`, [roomId, firstOwner]],
  ['operations', '/operations', [openRoomId]],
  ['feed', '/feed', []],
  ['callbacks', '/callbacks', []],
  ['overview', '/overview', [secondOwner]],
].map(([name, path, unbroken, wrapped = []]) => ({ name, path, unbroken, wrapped }))

withRequiredPrograms(['chromium', 'pdftotext'], 'the console on paper', () => {
  describe('the console on A4 paper', () => {
    const setup = setUpBrowserAndService({ LIVE_RECORD_ON_AIR: 'true' })
    let page: Page
    beforeAll(async () => {
      const largeFigures = {
        TotalViewers: 12_345_678,
        TotalGiftsSent: 7_654_321,
        TotalGiftCoins: 1_234_567_890,
        TotalLikesReceived: 987_654_321,
      }
      await sendCallbacks(
        setup.world,
        ...buildBroadcast(roomId, firstOwner, { TotalGiftCoins: 125_000, TotalLikesReceived: 48_219 }),
        ...buildBroadcast(longRoomId, longOwner, largeFigures),
        buildCreateCallback('gap_1873456789012345604', firstOwner, start),
        buildDestroyCallback('gap_1873456789012345604', start + 2 * minuteMs),
        buildOwnerChange('gap_1873456789012345604', unseenOwner, secondOwner, start + minuteMs),
      )
      await createRoomSteps(setup.world).create(openRoomId, { owner: secondOwner }).set('Prefer', 'wait=10').expect(200)
      page = await openConsole(setup.browser, setup.world, '/keys')
    })

    describe.each(['en', 'zh'])('in the language %s', (language) => {
      it.each(printouts)('prints $name with whole IDs and figures, and one time zone', async ({ name, path, unbroken, wrapped }) => {
        await page.evaluate((value) => localStorage.setItem('preferences', value), JSON.stringify({ language, zone: 'Asia/Shanghai' }))
        await page.goto(setup.world.url + path)
        await page.getByRole('heading', { level: 1 }).waitFor()
        if (name === 'access-log') {
          await page.getByRole('main').locator('[type=submit]').click()
        }
        for (const value of [...unbroken, ...wrapped]) {
          await page.getByRole('main').filter({ hasText: value }).waitFor()
        }
        await expect.poll(() => page.locator('.loading').count()).toBe(0)
        await page.locator('.card > details:has(dl)').evaluateAll((sections) => sections.forEach((section) => (section.open = true)))

        const margin = { top: '1cm', right: '1cm', bottom: '1cm', left: '1cm' }
        const pdf = await page.pdf({ format: 'A4', margin, path: `test-results/${name}-${language}.pdf` })
        const text = execFileSync('pdftotext', ['-raw', '-', '-'], { input: pdf, encoding: 'utf8' })

        expect(text).not.toContain('…')
        // The totals repeat these figures, so one whole copy does not show that the last column fits.
        expect(text).not.toMatch(/\b(48,|987,654,)\d{0,2}\s/)
        for (const value of unbroken) {
          expect(text).toContain(value)
        }
        for (const value of wrapped) {
          expect(text.replaceAll('\n', '')).toContain(value)
        }
        for (const sheet of text.split('\f').filter((content) => content.includes('125,000'))) {
          expect(sheet.replaceAll(/\s/g, '')).toMatch(/Giftcoins|礼物金币/)
        }
        expect(text.match(/(Times are in|时区：)\s*Asia\/Shanghai/g)).toHaveLength(1)
      })
    })
  })
})
