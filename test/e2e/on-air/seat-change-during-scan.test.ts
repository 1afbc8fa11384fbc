import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { sendCallbacks } from '../../support/steps/on-air-steps.js'
import { Evening, startEveningVendor } from '../../support/fixtures/pay-evening.js'
import { createWorld, eventually } from '../../support/service/world.js'

it.each([{ accounts: ['anna'] }, { accounts: ['anna', 'ben'] }])(
  'reports no loss if $accounts take seats while the scan is reading them',
  async ({ accounts }) => {
    const evening = new Evening('busy-seats', false)
    const delayedCallbacks = []
    // Each seat is taken between a request and its response. The pauses give the three moments different timestamps.
    const vendor = await startEveningVendor([evening], async (command) => {
      const seat = delayedCallbacks.length
      if (command === 'get_seat_list' && seat < accounts.length) {
        await sleep(5)
        delayedCallbacks.push(evening.seat(accounts[seat], seat))
        await sleep(5)
      }
    })
    onTestFinished(vendor.close)
    const settings = { LIVE_BASE_URL: vendor.url, LIVE_RECORD_ON_AIR: 'true', CONFIRMATION_TIMEOUT_MS: '100', RECONCILE_RATE: '100' }
    const world = await createWorld(settings, {}, 'sqlite')
    onTestFinished(() => world.close())
    const readStarts = async () =>
      (await world.reader('get', '/v1/rooms/busy-seats/on-air').expect(200)).body.items.map(({ since }) => since)
    await sendCallbacks(world, evening.open('anna'))
    await eventually(async () => (await readStarts()).length === accounts.length)

    await sendCallbacks(world, ...delayedCallbacks)

    const { items } = (await world.reader('get', '/v1/broadcasts').expect(200)).body
    expect(items).toMatchObject([{ onAirWarnings: [] }])
    expect(await readStarts()).toEqual(delayedCallbacks.map(({ EventTime }) => new Date(EventTime).toISOString()))
  },
)
