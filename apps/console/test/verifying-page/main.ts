import { formatVerifierMessage } from '#audit/export/verify'
import { chineseMessages } from '../../src/verifying/chinese.js'
import { verifyFile, type Trusted } from '../../src/verifying/verify-file.js'

/** Verifies the file that was chosen, and says how long the page could not answer at the longest: ms, 0 for less than 50. */
const verifyChosen = async (trusted: Trusted, abortAt = Infinity) => {
  const file = document.querySelector('input')!.files![0]!
  const tasks: number[] = []
  const observer = new PerformanceObserver((list) => tasks.push(...list.getEntries().map(({ duration }) => duration)))
  observer.observe({ type: 'longtask' })
  const progress: number[] = []
  const controller = new AbortController()
  const tell = (bytesRead: number): void => {
    progress.push(bytesRead)
    if (bytesRead >= abortAt) {
      controller.abort(new Error('the reader has left'))
    }
  }
  const startedAt = performance.now()
  const { is, sentences } = await verifyFile(file, trusted, tell, controller.signal)
  const took = performance.now() - startedAt
  const english = sentences.map((sentence) => formatVerifierMessage(sentence))
  return {
    is,
    english,
    chinese: sentences.map((sentence) => formatVerifierMessage(sentence, chineseMessages)),
    progress,
    took,
    maxTask: Math.max(0, ...tasks),
  }
}

export type VerifyChosen = typeof verifyChosen
Object.assign(globalThis, { verifyChosen })
