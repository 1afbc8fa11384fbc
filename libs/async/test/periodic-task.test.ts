import { AsyncLocalStorage } from 'node:async_hooks'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { msUntilNextSecond, PeriodicTask, type PeriodicTaskOptions } from '../src/index.js'

beforeEach(() => {
  vi.useFakeTimers({ now: 0 })
})
afterEach(() => {
  vi.restoreAllMocks()
  vi.useRealTimers()
})

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** Starts a task with an interval of 100 ms, and records its errors and the time at which each run begins. */
const startTask = ({ run, ...options }: Partial<PeriodicTaskOptions> = {}) => {
  const startTimes: number[] = []
  const errors: Error[] = []
  const task = new PeriodicTask({
    intervalMs: 100,
    run: (signal) => {
      startTimes.push(Date.now())
      return run?.(signal)
    },
    onError: (error) => errors.push(error),
    ...options,
  })
  task.start()
  return { task, startTimes, errors }
}

it('runs once per interval until it is stopped, even if it was started twice', async () => {
  const { task, startTimes } = startTask()
  task.start()
  await vi.advanceTimersByTimeAsync(250)
  await task.stop()
  expect(vi.getTimerCount()).toBe(0)
  expect(startTimes).toEqual([100, 200])
})

it('runs the task immediately if runOnStart is set', () => {
  expect(startTask({ runOnStart: true }).startTimes).toEqual([0])
})

it('waits a full interval after a slow run, and does not overlap runs or make up for missed ones', async () => {
  const { startTimes } = startTask({ run: () => sleep(350) })
  await vi.advanceTimersByTimeAsync(1_000)
  expect(startTimes).toEqual([100, 550, 1_000])
})

it('recomputes the interval before each wait, and supports intervals longer than the setTimeout limit', async () => {
  const intervals = [10, 50, 2 ** 40]
  const { startTimes } = startTask({ intervalMs: () => intervals.shift()! })
  await vi.advanceTimersByTimeAsync(1_000)
  expect(startTimes).toEqual([10, 60])
})

it('reports each failure as an Error and keeps running', async () => {
  const bug = new TypeError('not a function')
  const run = vi.fn<() => unknown>()
  run.mockImplementationOnce(() => {
    throw bug
  })
  run.mockRejectedValueOnce('timeout')
  const { startTimes, errors } = startTask({ run })
  await vi.advanceTimersByTimeAsync(300)
  expect(startTimes).toEqual([100, 200, 300])
  expect(errors[0]).toBe(bug)
  expect(errors.slice(1)).toEqual([new Error('timeout', { cause: 'timeout' })])
})

it('aborts the current run when it is stopped, and waits for that run to finish', async () => {
  const run = vi.fn<PeriodicTaskOptions['run']>(() => sleep(50))
  const { task, startTimes } = startTask({ run, runOnStart: true })
  const stoppedAt = task.stop().then(() => Date.now())
  expect(run.mock.calls[0]![0].aborted).toBe(true)
  await vi.advanceTimersByTimeAsync(1_000)
  expect(await stoppedAt).toBe(50)
  expect(startTimes).toEqual([0])
})

it('does not overlap runs when it is restarted during a run', async () => {
  const { task, startTimes } = startTask({ run: () => sleep(50), runOnStart: true })
  void task.stop()
  task.start()
  void task.stop()
  task.start()
  await vi.advanceTimersByTimeAsync(300)
  expect(startTimes).toEqual([0, 50, 200])
})

it('does not keep the process alive while waiting for the next run', () => {
  const setTimer = vi.spyOn(globalThis, 'setTimeout')
  startTask()
  expect((setTimer.mock.results[0]!.value as NodeJS.Timeout).hasRef()).toBe(false)
})

it('sleeps while it is idle, and runs one interval after it is woken', async () => {
  let hasWork = false
  const { task, startTimes } = startTask({ isIdle: () => !hasWork })
  await vi.advanceTimersByTimeAsync(1_000)
  hasWork = true
  task.wake()
  await vi.advanceTimersByTimeAsync(50)
  task.wake()
  await vi.advanceTimersByTimeAsync(100)
  hasWork = false
  await vi.advanceTimersByTimeAsync(5_000)
  expect(startTimes).toEqual([1_100, 1_200])
})

it('does not sleep through work that arrives during a run', async () => {
  let hasWork = false
  const { task, startTimes } = startTask({ isIdle: () => !hasWork, run: () => sleep(50), runOnStart: true })
  hasWork = true
  task.wake()
  await vi.advanceTimersByTimeAsync(200)
  expect(startTimes).toEqual([0, 150])
})

it('sleeps for at most 10 s, and cannot be woken once it is stopped', async () => {
  const { task, startTimes } = startTask({ isIdle: () => true })
  await vi.advanceTimersByTimeAsync(11_000)
  await task.stop()
  task.wake()
  await vi.advanceTimersByTimeAsync(0)
  expect(vi.getTimerCount()).toBe(0)
  expect(startTimes).toEqual([10_100])
})

it('does not run in the asynchronous context of the caller that wakes it', async () => {
  vi.useRealTimers()
  const request = new AsyncLocalStorage<string>()
  const context = Promise.withResolvers<string | undefined>()
  const { task } = startTask({ intervalMs: 1, isIdle: () => true, run: () => context.resolve(request.getStore()) })
  request.run('request', () => task.wake())
  expect(await context.promise).toBeUndefined()
  await task.stop()
})

it('runs all tasks with msUntilNextSecond at the same moments, however long their runs take', async () => {
  const slow = startTask({ intervalMs: msUntilNextSecond, run: () => sleep(350) })
  await vi.advanceTimersByTimeAsync(400)
  const late = startTask({ intervalMs: msUntilNextSecond })
  await vi.advanceTimersByTimeAsync(2_600)
  expect(slow.startTimes).toEqual([1_000, 2_000, 3_000])
  expect(late.startTimes).toEqual(slow.startTimes)
})

it('skips a second that is about to begin, so that a timer that fires early does not cause two runs', () => {
  vi.advanceTimersByTime(999)
  expect(msUntilNextSecond()).toBe(1_001)
})
