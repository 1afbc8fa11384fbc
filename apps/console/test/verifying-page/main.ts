import type { TrustOptions } from '#audit/export/verify'
import { verifyInWorker } from '../../src/verifying/verify-file.js'

/** Verifies the selected file. `maxTask` is the longest time that the main thread was blocked, in ms, or 0 if it was under 50 ms. */
const verifyChosen = async (trustOptions: TrustOptions, abortAt = Infinity) => {
  const file = document.querySelector('input')!.files![0]!
  const taskDurations: number[] = []
  const observer = new PerformanceObserver((list) => taskDurations.push(...list.getEntries().map(({ duration }) => duration)))
  observer.observe({ type: 'longtask' })
  const progress: number[] = []
  const controller = new AbortController()
  const onProgress = (fraction: number): void => {
    progress.push(fraction)
    if (fraction >= abortAt) {
      controller.abort(new Error('canceled by the user'))
    }
  }
  const result = await verifyInWorker({ files: [file], trusted: trustOptions }, onProgress, controller.signal)
  return { ...result, progress, maxTask: Math.max(0, ...taskDurations) }
}

Object.assign(globalThis, { verifyChosen })
