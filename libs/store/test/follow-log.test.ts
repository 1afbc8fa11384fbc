import { expect, it } from 'vitest'
import { createLogGrowthSignal, followLog, type LogBatch } from '../src/index.js'

it('stops following the log when aborted, without waiting for the pending read', async () => {
  const stop = new AbortController()
  const read = () => {
    stop.abort()
    return new Promise<LogBatch>(() => undefined)
  }
  expect(await Array.fromAsync(followLog({ read, growth: createLogGrowthSignal(), signal: stop.signal }))).toEqual([])
})
