import { NotLeaderError } from '@eventstore/db-client'
import { Backoff } from '#async'
import { pauseFor, StoreUnavailableError } from '#store'
import type { EsdbConnection } from './connection.js'
import { translateClientError, classifyClientError, isTransient } from './client-errors.js'

interface JitteredBackoff {
  /** Waits for the next delay, or until the signal aborts. */
  readonly wait: () => Promise<void>
  readonly reset: () => void
}

/** Creates an exponential backoff with jitter, so that many callers do not retry at the same moment. */
export const createJitteredBackoff = (signal: AbortSignal): JitteredBackoff => {
  const backoff = new Backoff({ initialMs: 20, maxMs: 500 })
  return {
    wait: async () => {
      await pauseFor(backoff.next() * (0.5 + Math.random() / 2), signal)
    },
    reset: () => backoff.reset(),
  }
}

export const createStoreClosedError = (): StoreUnavailableError => new StoreUnavailableError('EventStoreDB store: the store is closed')

interface RetryPolicy {
  /** Waits for the backoff delay if the call should be retried. Otherwise, throws the error that `translateClientError` returns. */
  readonly waitOrThrow: (error: unknown, stream?: string) => Promise<void>
  /** Resets the retry budget and the backoff after the call has received data. */
  readonly recordProgress: () => void
}

/**
 * Creates the retry state for one call.
 *
 * @param retryForMs How long to keep retrying without progress.
 * @throws StoreUnavailableError if the store is closed
 */
export const createRetryPolicy = (
  { closing, renew, guard }: EsdbConnection,
  retryForMs: number,
  isRetryable = isTransient,
): RetryPolicy => {
  const assertOpen = (): void => {
    if (closing.aborted) {
      throw createStoreClosedError()
    }
  }
  assertOpen()
  const backoff = createJitteredBackoff(closing)
  let lastProgressAt = performance.now()
  return {
    waitOrThrow: async (error, stream) => {
      assertOpen()
      if (isTransient(error)) {
        guard.invalidate()
      }
      if (classifyClientError(error) === 'stuck') {
        renew()
      }
      if (!isRetryable(error) || performance.now() - lastProgressAt > retryForMs) {
        throw translateClientError(error, stream)
      }
      // This error names the newly elected leader, so there is no reason to wait long.
      if (error instanceof NotLeaderError) {
        backoff.reset()
      }
      await backoff.wait()
      assertOpen()
    },
    recordProgress: () => {
      lastProgressAt = performance.now()
      backoff.reset()
    },
  }
}

/** Retries an idempotent operation until it succeeds or the retry policy gives up. See `createRetryPolicy`. */
export const withRetry = async <T>(
  connection: EsdbConnection,
  retryForMs: number,
  operation: () => Promise<T>,
  isRetryable = isTransient,
): Promise<T> => {
  const retryPolicy = createRetryPolicy(connection, retryForMs, isRetryable)
  for (;;) {
    try {
      await connection.guard.verify()
      return await operation()
    } catch (error) {
      await retryPolicy.waitOrThrow(error)
    }
  }
}
