import { AsyncLocalStorage } from 'node:async_hooks'
import { setTimeout as pause } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { KeyedMutex } from '../src/index.js'

it('runs tasks with the same key one at a time, in call order', async () => {
  const mutex = new KeyedMutex()
  const steps: string[] = []
  const createTask = (name: string, ms: number) => async () => {
    steps.push(`${name} begins`)
    await pause(ms)
    steps.push(`${name} ends`)
    return name
  }
  const results = await Promise.all([
    mutex.runExclusive('room', createTask('a', 20)),
    mutex.runExclusive('room', createTask('b', 5)),
    mutex.runExclusive('room', createTask('c', 0)),
  ])
  expect(results).toEqual(['a', 'b', 'c'])
  expect(steps).toEqual(['a begins', 'a ends', 'b begins', 'b ends', 'c begins', 'c ends'])
})

it('runs tasks with different keys concurrently', async () => {
  const mutex = new KeyedMutex()
  const gate = Promise.withResolvers<void>()
  const blocked = mutex.runExclusive('blocked', () => gate.promise)
  await mutex.runExclusive('free', async () => gate.resolve())
  await expect(blocked).resolves.toBeUndefined()
})

it('rejects only the failed task and runs the next one', async () => {
  const mutex = new KeyedMutex()
  const outcomes = await Promise.allSettled([
    mutex.runExclusive('room', async () => {
      throw new Error('mine')
    }),
    mutex.runExclusive('room', async () => 'fine'),
  ])
  expect(outcomes).toEqual([
    { status: 'rejected', reason: new Error('mine') },
    { status: 'fulfilled', value: 'fine' },
  ])
})

it('removes a key once all of its tasks have finished', async () => {
  const mutex = new KeyedMutex()
  const tasks = Array.from({ length: 100 }, (_, n) => mutex.runExclusive(`key ${n % 10}`, async () => pause(1)))
  expect(mutex.lockedKeys).toBe(10)
  await Promise.all(tasks)
  await pause(0)
  expect(mutex.lockedKeys).toBe(0)
})

it("runs a waiting task in its caller's async context, so that a trace gets its own vendor calls", async () => {
  const mutex = new KeyedMutex()
  const request = new AsyncLocalStorage<string>()
  const run = (name: string) => request.run(name, () => mutex.runExclusive('room', async () => request.getStore()))

  expect(await Promise.all([run('first'), run('second')])).toEqual(['first', 'second'])
})
