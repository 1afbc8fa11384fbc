import { NotLeaderError } from '@eventstore/db-client'
import { Backoff } from '#async'
import { pauseFor, StoreUnavailable } from '#store'
import type { EsdbConnection } from './connection.js'
import { translateClientError, classifyClientError, isTransient } from './client-errors.js'

/** Pauses between tries: longer each time, and never quite the same, so that many callers do not come back at once. */
export const createJitteredBackoff = (signal: AbortSignal) => {
  const backoff = new Backoff({ initialMs: 20, maxMs: 500 })
  return {
    /** Ends early when the signal is given. */
    next: async (): Promise<void> => {
      await pauseFor(backoff.next() * (0.5 + Math.random() / 2), signal)
    },
    reset: (): void => backoff.reset(),
  }
}

export const createStoreClosedError = (): StoreUnavailable => new StoreUnavailable('EventStoreDB store: it was closed')

/**
 * Decides after each failure whether to try again.
 * @param patience milliseconds without success after which it is given up
 * @param passes whether trying again may help
 * @throws StoreUnavailable the store was closed
 */
export const createRetryPolicy = ({ closing, renew }: EsdbConnection, patience: number, passes = isTransient) => {
  if (closing.aborted) {
    throw createStoreClosedError()
  }
  const pauses = createJitteredBackoff(closing)
  let since = performance.now()
  return {
    /** Waits and returns when there is patience left for another try. @throws what the port promises, otherwise */
    failed: async (error: unknown): Promise<void> => {
      if (closing.aborted) {
        throw createStoreClosedError()
      }
      if (classifyClientError(error) === 'stuck') {
        renew()
      }
      if (!passes(error) || performance.now() - since > patience) {
        throw translateClientError(error)
      }
      // The answer names the leader, who was just elected: there is nothing to wait for.
      if (error instanceof NotLeaderError) {
        pauses.reset()
      }
      await pauses.next()
      if (closing.aborted) {
        throw createStoreClosedError()
      }
    },
    /** Something came through: patience starts again. */
    progressed: (): void => {
      since = performance.now()
      pauses.reset()
    },
  }
}

/** Does something that does no harm when it is done twice, until it comes through. For the rest see `createRetrying`. */
export const withRetry = async <T>(
  connection: EsdbConnection,
  patience: number,
  work: () => Promise<T>,
  passes = isTransient,
): Promise<T> => {
  const retrying = createRetryPolicy(connection, patience, passes)
  for (;;) {
    try {
      return await work()
    } catch (error) {
      await retrying.failed(error)
    }
  }
}
