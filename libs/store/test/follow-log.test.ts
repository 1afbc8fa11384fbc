import { expect, it } from 'vitest'
import { createLogGrowthSignal, followLog, type LogBatch } from '../src/index.js'

it('given a reading that waits for the store, when its follower is aborted, then following ends without it', async () => {
  const stop = new AbortController()
  const read = () => {
    stop.abort()
    return new Promise<LogBatch>(() => undefined)
  }
  expect(await Array.fromAsync(followLog({ read, growth: createLogGrowthSignal(), signal: stop.signal }))).toEqual([])
})
