import { expect, it, onTestFinished } from 'vitest'
import { eventually, startReceiver } from './support/receiver.js'
import { startSandbox } from './support/vendor.js'

const hook = 'Live.CallbackBeforeSendGift'

const start = async (getStatus?: Parameters<typeof startReceiver>[0]) => {
  const receiver = await startReceiver(getStatus)
  const { sandbox, vendor } = await startSandbox({ callbackUrl: receiver.url })
  onTestFinished(async () => void (await Promise.all([sandbox.close(), receiver.close()])))
  return { receiver, vendor }
}

it("asks the hook about each gift, and adds it to the room's totals", async () => {
  const { receiver, vendor } = await start()
  await vendor.act('hall', 'anna', 'create')

  await vendor.act('hall', 'ben', 'sendGift', { giftId: 'rose', count: 3, coins: 10 })
  await vendor.act('hall', 'ben', 'sendGift', { to: ['anna', 'cleo'] })
  await vendor.act('hall', 'anna', 'dissolve', { wait: true })

  expect(receiver.received.find(({ body }) => body.CallbackCommand === hook)!.body).toMatchObject({
    RoomId: 'hall',
    GiftWater: { From_Account: 'ben', To_Account: ['anna'], GiftId: 'rose', Count: 3, Coins: 10 },
  })
  expect(receiver.received.at(-1)!.body.Statistic).toMatchObject({ TotalGiftsSent: 5, TotalGiftCoins: 32, TotalUniqueGiftSenders: 1 })
})

it.each([
  [[hook], 409, 0],
  [[hook, 'Live.CallbackBeforeCallBackNotBlock'], 200, 1],
  [[], 200, 1],
])('with the callbacks %j, answers a gift whose hook fails with %i', async (CallbackCommandList, status, TotalGiftCoins) => {
  const { receiver, vendor } = await start(() => 503)
  await vendor.call('update_callback', { Url: receiver.url, CallbackCommandList }, { service: 'live_config' })
  await vendor.act('hall', 'anna', 'create')

  expect((await vendor.act('hall', 'ben', 'sendGift')).status).toBe(status)
  expect(await vendor.rooms()).toMatchObject([{ statistics: { TotalGiftCoins } }])
})

it('names each invalid field', async () => {
  const { vendor } = await start()

  const { status, body } = await vendor.act('hall', 'ben', 'sendGift', { to: [], giftId: 1, count: 0, coins: '5', wait: 'yes' })

  expect([status, Object.keys(body.errors)]).toEqual([400, ['to', 'giftId', 'count', 'coins', 'wait']])
})

it("waits for the action's own callbacks, and not for those of another room", async () => {
  const release = Promise.withResolvers<number>()
  const { receiver, vendor } = await start(({ body }) => (body.RoomInfo?.RoomId === 'slow' ? release.promise : 200))
  await vendor.control('PUT', 'faults', { duplicate: 1, shuffle: 1 })
  const slow = vendor.act('slow', 'anna', 'create', { wait: true })
  await eventually(() => receiver.received.length > 0)

  expect((await vendor.act('hall', 'ben', 'create', { wait: true })).body).toMatchObject({ ok: true, callbacks: [{ attempts: 2 }] })
  release.resolve(500)

  expect(await slow).toMatchObject({ status: 502, body: { ok: false, callbacks: [{ status: 'failed', httpStatus: 500 }] } })
})

it('does not wait for a callback that a fault has dropped', async () => {
  const { vendor } = await start()
  await vendor.control('PUT', 'faults', { drop: 1 })

  expect(await vendor.act('hall', 'anna', 'create', { wait: true })).toMatchObject({
    status: 200,
    body: { callbacks: [{ status: 'dropped' }] },
  })
})
