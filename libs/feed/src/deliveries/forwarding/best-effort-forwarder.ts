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

interface PendingCallback {
  readonly size: number
  /** Ends the wait for a retry. Each callback has its own, because adding a listener to a signal takes longer with each one that it has. */
  readonly wake: AbortController
}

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
  const pending = new Map<PendingCallback, Promise<void>>()
  /** The callbacks that wait for a retry, beginning with the one that has waited longest. */
  const waiting = new Set<PendingCallback>()
  let pendingBytes = 0
  shutdownSignal.addEventListener('abort', () => pending.keys().forEach(({ wake }) => wake.abort()))

  const sendWithRetries = async (callback: ForwardedCallback, entry: PendingCallback): Promise<void> => {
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
      waiting.add(entry)
      await pauseFor(Math.max(backoffDelay(failures, retryBackoff), result.retryAfter ?? 0), entry.wake.signal)
      const wasEvicted = !waiting.delete(entry)
      if (wasEvicted) {
        return onResult('lost')
      }
    }
  }
  const release = (entry: PendingCallback): void => {
    pendingBytes -= pending.delete(entry) ? entry.size : 0
  }
  /** A callback that the target keeps rejecting must not take the place of one that it would accept. */
  const makeRoom = (size: number): void => {
    for (const entry of waiting) {
      if (pendingBytes + size <= maxPendingBytes) {
        return
      }
      waiting.delete(entry)
      release(entry)
      entry.wake.abort()
    }
  }
  return {
    send: (callback: ForwardedCallback): void => {
      const entry = { size: callback.body.length + overheadBytes, wake: new AbortController() }
      makeRoom(entry.size)
      if (pendingBytes + entry.size > maxPendingBytes) {
        return onResult('lost')
      }
      pendingBytes += entry.size
      pending.set(
        entry,
        sendWithRetries(callback, entry).finally(() => release(entry)),
      )
    },
    /** Waits until every pending callback has been accepted or dropped. */
    drain: async (): Promise<void> => void (await Promise.all(pending.values())),
  }
}
