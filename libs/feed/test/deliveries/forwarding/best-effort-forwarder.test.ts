import { describe, expect, it } from 'vitest'
import { createBestEffortForwarder } from '../../../src/deliveries/forwarding/best-effort-forwarder.js'

const callback = { query: '', headers: {}, body: '{}' }
const forwardWithResponses = async (statuses: readonly number[], retryAfter?: number) => {
  const results: string[] = []
  const timeoutsMs: number[] = []
  const startedAt = performance.now()
  const remainingStatuses = [...statuses]
  const forwarder = createBestEffortForwarder(
    async (_, timeoutMs) => {
      timeoutsMs.push(timeoutMs)
      return { status: remainingStatuses.shift()!, retryAfter }
    },
    (result) => results.push(result),
    new AbortController().signal,
  )
  forwarder.send(callback)
  await forwarder.drain()
  return { results, timeoutsMs, ms: performance.now() - startedAt }
}

describe.concurrent('the best-effort forwarder', () => {
  it('tries three times within ten seconds, then reports the callback as lost', async () => {
    const { results, timeoutsMs } = await forwardWithResponses([500, 503, 404, 200])
    expect(results).toEqual(['failed', 'failed', 'failed', 'lost'])
    // Each attempt times out when the next one is due.
    expect(timeoutsMs).toEqual([3_000, 3_500, 3_500])
  })

  it('delivers the callback when the second attempt succeeds', async () => {
    expect((await forwardWithResponses([500, 200])).results).toEqual(['failed', 'taken'])
  })

  it('honors Retry-After, and gives up if the delay exceeds the remaining time', async () => {
    const { results, ms } = await forwardWithResponses([503, 200], 4_000)
    expect(results).toEqual(['failed', 'taken'])
    expect(ms).toBeGreaterThanOrEqual(3_995)
    expect((await forwardWithResponses([429, 200], 60_000)).results).toEqual(['failed', 'lost'])
  })

  it('drops callbacks instead of exhausting memory when the target hangs', async () => {
    const results: string[] = []
    const pendingResponse = Promise.withResolvers<{ status: number }>()
    const forwarder = createBestEffortForwarder(
      () => pendingResponse.promise,
      (result) => results.push(result),
      new AbortController().signal,
    )
    const body = 'x'.repeat(256 * 1024)
    for (let n = 0; n < 100; n += 1) {
      forwarder.send({ ...callback, body })
    }
    expect(results.length).toBeGreaterThan(30)
    pendingResponse.resolve({ status: 200 })
    await forwarder.drain()
    expect(results.filter((result) => result === 'taken').length).toBeGreaterThan(50)
  })
})
