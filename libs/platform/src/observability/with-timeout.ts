import { setTimeout as delay } from 'node:timers/promises'

/** @throws Error when the work has no result within so many milliseconds; it goes on all the same */
export const withTimeout = async <Result>(ms: number, work: () => Promise<Result>): Promise<Result> =>
  Promise.race([
    work(),
    delay(ms, undefined, { ref: false }).then(() => {
      throw new Error(`no answer within ${ms} ms`)
    }),
  ])
