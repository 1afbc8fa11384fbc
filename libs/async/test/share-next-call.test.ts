import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { shareNextCall } from '../src/index.js'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] }))
afterEach(() => void vi.useRealTimers())

describe('shareNextCall', () => {
  it('starts one call per interval, and gives each caller a call that started after its arrival', async () => {
    const startTimes: number[] = []
    const call = shareNextCall(1_000, async () => {
      startTimes.push(performance.now())
      return performance.now()
    })
    const waits: Promise<number>[] = []

    for (let count = 0; count < 100; count += 1) {
      const arrivedAt = performance.now()
      waits.push(call().then((startedAt) => startedAt - arrivedAt))
      await vi.advanceTimersByTimeAsync(30)
    }
    await vi.advanceTimersByTimeAsync(60_000)

    expect(startTimes).toEqual([0, 1_000, 2_000, 3_000])
    expect((await Promise.all(waits)).filter((waitMs) => waitMs < 0 || waitMs > 1_000)).toEqual([])
  })

  it('neither shares a call in flight nor waits for it', async () => {
    const task = vi
      .fn<() => Promise<string>>()
      .mockReturnValueOnce(new Promise(() => undefined))
      .mockResolvedValue('second')
    const call = shareNextCall(1_000, task)
    void call()
    await vi.advanceTimersByTimeAsync(1_000)

    expect(await call()).toBe('second')
  })

  it('passes a failure to all of its callers, and not to later callers', async () => {
    const call = shareNextCall(1_000, vi.fn<() => Promise<string>>().mockRejectedValueOnce(new Error('down')).mockResolvedValue('up'))

    expect(await Promise.allSettled([call(), call()])).toMatchObject([{ status: 'rejected' }, { status: 'rejected' }])
    await vi.advanceTimersByTimeAsync(1_000)
    expect(await call()).toBe('up')
  })
})
