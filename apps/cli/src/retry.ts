import { setTimeout as sleep } from 'node:timers/promises'
import { Backoff } from '#async'

const initialDelayMs = 500
const maxDelayMs = 60_000

/**
 * Retries a request with exponential backoff, or after the delay that the response asks for if that is longer.
 * @param getRetryDelay returns the requested delay in milliseconds, 0 if the response specifies none, or undefined if the response is
 * final
 */
export const retryRequest = async <Result>(
  sendRequest: () => Promise<Result>,
  getRetryDelay: (result: Result) => number | undefined,
  maxAttempts: number,
): Promise<Result> => {
  const backoff = new Backoff({ initialMs: initialDelayMs, maxMs: maxDelayMs })
  for (let attempt = 1; ; attempt += 1) {
    const result = await sendRequest()
    const requestedDelayMs = getRetryDelay(result)
    if (requestedDelayMs === undefined || attempt === maxAttempts) {
      return result
    }
    await sleep(Math.min(maxDelayMs, Math.max(requestedDelayMs, backoff.next())))
  }
}
