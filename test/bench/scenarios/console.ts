import type { Page } from 'playwright-core'
import { startBrowser } from '../../browser/browser.js'
import { openConsole } from '../../browser/console.js'
import { findProgramPath } from '../../support/runner/required-programs.js'
import type { Bench } from '../bench.js'
import type { Measurement } from '../measurement.js'
import { waitUntilIdle } from '../idle.js'
import { importCallbacks } from '../ledger.js'

/** Measures the console in a real browser, with many rooms and with one room that has a long history. */
export const measureConsole = async (bench: Bench): Promise<readonly Measurement[]> => {
  const chromium = findProgramPath('chromium')
  if (!chromium) {
    console.error('Skipping the console benchmark because Chromium is not installed.')
    return []
  }
  const [rooms, entries] = bench.isQuick ? [2_000, 1_000] : [100_000, 10_000]
  const { directory } = await bench.keep(`console-of-${rooms}`, async (directory) => {
    const startedAt = Date.now() - 3_600_000
    await importCallbacks(directory, { run: 'list', shape: 'endless', rooms, startedAt }, rooms)
    await importCallbacks(directory, { run: 'long', shape: 'endless', rooms: 1, startedAt: startedAt + rooms }, entries)
    return {}
  })
  const service = await bench.service(directory)
  await service.caughtUp()
  await waitUntilIdle(service.pid)

  const browser = await startBrowser(chromium)
  await using afterwards = new AsyncDisposableStack()
  afterwards.defer(browser.close)
  const page = await openConsole(browser, service, '/keys')
  await page.addInitScript(noteLongTasks)
  await (await page.context().newCDPSession(page)).send('Network.setCacheDisabled', { cacheDisabled: true })

  const first: number[] = []
  for (let round = 0; round < bench.rounds; round += 1) {
    const begun = performance.now()
    await page.goto(`${service.url}/rooms`, { waitUntil: 'commit' })
    await page.getByRole('row').nth(1).waitFor()
    first.push((performance.now() - begun) / 1000)
  }
  // Loading 1,000 pages of 100 rows takes minutes.
  await page.route('**/v1/rooms?*', (route) => route.continue({ url: route.request().url().replace('limit=100', 'limit=500') }))
  await page.reload()
  const list = await maxTask(page, 'Rooms', rooms + 1)
  await page.goto(`${service.url}/rooms/long-0`)
  const history = await maxTask(page, 'History', entries)
  const [ofRooms, ofEntries] = [rooms, entries].map((count) => count.toLocaleString('en'))
  return [
    { what: `console: first list of ${ofRooms} rooms, nothing cached`, unit: 's', values: first, target: { atMost: 1 } },
    { what: `console: list of ${ofRooms} rooms scrolled to its end: longest task`, unit: 'ms', values: [list], target: { atMost: 100 } },
    {
      what: `console: history of ${ofEntries} entries scrolled to its end: longest task`,
      unit: 'ms',
      values: [history],
      target: { atMost: 100 },
    },
  ]
}

/** Runs in the page. Browsers report only tasks that take 50 ms or more. */
const noteLongTasks = `
  globalThis.longest = 0
  new PerformanceObserver((list) => { for (const { duration } of list.getEntries()) globalThis.longest = Math.max(globalThis.longest, duration) })
    .observe({ type: 'longtask' })`

/** Scrolls a paginated table to its last row and back. @returns milliseconds */
const maxTask = async (page: Page, table: string, rows: number): Promise<number> => {
  await page.getByRole('table', { name: table }).getByRole('row').nth(1).waitFor()
  await page.evaluate('globalThis.longest = 0')
  const last = page.locator(`table[aria-label="${table}"] tr[aria-rowindex="${rows + 1}"]`)
  while ((await last.count()) === 0) {
    await page.keyboard.press('End')
  }
  for (let step = 0; step < 50; step += 1) {
    await page.mouse.wheel(0, -2_000)
  }
  return page.evaluate<number>('globalThis.longest')
}
