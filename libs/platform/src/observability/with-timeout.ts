import { setTimeout as delay } from 'node:timers/promises'

/** @throws Error if the task does not finish in time. The task itself is not canceled. */
export const withTimeout = async <Result>(timeoutMs: number, task: () => Promise<Result>): Promise<Result> =>
  Promise.race([
    task(),
    delay(timeoutMs, undefined, { ref: false }).then(() => {
      throw new Error(`Timed out after ${timeoutMs} ms.`)
    }),
  ])
