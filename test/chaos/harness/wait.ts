import { setTimeout as delay } from 'node:timers/promises'

/** Five minutes, so that a busy machine does not fail a test. The timeout of a test that waits must be longer. */
export const waitTimeoutMs = 300_000

interface WaitOptions {
  readonly timeoutMs?: number
  readonly intervalMs?: number
}

/** Polls until the condition holds or the timeout expires, and returns whether it holds. Use this if a later check reports failure. */
export const pollUntil = async (
  condition: () => boolean,
  { timeoutMs = waitTimeoutMs, intervalMs = 20 }: WaitOptions = {},
): Promise<boolean> => {
  const deadline = Date.now() + timeoutMs
  while (!condition()) {
    if (Date.now() >= deadline) {
      return false
    }
    await delay(intervalMs)
  }
  return true
}

/**
 * Polls until the condition holds, and throws an error if the timeout expires first.
 * @param description completes the phrase "waiting for" in the error message
 */
export const waitFor = async (description: string, condition: () => boolean, options: WaitOptions = {}): Promise<void> => {
  if (!(await pollUntil(condition, options))) {
    throw new Error(`Timed out after ${(options.timeoutMs ?? waitTimeoutMs) / 1000} s while waiting for ${description}.`)
  }
}
