import { describe, expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../../test/support/receiver.js'
import { waitForVendorCallback } from '../src/connect/wait-for-callback.js'

const at = (seconds: string): string => `2026-03-26T17:30:${seconds}Z`

/** A service whose clock stands in second 10. It names these times of its last callback, one an answer, and repeats the last. */
const serviceAnswering = async (...times: readonly (string | null | 'reset')[]): Promise<string> => {
  const service = await startReceiver((_request, count) => {
    const lastReceivedAt = times[Math.min(count, times.length) - 1]
    if (lastReceivedAt === 'reset') {
      return 'reset'
    }
    const headers = { date: new Date(at('10')).toUTCString() }
    return { status: 200, headers, body: JSON.stringify({ details: { callbacks: { lastReceivedAt } } }) }
  })
  onTestFinished(service.close)
  return service.url
}

describe("waiting for the vendor's first callback", () => {
  it('given a callback from before the change, in the same second, then it proves nothing', async () => {
    expect((await waitForVendorCallback(await serviceAnswering(at('10.064')), 0, false)).verdict).toBe('note')
  })

  it.each([
    ['no callback before', [null]],
    ['one before, in the same second', [at('10.064')]],
    ['another instance that names an old one', [null, at('09.000')]],
    ['a first question that gets no answer', ['reset', at('10.064')]],
  ])('given %s, when a new one arrives, then that is the proof', async (_given, before) => {
    const finding = await waitForVendorCallback(await serviceAnswering(...before, at('10.500')), 60_000, false)
    expect(finding).toMatchObject({ verdict: 'ok', says: `its first callback has arrived, at ${at('10.500')}` })
  })

  it('given that nothing was changed, then an earlier callback will do', async () => {
    const finding = await waitForVendorCallback(await serviceAnswering(at('09.000')), 0, true)
    expect(finding).toMatchObject({ verdict: 'ok', says: `its newest callback has arrived at ${at('09.000')}` })
  })
})
