import { expect, it, vi } from 'vitest'
import { buildCreateCallback, buildDestroyCallback } from '../../../../test/support/steps/on-air-steps.js'
import { createMemoryStore } from '../../../store/test/support/memory-store.js'
import { createTestReceiver, today } from './receiver.js'

it.each([
  { room: 'a live room', callbacks: 1, isCached: true },
  { room: 'a room after its only broadcast', callbacks: 2, isCached: false },
  { room: 'a room after its second broadcast', callbacks: 4, isCached: true },
])('keeps $room in the cache after 500 other rooms have ended: $isCached', async ({ callbacks, isCached }) => {
  const store = createMemoryStore()
  const { receive, ledger } = createTestReceiver(store)
  for (let n = 0; n < callbacks; n += 1) {
    const time = Date.parse(today) - 10_000 + n * 2_000
    const body = n % 2 === 0 ? buildCreateCallback('a', 'ana', time) : buildDestroyCallback('a', time)
    await receive({ body: JSON.stringify(body), receivedFrom: '::1' })
  }
  for (let n = 0; n < 500; n += 1) {
    await receive({ body: JSON.stringify(buildDestroyCallback(`other-${n}`, Date.parse(today))), receivedFrom: '::1' })
  }
  const readStream = vi.spyOn(store.raw, 'readStream')

  expect((await ledger.loadCurrent('a')).facts).toHaveLength(callbacks)

  expect(readStream.mock.calls.every(([, options]) => options!.from! > 0)).toBe(isCached)
})
