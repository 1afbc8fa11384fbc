import { formatVerifierMessage } from '#audit/export/verify'
import { chineseMessages } from '../../src/verifying/chinese.js'
import { verifyFile, type Trusted } from '../../src/verifying/verify-file.js'

/** Verifies the selected file. `maxTask` is the longest time that the main thread was blocked, in ms, or 0 if it was under 50 ms. */
const verifyChosen = async (trustOptions: Trusted, abortAt = Infinity) => {
  const file = document.querySelector('input')!.files![0]!
  const taskDurations: number[] = []
  const observer = new PerformanceObserver((list) => taskDurations.push(...list.getEntries().map(({ duration }) => duration)))
  observer.observe({ type: 'longtask' })
  const progress: number[] = []
  const controller = new AbortController()
  const onProgress = (bytesRead: number): void => {
    progress.push(bytesRead)
    if (bytesRead >= abortAt) {
      controller.abort(new Error('canceled by the user'))
    }
  }
  const startedAt = performance.now()
  const { is, sentences } = await verifyFile(file, trustOptions, onProgress, controller.signal)
  const took = performance.now() - startedAt
  const english = sentences.map((sentence) => formatVerifierMessage(sentence))
  return {
    is,
    english,
    chinese: sentences.map((sentence) => formatVerifierMessage(sentence, chineseMessages)),
    progress,
    took,
    maxTask: Math.max(0, ...taskDurations),
  }
}

Object.assign(globalThis, { verifyChosen })
