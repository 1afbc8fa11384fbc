import { createBackoff, pauseFor, type EventLog, type RecordedEvent, type Rewriting } from '#store'
import { messageOf } from './message-of.js'
import type { Progress } from './progress.js'

export interface FollowerParts {
  readonly store: EventLog
  readonly prefixes: readonly string[]
  /** Events taken in by one transaction at the most. Default 2,000: more would take memory, and hardly any time less. */
  readonly batchSize?: number | undefined
  readonly progress: Progress
  /** Runs before each attempt to read; repairs what the attempt before has left behind. */
  readonly prepare?: () => void
  /** Writes what the events bring, all or nothing. */
  readonly take: (events: readonly RecordedEvent[]) => void | Promise<void>
  /** Forgets streams that were deleted at the store. Default: what they brought stays. */
  readonly remove?: ((streams: readonly string[]) => void) | undefined
  /** Works out anew what came from events that are others now; all up to `progress` is written. Default: nothing depends on it. */
  readonly rewrite?: ((change: Rewriting) => Promise<void>) | undefined
  /** Something failed. What was not taken in will be read again, unless the follower is stopped here. */
  readonly failed: (error: unknown) => void
  readonly log: (message: string) => void
}

/** Keeps a reader at the end of the log. */
export interface Follower {
  /** Reads on from where the reader is; does nothing while it follows. */
  start(): void
  /** Resolves when the batch in hand is done. @returns whether it followed */
  stop(): Promise<boolean>
}

/** After a failure it reads on from where it was, with growing pauses. */
export const createFollower = (parts: FollowerParts): Follower => {
  const { progress, log } = parts

  const follow = async (stopped: AbortSignal): Promise<void> => {
    const pauses = createBackoff(200, 10_000)
    while (!stopped.aborted) {
      const attempt = new AbortController()
      const before = progress.position
      try {
        parts.prepare?.()
        await takeBatches(parts, AbortSignal.any([stopped, attempt.signal]))
        if (!stopped.aborted) throw new Error('the store ended the subscription')
      } catch (error) {
        // This subscription must not go on reading beside the next one.
        attempt.abort()
        if (stopped.aborted) return
        parts.failed(error)
        progress.set(progress.position, false)
        if (stopped.aborted) return
        if (progress.position !== before) pauses.reset()
        const waitMs = pauses.next()
        log(`reading the log failed (${messageOf(error)}); it is read on from ${progress.position} in ${waitMs} ms`)
        await pauseFor(waitMs, stopped)
      }
    }
  }

  let following: { readonly stopped: AbortController; readonly done: Promise<void> } | undefined
  return {
    start: () => {
      if (following) return
      const stopped = new AbortController()
      following = { stopped, done: follow(stopped.signal) }
    },
    stop: async () => {
      const wasFollowing = following !== undefined
      following?.stopped.abort()
      await following?.done
      following = undefined
      return wasFollowing
    },
  }
}

const takeBatches = async (parts: FollowerParts, signal: AbortSignal): Promise<void> => {
  const { store, prefixes, batchSize = 2_000, progress, take, remove, rewrite } = parts
  let gathered: RecordedEvent[] = []
  const takeFirst = async (count: number): Promise<void> => {
    const some = gathered.slice(0, count)
    gathered = gathered.slice(count)
    await take(some)
    progress.set(some.at(-1)!.position, progress.caughtUp)
  }
  for await (const { events, position, caughtUp, deleted = [], rewritten } of store.follow({
    after: progress.position,
    prefixes,
    signal,
  })) {
    if (signal.aborted) return
    if (rewritten && rewrite) {
      if (gathered.length > 0) await takeFirst(gathered.length)
      if (signal.aborted) return
      await rewrite(rewritten)
    }
    gathered = gathered.concat(events)
    if (remove && deleted.length > 0) {
      gathered = gathered.filter(({ stream }) => !deleted.includes(stream))
      remove(deleted)
    }
    // While there is more, it is gathered: a large transaction costs less than many small ones.
    const enough = caughtUp ? 1 : batchSize
    while (gathered.length >= enough) {
      await takeFirst(batchSize)
      if (signal.aborted) return
    }
    if (gathered.length === 0) progress.set(position, progress.caughtUp || caughtUp)
  }
}
