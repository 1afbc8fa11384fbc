import { setTimeout as delay } from 'node:timers/promises'

/** Runs a task and throws if it does not finish in time. The task itself is not canceled. */
export const withTimeout = async <Result>(timeoutMs: number, task: () => Promise<Result>): Promise<Result> =>
  Promise.race([
    task(),
    delay(timeoutMs, undefined, { ref: false }).then(() => {
      throw new Error(`Timed out after ${timeoutMs} ms.`)
    }),
  ])
