import { pauseFor } from '#store'
import type { ForwardedCallback } from './callback-source.js'
import { isSuccessResponse, type PostResult } from './delivery-client.js'

/** Milliseconds after which each of the three attempts begins, and after which the last one ends. */
const begins = [0, 3_000, 6_500]
const overMs = 10_000
/** Bytes that may wait: a target that is down must not fill the memory. */
const maxWaiting = 16 * 1024 * 1024
/** Bytes that a callback takes beside its body. */
const overhead = 4 * 1024

/** `lost`: not recorded, and not taken. */
export type ForwardResult = 'taken' | 'failed' | 'lost'

/**
 * Sends callbacks that are not recorded to one target, in three attempts within ten seconds. After that they are lost.
 * @param stopping once aborted, a callback gets one attempt only
 */
export const createBestEffortForwarder = (
  send: (callback: ForwardedCallback, timeoutMs: number) => Promise<PostResult>,
  onResult: (result: ForwardResult) => void,
  stopping: AbortSignal,
) => {
  const underWay = new Set<Promise<void>>()
  let waiting = 0

  const attempt = async (callback: ForwardedCallback): Promise<void> => {
    const begun = performance.now()
    const passed = (): number => performance.now() - begun
    /** The target wants no request before. */
    let notBefore = 0
    for (const [index, begin] of begins.entries()) {
      const end = begins[index + 1] ?? overMs
      if (notBefore >= end) {
        continue
      }
      const waitMs = Math.max(begin, notBefore) - passed()
      if (waitMs > 0) {
        await pauseFor(waitMs, stopping)
      }
      if (index > 0 && stopping.aborted) {
        break
      }
      const answer = await send(callback, end - Math.max(begin, notBefore))
      if (isSuccessResponse(answer)) {
        return onResult('taken')
      }
      onResult('failed')
      if (answer.retryAfter !== undefined) {
        notBefore = passed() + answer.retryAfter
      }
    }
    onResult('lost')
  }
  return {
    send: (callback: ForwardedCallback): void => {
      const size = callback.body.length + overhead
      if (waiting + size > maxWaiting) {
        return onResult('lost')
      }
      waiting += size
      const done = attempt(callback).finally(() => {
        waiting -= size
        underWay.delete(done)
      })
      underWay.add(done)
    },
    /** Resolves when nothing is in progress. */
    drain: async (): Promise<void> => void (await Promise.all(underWay)),
  }
}
