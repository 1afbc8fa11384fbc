import { LedgerConnectionError } from './errors.js'

/** Resolves after the delay, or as soon as the signal is aborted. */
export const sleep = (delayMs: number, signal: AbortSignal | undefined): Promise<void> =>
  new Promise((resolve) => {
    if (delayMs <= 0 || signal?.aborted) {
      resolve()
      return
    }
    const wake = (): void => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', wake)
      resolve()
    }
    const timer = setTimeout(wake, Math.ceil(delayMs))
    signal?.addEventListener('abort', wake)
  })

/**
 * Gives a task a signal that is aborted after the timeout, or together with `signal`. `AbortSignal.any` is not used, because it can
 * leak memory with a long-lived signal.
 */
export const runWithTimeout = async <Result>(
  timeoutMs: number,
  signal: AbortSignal | undefined,
  task: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> => {
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  const timer = setTimeout(() => controller.abort(new LedgerConnectionError(new Error('The request timed out.'))), Math.max(timeoutMs, 0))
  signal?.addEventListener('abort', abort)
  if (signal?.aborted) {
    abort()
  }
  try {
    return await task(controller.signal)
  } finally {
    clearTimeout(timer)
    signal?.removeEventListener('abort', abort)
  }
}

/** Stops waiting for work that ignores the signal. */
export const rejectOnAbort = <Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> =>
  new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason)
    signal.addEventListener('abort', abort)
    if (signal.aborted) {
      abort()
    }
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort))
  })
