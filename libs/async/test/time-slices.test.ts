import { expect, it, vi } from 'vitest'
import { mapWithoutBlocking, yieldIfBusy } from '../src/index.js'

const useUpTimeSlice = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2)

it('resumes only one waiting task per event loop iteration when each task uses up its time slice', async () => {
  let iteration = 0
  let timer = setImmediate(function countIteration() {
    iteration += 1
    timer = setImmediate(countIteration)
  })
  const iterations: number[] = []
  const runTask = async (): Promise<void> => {
    for (let step = 0; step < 3; step += 1) {
      useUpTimeSlice()
      await yieldIfBusy()
      iterations.push(iteration)
    }
  }
  await Promise.all([runTask(), runTask(), runTask()])
  clearImmediate(timer)
  expect(new Set(iterations).size).toBe(9)
})

it('maps a long list in order without blocking the event loop', async () => {
  const numbers = Array.from({ length: 100 }, (_, index) => index)
  let hasOtherWorkRun = false
  setImmediate(() => (hasOtherWorkRun = true))
  useUpTimeSlice()
  const results = await mapWithoutBlocking(numbers, (number, index) => ({ sum: number + index, hasOtherWorkRun }))
  expect(results.map(({ sum }) => sum)).toEqual(numbers.map((number) => 2 * number))
  expect(results.at(-1)).toMatchObject({ hasOtherWorkRun: true })
})

it('yields after a slice was started by a fake clock that was ahead', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_600_000)
  await yieldIfBusy()
  clock.mockRestore()
  let hasOtherWorkRun = false
  setImmediate(() => (hasOtherWorkRun = true))

  await yieldIfBusy()

  expect(hasOtherWorkRun).toBe(true)
})
