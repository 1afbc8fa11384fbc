import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { LogBatch } from '../port/event-store.js'

/** Notifies subscribers that the log has grown. A notification carries no events, so a late or spurious one is harmless. */
export interface LogGrowthSignal {
  /** The number of notifications so far. Save this value before reading the log, and then pass it to `waitForGrowth`. */
  readonly count: number
  /** Signals that the log may have new events. */
  notify(): void
  /** Resolves when there have been more than `count` notifications, or when the signal aborts. */
  waitForGrowth(count: number, signal: AbortSignal): Promise<void>
}

export const createLogGrowthSignal = (): LogGrowthSignal => {
  const waiters = new Set<() => void>()
  let count = 0
  return {
    get count() {
      return count
    },
    notify: () => {
      count += 1
      for (const wake of waiters) {
        wake()
      }
    },
    waitForGrowth: (seenCount, signal) =>
      new Promise((resolve) => {
        const wake = (): void => {
          waiters.delete(wake)
          signal.removeEventListener('abort', wake)
          resolve()
        }
        waiters.add(wake)
        signal.addEventListener('abort', wake)
        if (count > seenCount || signal.aborted) {
          wake()
        }
      }),
  }
}

export interface FollowLogDeps {
  /** Reads one batch of events after a position. */
  readonly read: (after: bigint) => LogBatch | Promise<LogBatch>
  readonly growth: LogGrowthSignal
  /** Ends the iteration immediately, even during a read. */
  readonly signal: AbortSignal
}

/** Implements `EventLog.follow` for every adapter: reads to the end of the log, reports `caughtUp`, waits for growth, and repeats. */
export async function* followLog({ read, growth, signal }: FollowLogDeps, after = -1n): AsyncGenerator<LogBatch> {
  let position = after
  let lastCaughtUpAt: bigint | undefined
  while (!signal.aborted) {
    // Get the count before reading, so that an append during the read is not missed.
    const { count } = growth
    const batch = await raceAgainstAbort(read(position), signal)
    if (!batch || signal.aborted) {
      return
    }
    position = batch.position
    const isNewlyCaughtUp = batch.caughtUp && lastCaughtUpAt !== position
    if (batch.events.length > 0 || batch.deleted?.length || batch.reconfigured?.length || isNewlyCaughtUp) {
      yield batch
    }
    if (batch.caughtUp) {
      lastCaughtUpAt = position
      await growth.waitForGrowth(count, signal)
    } else {
      await yieldToEventLoop()
    }
  }
}

/** Resolves to undefined as soon as the signal aborts, because a read can wait a long time for an unavailable store. */
const raceAgainstAbort = async <T>(result: T | Promise<T>, signal: AbortSignal): Promise<T | undefined> => {
  const { promise: aborted, resolve } = Promise.withResolvers<undefined>()
  const onAbort = (): void => resolve(undefined)
  signal.addEventListener('abort', onAbort)
  if (signal.aborted) {
    onAbort()
  }
  try {
    return await Promise.race([result, aborted])
  } finally {
    signal.removeEventListener('abort', onAbort)
  }
}
