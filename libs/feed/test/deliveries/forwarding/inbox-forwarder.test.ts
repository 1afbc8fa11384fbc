import { expect, it, onTestFinished, vi } from 'vitest'
import { InboxForwarder } from '#feed/deliveries'
import { buildSeatsCallback } from '../../../../../test/support/steps/on-air-steps.js'
import { startReceiver } from '../../../../../test/support/servers/receiver.js'
import { silentLogger } from '../../../../../test/support/service/test-logger.js'
import { createDataDir, openIntake } from '../../../../ledger/test/inbox/intake-fixture.js'

const setUp = async (respond?: Parameters<typeof startReceiver>[0]) => {
  const target = await startReceiver(respond)
  const { inbox, send } = openIntake(createDataDir())
  const forwarder = new InboxForwarder({ url: target.url, inbox, logger: silentLogger })
  onTestFinished(() => forwarder.stop().then(target.close))
  const add = (roomId: string, name: string) =>
    send(buildSeatsCallback(roomId, { 0: name }, Date.now()), { request: { query: name, headers: {} } })
  return { forwarder, inbox, add, listAttempts: () => target.deliveries.map(({ url }) => url.split('?')[1]) }
}

it('retries a failing room in order, without blocking other rooms', async () => {
  let isFailing = true
  const { forwarder, add, listAttempts } = await setUp(({ url }) => (isFailing && url.endsWith('a1') ? 500 : 200))
  await Promise.all([add('a', 'a1'), add('a', 'a2'), add('b', 'b1')])

  forwarder.start()
  await expect.poll(() => new Set(listAttempts())).toEqual(new Set(['a1', 'b1']))
  isFailing = false

  await expect.poll(() => listAttempts().slice(-2)).toEqual(['a1', 'a2'])
})

it('sleeps while the inbox is empty, and searches it 100 ms after a callback has arrived', async () => {
  const { forwarder, inbox, add } = await setUp()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const findUnforwarded = vi.spyOn(inbox, 'findUnforwarded').mockReturnValue(undefined)
  forwarder.start()
  await vi.advanceTimersByTimeAsync(1_000)

  await add('a', 'a1')
  await vi.advanceTimersByTimeAsync(100)

  expect(findUnforwarded).toHaveBeenCalledOnce()
})

it('does not repeat a delivery from the store whose progress was not saved', async () => {
  const { forwarder } = await setUp()
  const send = vi.fn<() => Promise<{ status: number }>>(async () => ({ status: 200 }))
  const item = { lane: 'room-a', revision: 0, cursor: '0@room-a', payload: { key: 'key', query: '', headers: {}, body: '' } }

  await forwarder.sendOnce(item, send)
  await forwarder.sendOnce(item, send)

  expect(send).toHaveBeenCalledTimes(1)
})
