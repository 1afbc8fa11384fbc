import { expect, it } from 'vitest'
import { createLogGrowthSignal, followLog, type LogBatch } from '../../src/index.js'

it('stops following the log when aborted, without waiting for the pending read', async () => {
  const controller = new AbortController()
  const read = () => {
    controller.abort()
    return new Promise<LogBatch>(() => undefined)
  }
  expect(await Array.fromAsync(followLog({ read, growth: createLogGrowthSignal(), signal: controller.signal }))).toEqual([])
})
