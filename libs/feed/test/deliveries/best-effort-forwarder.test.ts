import { describe, expect, it } from 'vitest'
import { createBestEffortForwarder } from '../../src/deliveries/best-effort-forwarder.js'

const callback = { query: '', headers: {}, body: '{}' }
const attempted = async (answers: readonly number[], retryAfter?: number) => {
  const results: string[] = []
  const begun = performance.now()
  const left = [...answers]
  const passOn = createBestEffortForwarder(
    async () => ({ status: left.shift()!, retryAfter }),
    (result) => results.push(result),
    new AbortController().signal,
  )
  passOn.send(callback)
  await passOn.drain()
  return { results, ms: performance.now() - begun }
}

describe.concurrent('callbacks that nobody keeps', () => {
  it('given a target that takes none, then it is tried three times within ten seconds, and counted as lost', async () => {
    const { results, ms } = await attempted([500, 503, 404, 200])
    expect(results).toEqual(['failed', 'failed', 'failed', 'lost'])
    expect(ms).toBeLessThan(10_000)
  })

  it('given a target that is back the second time, then it is taken', async () => {
    expect((await attempted([500, 200])).results).toEqual(['failed', 'taken'])
  })

  it('given a target that asks for four seconds, then it gets them; for more than there is time, then nothing is sent again', async () => {
    const { results, ms } = await attempted([503, 200], 4_000)
    expect(results).toEqual(['failed', 'taken'])
    expect(ms).toBeGreaterThanOrEqual(3_995)
    expect((await attempted([429, 200], 60_000)).results).toEqual(['failed', 'lost'])
  })

  it('given a target that takes nothing, then what waits for it does not fill the memory', async () => {
    const results: string[] = []
    const hanging = Promise.withResolvers<{ status: number }>()
    const passOn = createBestEffortForwarder(
      () => hanging.promise,
      (result) => results.push(result),
      new AbortController().signal,
    )
    const body = 'x'.repeat(256 * 1024)
    for (let n = 0; n < 100; n += 1) {
      passOn.send({ ...callback, body })
    }
    expect(results.length).toBeGreaterThan(30)
    hanging.resolve({ status: 200 })
    await passOn.drain()
    expect(results.filter((result) => result === 'taken').length).toBeGreaterThan(50)
  })
})
