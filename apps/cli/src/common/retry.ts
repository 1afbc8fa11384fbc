import { setTimeout as sleep } from 'node:timers/promises'
import { Backoff } from '#async'

const initialDelayMs = 500
const maxDelayMs = 60_000

/**
 * Retries a request with exponential backoff. If the response asks for a longer delay, that delay is used instead.
 * @param getRetryDelay returns the delay that the response asks for in milliseconds, 0 if it does not ask for one, or undefined if the
 *   request should not be retried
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
