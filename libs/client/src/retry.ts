import { isRetryableStatus, LedgerConnectionError, LedgerError } from './errors.js'
import { sleep } from './timers.js'

export interface RetryOptions {
  /** Aborting this signal ends the iteration without an error. */
  readonly signal?: AbortSignal
  /** Called before each retry. Throw an error to stop. */
  readonly onRetry?: (error: LedgerError | LedgerConnectionError) => void
}

const initialRetryDelayMs = 250
const maxRetryDelayMs = 10_000

/** Repeats a read after each temporary failure, with a growing delay. Returns undefined if the signal is aborted. */
export const retry = async <Result>(read: () => Promise<Result>, { signal, onRetry }: RetryOptions): Promise<Result | undefined> => {
  const isStopped = (): boolean => signal?.aborted === true
  for (let delayMs = initialRetryDelayMs; !isStopped(); delayMs = Math.min(delayMs * 2, maxRetryDelayMs)) {
    try {
      return await read()
    } catch (error) {
      if (isStopped()) {
        break
      }
      if (!isTemporary(error)) {
        throw error
      }
      onRetry?.(error)
      const requestedDelayMs = error instanceof LedgerError ? (error.retryAfterSeconds ?? 0) * 1000 : 0
      // The jitter keeps many clients from reconnecting at the same moment after a restart.
      await sleep(Math.max(requestedDelayMs, delayMs * (0.5 + Math.random() / 2)), signal)
    }
  }
  return undefined
}

export const isTemporary = (error: unknown): error is LedgerError | LedgerConnectionError =>
  error instanceof LedgerConnectionError || (error instanceof LedgerError && isRetryableStatus(error.status))
