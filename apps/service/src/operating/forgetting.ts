import { setTimeout as delay } from 'node:timers/promises'
import type { FollowsLog } from '#index/derived'

/** Milliseconds between two polls for erasures of other instances. */
const pollEveryMs = 1_000
/** Milliseconds for which the result of a poll is valid. */
const pollValidMs = 2_000
/** Milliseconds that a request waits for another poll: while the store is unavailable, no other instance can erase either. */
const pollTimeoutMs = 1_000
/** Milliseconds that it waits for files that still have the old events. */
const maxWaitMs = 5_000
/** Milliseconds without another change after which an erasure counts as over. */
const settledMs = 10_000

export interface ForgettingParts {
  /** See `EventStore.findRewritten`. */
  readonly find: () => Promise<bigint>
  /** Files that are computed from the log and kept beside it. */
  readonly derived: readonly Pick<FollowsLog, 'waitFor' | 'compact'>[]
  /** These files are empty: nothing in them can be outdated. */
  readonly isNew: boolean
  /** Drops the events that are cached in memory. */
  readonly forget: () => void
  readonly stopping: AbortSignal
  readonly log: (message: string) => void
}

/**
 * Lets each of several instances on one store forget what any of them has erased. The one that erases answers when the others have had time
 * to poll; a request that comes to them later waits until their own files have followed.
 */
export const createForgetting = ({ find, derived, isNew, forget, stopping, log }: ForgettingParts) => {
  let known = -1n
  let polledAt = performance.now()
  let isStoreUnavailable = false
  let isBehind = false
  let forgotten = Promise.resolve()
  /** When another rewriting was found that may still be on this disk. */
  let learntAt: number | undefined

  /** Removes the erased events from the disk too. */
  const compact = async (): Promise<void> => {
    await poll()
    await forgotten
    const compactedUpTo = known
    await Promise.all(derived.map((one) => one.compact()))
    // Cleared only on success, so that the next poll retries a failed compaction.
    if (known === compactedUpTo) {
      learntAt = undefined
    }
  }
  const forgetUpTo = async (position: bigint): Promise<void> => {
    await Promise.all(derived.map((one) => one.waitFor(position)))
    forget()
    if (position === known) isBehind = false
  }
  const learn = (position: bigint): void => {
    if (position <= known) return
    known = position
    learntAt = performance.now()
    isBehind = true
    forgotten = forgetUpTo(position)
  }
  const poll = async (): Promise<void> => {
    const begun = performance.now()
    learn(await find())
    polledAt = begun
    isStoreUnavailable = false
  }
  const keepPolling = async (): Promise<void> => {
    while (!stopping.aborted) {
      await delay(pollEveryMs, undefined, { signal: stopping, ref: false }).catch(() => undefined)
      if (stopping.aborted) return
      await poll().catch(() => (isStoreUnavailable = true))
      if (learntAt !== undefined && performance.now() - learntAt > settledMs)
        await compact().catch((error: Error) => log(`what was erased is still in derived files (${error.message})`))
    }
  }

  const waitForAllInstances = async (): Promise<void> => {
    await delay(pollValidMs + pollTimeoutMs)
    await poll()
    await forgotten
  }

  return {
    /** To be called before anything is answered. @throws StoreUnavailable */
    start: async (): Promise<void> => {
      if (isNew) known = await find()
      await poll()
      void keepPolling()
    },
    /** @returns false: this instance still has events that another one has erased */
    isCurrent: async (): Promise<boolean> => {
      if (!isStoreUnavailable && performance.now() - polledAt > pollValidMs) {
        const polled = poll().then(
          () => true,
          () => false,
        )
        isStoreUnavailable = !(await Promise.race([polled, delay(pollTimeoutMs, false)]))
      }
      return !isBehind || Promise.race([forgotten.then(() => true), delay(maxWaitMs, false)])
    },
    /** For the instance that erases, in the place of the derived files: they hear of it as those of the others do. */
    derived: {
      rewrite: waitForAllInstances,
      rebuild: waitForAllInstances,
      compact,
    },
  }
}
