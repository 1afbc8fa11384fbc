import { FeedEndReader } from './feed-end-reader.js'
import type { ListEvents } from './follow-events.js'
import { QueryRunner } from './query-runner.js'
import type { RetryOptions } from './retry.js'
import { sleep } from './timers.js'

export interface WatchOptions extends RetryOptions {
  /** Called once the result is current again after one or more calls of `onRetry`, even if the result is unchanged. */
  readonly onRecover?: () => void
}

const pollIntervalMs = 1_000
/** Once the feed has been quiet for this long, polls slow down, which halves what an idle page costs the service. */
const quietAfterMs = 5_000
const quietPollIntervalMs = 2_000
/** Some changes have no event, such as retention. */
const refreshIntervalMs = 30_000
/** How long a failing feed can delay a run that is due. */
const feedGraceMs = 1_000

/**
 * Yields the result of `query`, and then each result that differs from the previous one.
 *
 * Each round notes the end of the feed, runs the query, and polls until the end has moved. So no change is missed, no event is downloaded,
 * and nothing piles up while the consumer handles a result. A long poll would occupy one of a browser's six connections to the host.
 */
export async function* watch<Result>(
  listEvents: ListEvents,
  query: () => Promise<Result>,
  { signal, onRetry, onRecover }: WatchOptions = {},
): AsyncGenerator<Result, void> {
  if (typeof query !== 'function') {
    throw new TypeError('query must be a function, as in ledger.watch(() => ledger.listRooms()).')
  }
  let isRecovering = false
  const retryOptions: RetryOptions = {
    signal,
    onRetry: (error) => {
      isRecovering = true
      onRetry?.(error)
    },
  }
  const feedEnd = new FeedEndReader(listEvents, retryOptions)
  const runner = new QueryRunner(query, retryOptions)
  let lastEventAt = performance.now()

  /** Waits until the query must run again. Returns the end of the feed, or undefined if the feed is unavailable. */
  const waitForNextRound = async (previousCursor: string | undefined, refreshAt: number): Promise<string | undefined> => {
    // Waiting before the cursor is read lets one run cover a burst of events.
    await runner.waitUntilReady()
    for (;;) {
      const cursor = await feedEnd.read(Math.max(refreshAt - performance.now(), feedGraceMs))
      const remainingMs = refreshAt - performance.now()
      if (cursor !== previousCursor) {
        lastEventAt = performance.now()
        return cursor
      }
      if (cursor === undefined || isRecovering || remainingMs <= 0) {
        return cursor
      }
      const isQuiet = performance.now() - lastEventAt >= quietAfterMs
      await sleep(Math.min(isQuiet ? quietPollIntervalMs : pollIntervalMs, remainingMs), signal)
    }
  }

  try {
    let cursor = await feedEnd.read(feedGraceMs)
    let previousSnapshot: string | undefined
    for (let run = await runner.run(); run; run = await runner.run()) {
      const refreshAt = performance.now() + refreshIntervalMs
      // Without the feed, the result would not stay current.
      if (isRecovering && cursor !== undefined) {
        isRecovering = false
        onRecover?.()
      }
      const snapshot = toSnapshot(run.result)
      if (snapshot !== previousSnapshot) {
        previousSnapshot = snapshot
        yield run.result
      }
      cursor = await waitForNextRound(cursor, refreshAt)
    }
  } finally {
    feedEnd.close()
  }
}

/** Serializes a result for comparison, so that the consumer may modify the result. Plain JSON would make all maps and sets equal. */
const toSnapshot = (result: unknown): string =>
  JSON.stringify({ result }, (_key, value: unknown) => {
    if (value instanceof Map || value instanceof Set) {
      return [...value]
    }
    return typeof value === 'bigint' ? String(value) : value
  })
