import { setImmediate as nextRound } from 'node:timers/promises'
import type { LogBatch } from './event-store.js'

/** Says that the log has grown. It carries no events, so nothing is lost where it is late or comes once too often. */
export interface LogGrowthSignal {
  /** How often the log has grown so far. To be read before looking at the log. */
  readonly count: number
  /** The log has grown, or may have. */
  notify(): void
  /** Resolves when it has grown more often than that, or when `ended` is given. */
  waitForGrowth(count: number, ended: AbortSignal): Promise<void>
}

export const createLogGrowthSignal = (): LogGrowthSignal => {
  const waiting = new Set<() => void>()
  let count = 0
  return {
    get count() {
      return count
    },
    notify: () => {
      count += 1
      for (const wake of waiting) {
        wake()
      }
    },
    waitForGrowth: (seen, ended) =>
      new Promise((resolve) => {
        const wake = (): void => {
          waiting.delete(wake)
          ended.removeEventListener('abort', wake)
          resolve()
        }
        waiting.add(wake)
        ended.addEventListener('abort', wake)
        if (count > seen || ended.aborted) {
          wake()
        }
      }),
  }
}

export interface FollowLogDeps {
  /** Reads what is behind a position, as much as makes a good batch. */
  readonly read: (after: bigint) => LogBatch | Promise<LogBatch>
  readonly growth: LogGrowthSignal
  /** Ends the iteration at once, whatever it is doing. */
  readonly signal: AbortSignal
}

/** Reads to the end of the log, says so, waits until it has grown, and reads on: `EventLog.follow` of each adapter. */
export async function* followLog({ read, growth, signal: ended }: FollowLogDeps, after = -1n): AsyncGenerator<LogBatch> {
  let position = after
  let reported: bigint | undefined
  while (!ended.aborted) {
    // Before reading, so that no growth in between is missed.
    const { count } = growth
    const batch = await unlessEnded(read(position), ended)
    if (!batch || ended.aborted) {
      return
    }
    position = batch.position
    if (batch.events.length > 0 || batch.deleted?.length || (batch.caughtUp && reported !== position)) {
      yield batch
    }
    if (batch.caughtUp) {
      reported = position
    }
    // Other work of the process gets a turn between two batches.
    await (batch.caughtUp ? growth.waitForGrowth(count, ended) : nextRound())
  }
}

/** The result of the work, or undefined at once when `ended` is given: a reading may wait long for a store that is away. */
const unlessEnded = async <T>(work: T | Promise<T>, ended: AbortSignal): Promise<T | undefined> => {
  const { promise: end, resolve } = Promise.withResolvers<undefined>()
  const stop = () => resolve(undefined)
  ended.addEventListener('abort', stop)
  if (ended.aborted) {
    stop()
  }
  try {
    return await Promise.race([work, end])
  } finally {
    ended.removeEventListener('abort', stop)
  }
}
