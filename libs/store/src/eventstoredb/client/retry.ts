import { NotLeaderError } from '@eventstore/db-client'
import { Backoff } from '#async'
import { pauseFor, StoreUnavailableError } from '#store'
import type { EsdbConnection } from './connection.js'
import { AllStreamsDeniedError, translateClientError, classifyClientError, isPermissionDenied, isTransient } from './client-errors.js'
import { probeAccess } from './probe-access.js'
import { isProjectionRejection } from './projection-errors.js'

/**
 * How long a starting server may deny every stream. It usually takes under 2 s, and pauses for 3 s after each failed attempt to load its
 * access policy. After this time, the user's permissions count as wrong.
 */
const startupDenialMs = 10_000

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
 * Creates the retry state for one call. A denial is blamed on an ACL only while the server allows other reads.
 *
 * @param retryForMs How long to keep retrying without progress. Unless it is 0, a server that denies every stream gets `startupDenialMs`.
 * @throws StoreUnavailableError if the store is closed
 */
export const createRetryPolicy = (connection: EsdbConnection, retryForMs: number, isRetryable = isTransient): RetryPolicy => {
  const { closing, renew, guard } = connection
  const assertOpen = (): void => {
    if (closing.aborted) {
      throw createStoreClosedError()
    }
  }
  assertOpen()
  const backoff = createJitteredBackoff(closing)
  let lastProgressAt = performance.now()
  let allDeniedSince: number | undefined
  /** The server can finish starting between a denial and the probe, so the call must be denied once more. */
  let mayDenialBeOutdated = connection.usesTls

  const shouldRetry = (error: unknown): boolean => {
    if (error instanceof AllStreamsDeniedError) {
      allDeniedSince ??= performance.now()
      return retryForMs > 0 && performance.now() - allDeniedSince <= startupDenialMs
    }
    allDeniedSince = undefined
    return isRetryable(error) && performance.now() - lastProgressAt <= retryForMs
  }

  return {
    waitOrThrow: async (callError, stream) => {
      assertOpen()
      let error = callError
      if (isUnexplainedDenial(callError)) {
        error = (await probeAccess(connection)) ?? callError
        assertOpen()
        if (error === callError && mayDenialBeOutdated) {
          mayDenialBeOutdated = false
          return
        }
      }
      if (isTransient(error) || error instanceof AllStreamsDeniedError) {
        mayDenialBeOutdated = true
        guard.invalidate()
      }
      if (classifyClientError(error) === 'stuck') {
        renew()
      }
      if (!shouldRetry(error)) {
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
      allDeniedSince = undefined
      backoff.reset()
    },
  }
}

/** Managing projections includes reads of system streams, so a starting server denies that too. */
const isUnexplainedDenial = (error: unknown): boolean =>
  isProjectionRejection(error, 'NotAuthorized') || (isPermissionDenied(error) && !(error instanceof AllStreamsDeniedError))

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
