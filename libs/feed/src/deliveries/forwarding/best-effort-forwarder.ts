import { backoffDelay } from '#async'
import { pauseFor } from '#store'
import type { ForwardedCallback } from './callback-source.js'
import { isSuccessResponse, type HttpPostResult } from '../engine/delivery-client.js'

/** A callback is dropped if an attempt that began at least this long after the first one fails too. */
const retryPeriodMs = 10 * 60_000
const retryBackoff = { initialMs: 1_000, maxMs: 60_000 }
/** The memory limit for pending callbacks. It prevents an unavailable target from exhausting memory. */
const maxPendingBytes = 64 * 1024 * 1024
/** The estimated memory that a pending callback uses in addition to its body. */
const overheadBytes = 4 * 1024

/** `taken`: the target accepted the callback. `failed`: one attempt failed. `lost`: the callback was dropped and will not be retried. */
export type ForwardResult = 'taken' | 'failed' | 'lost'

/**
 * Forwards the callbacks that the ledger does not store to one target. They wait in memory, where they take no space from the inbox, and
 * leave no viewer's name on the disk.
 * @param shutdownSignal When this signal aborts, each waiting callback gets a last attempt.
 */
export const createBestEffortForwarder = (
  send: (callback: ForwardedCallback) => Promise<HttpPostResult>,
  onResult: (result: ForwardResult) => void,
  shutdownSignal: AbortSignal,
) => {
  /** Each callback has its own signal, because adding a listener to a signal takes longer with each listener that it has. */
  const pending = new Map<AbortController, Promise<void>>()
  let pendingBytes = 0
  shutdownSignal.addEventListener('abort', () => pending.keys().forEach((controller) => controller.abort()))

  const sendWithRetries = async (callback: ForwardedCallback, signal: AbortSignal): Promise<void> => {
    const deadline = performance.now() + retryPeriodMs
    for (let failures = 1; ; failures += 1) {
      const isLastAttempt = shutdownSignal.aborted || performance.now() >= deadline
      const result = await send(callback)
      if (isSuccessResponse(result)) {
        return onResult('taken')
      }
      onResult('failed')
      if (isLastAttempt) {
        return onResult('lost')
      }
      await pauseFor(Math.max(backoffDelay(failures, retryBackoff), result.retryAfter ?? 0), signal)
    }
  }
  return {
    send: (callback: ForwardedCallback): void => {
      const size = callback.body.length + overheadBytes
      if (pendingBytes + size > maxPendingBytes) {
        return onResult('lost')
      }
      pendingBytes += size
      const controller = new AbortController()
      const done = sendWithRetries(callback, controller.signal).finally(() => {
        pendingBytes -= size
        pending.delete(controller)
      })
      pending.set(controller, done)
    },
    /** Waits until every pending callback has been accepted or dropped. */
    drain: async (): Promise<void> => void (await Promise.all(pending.values())),
  }
}
