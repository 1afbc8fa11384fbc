import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { forEachConcurrent } from '../src/index.js'

it('processes each item once without exceeding the concurrency limit', async () => {
  const processed: number[] = []
  let running = 0
  let maxRunning = 0
  const task = async (item: number): Promise<void> => {
    running += 1
    maxRunning = Math.max(maxRunning, running)
    await setImmediate()
    processed.push(item)
    running -= 1
  }
  await forEachConcurrent([1, 2, 3, 4, 5], task, 2)
  expect(processed).toEqual([1, 2, 3, 4, 5])
  expect(maxRunning).toBe(2)
})

it("waits for the running tasks to finish before throwing a task's error", async () => {
  const processed: number[] = []
  const task = async (item: number): Promise<void> => {
    if (item === 1) {
      throw new Error('disk full')
    }
    await setImmediate()
    processed.push(item)
  }
  await expect(forEachConcurrent([1, 2, 3], task, 2)).rejects.toThrow('disk full')
  expect(processed).toEqual([2, 3])
})
