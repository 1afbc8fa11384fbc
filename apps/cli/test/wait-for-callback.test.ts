import { describe, expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../../test/support/servers/receiver.js'
import { waitForVendorCallback } from '../src/connect/wait-for-callback.js'

const at = (seconds: string): string => `2026-03-26T17:30:${seconds}Z`

/** Starts a fake service whose clock is fixed at second 10. Each response reports the next `lastReceivedAt`, and the last one repeats. */
const startFakeService = async (...times: readonly (string | null | 'reset')[]): Promise<string> => {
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
  it('ignores a callback that arrived less than a second before the wait began', async () => {
    expect((await waitForVendorCallback(await startFakeService(at('10.064')), 0, false)).verdict).toBe('note')
  })

  it.each([
    ['there was no earlier callback', [null]],
    ['an earlier callback arrived in the same second', [at('10.064')]],
    ['another instance reports an old callback', [null, at('09.000')]],
    ['the first poll gets no response', ['reset', at('10.064')]],
  ])('detects a new callback if %s', async (_situation, before) => {
    const finding = await waitForVendorCallback(await startFakeService(...before, at('10.500')), 60_000, false)
    expect(finding).toMatchObject({ verdict: 'ok', message: `its first callback arrived at ${at('10.500')}` })
  })

  it('accepts a previously received callback if the vendor configuration did not change', async () => {
    const finding = await waitForVendorCallback(await startFakeService(at('09.000')), 0, true)
    expect(finding).toMatchObject({ verdict: 'ok', message: `its most recent callback arrived at ${at('09.000')}` })
  })
})
