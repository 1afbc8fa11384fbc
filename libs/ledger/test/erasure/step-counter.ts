import { onTestFinished } from 'vitest'

/** Counts steps of work in each turn of the event loop. Each step takes at least 0.05 ms, so even a fast machine has to yield. */
export const createStepCounter = () => {
  const stepsPerTurn = [0]
  let timer = setImmediate(function startTurn() {
    stepsPerTurn.unshift(0)
    timer = setImmediate(startTurn)
  })
  onTestFinished(() => clearImmediate(timer))
  const countStep = (): void => {
    stepsPerTurn[0]! += 1
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.05)
  }
  return { countStep, stepsPerTurn }
}
