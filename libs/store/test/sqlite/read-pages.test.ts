import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { createPagedEventLog } from '../../src/sqlite/read-pages.js'

it('reads one page per event loop iteration, however many long streams are being read', async () => {
  let iteration = 0
  const iterationsOfLaterPages: number[] = []
  const streamPage = (_stream: string, _direction: string, from: number) => {
    // Block for 2 ms, as a real read would, because `yieldIfBusy` does not yield after very short work.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2)
    if (from > 0) {
      iterationsOfLaterPages.push(iteration)
    }
    return { events: [{ revision: from }], more: from < 3 }
  }
  const log = createPagedEventLog({ streamPage } as never, {} as never, new AbortController().signal)

  const reads = Promise.all(['a', 'b', 'c'].map((stream) => Array.fromAsync(log.readStream(stream))))
  for (; iterationsOfLaterPages.length < 9; iteration += 1) {
    await setImmediate()
  }

  expect((await reads).flat()).toHaveLength(12)
  expect(new Set(iterationsOfLaterPages).size).toBe(9)
})
