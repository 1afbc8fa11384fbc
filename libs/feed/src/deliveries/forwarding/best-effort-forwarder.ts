import { pauseFor } from '#store'
import type { ForwardedCallback } from './callback-source.js'
import { isSuccessResponse, type HttpPostResult } from '../engine/delivery-client.js'

/** The start time of each attempt, relative to the first. An attempt times out when the next one is due. */
const attemptOffsetsMs = [0, 3_000, 6_500]
const totalTimeoutMs = 10_000
/** The memory limit for pending callbacks. It prevents an unavailable target from exhausting memory. */
const maxPendingBytes = 16 * 1024 * 1024
/** The estimated memory that a pending callback uses in addition to its body. */
const overheadBytes = 4 * 1024

/** `taken`: the target accepted the callback. `failed`: one attempt failed. `lost`: the callback was dropped and will not be retried. */
export type ForwardResult = 'taken' | 'failed' | 'lost'

/**
 * Forwards callbacks to one target on a best-effort basis. It is used for the callbacks that the ledger does not store. A callback is
 * dropped after three attempts or ten seconds.
 * @param shutdownSignal After this signal aborts, callbacks are no longer retried.
 */
export const createBestEffortForwarder = (
  send: (callback: ForwardedCallback, timeoutMs: number) => Promise<HttpPostResult>,
  onResult: (result: ForwardResult) => void,
  shutdownSignal: AbortSignal,
) => {
  const inFlight = new Set<Promise<void>>()
  let pendingBytes = 0

  const sendWithRetries = async (callback: ForwardedCallback): Promise<void> => {
    const startedAt = performance.now()
    const elapsedMs = (): number => performance.now() - startedAt
    /** The earliest time that `Retry-After` allows for the next attempt, in milliseconds since the first attempt. */
    let notBeforeMs = 0
    for (const [index, offsetMs] of attemptOffsetsMs.entries()) {
      const endMs = attemptOffsetsMs[index + 1] ?? totalTimeoutMs
      if (notBeforeMs >= endMs) {
        continue
      }
      const startMs = Math.max(offsetMs, notBeforeMs)
      const waitMs = startMs - elapsedMs()
      if (waitMs > 0) {
        await pauseFor(waitMs, shutdownSignal)
      }
      if (index > 0 && shutdownSignal.aborted) {
        break
      }
      const result = await send(callback, endMs - startMs)
      if (isSuccessResponse(result)) {
        return onResult('taken')
      }
      onResult('failed')
      if (result.retryAfter !== undefined) {
        notBeforeMs = elapsedMs() + result.retryAfter
      }
    }
    onResult('lost')
  }
  return {
    send: (callback: ForwardedCallback): void => {
      const size = callback.body.length + overheadBytes
      if (pendingBytes + size > maxPendingBytes) {
        return onResult('lost')
      }
      pendingBytes += size
      const done = sendWithRetries(callback).finally(() => {
        pendingBytes -= size
        inFlight.delete(done)
      })
      inFlight.add(done)
    },
    /** Waits for the callbacks that are currently in flight. */
    drain: async (): Promise<void> => void (await Promise.all(inFlight)),
  }
}
