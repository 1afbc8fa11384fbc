import { LedgerConnectionError, LedgerError } from './errors.js'
import { followEvents, readPage, type ListEvents } from './follow-events.js'
import { eventTypes } from './generated/routes.js'
import { retry, type RetryOptions } from './retry.js'
import { runWithTimeout, sleep } from './timers.js'

export type WatchOptions = RetryOptions

const minIntervalMs = 1_000
/** Some changes have no event, such as retention, and another instance can serve an event before its lists include the change. */
const maxIntervalMs = 30_000
/** How long a failing feed can delay the first result. */
const firstCursorTimeoutMs = 1_000

/**
 * Yields the result of `query`, and then each result that differs from the previous one.
 *
 * Each round notes the end of the feed, runs the query, and waits for one event after that cursor. So no change is missed, a busy feed is
 * skipped instead of downloaded, and nothing runs or piles up while the consumer handles a result.
 */
export async function* watch<Result>(
  listEvents: ListEvents,
  query: () => Promise<Result>,
  { signal, onRetry }: WatchOptions = {},
): AsyncGenerator<Result, void> {
  if (typeof query !== 'function') {
    throw new TypeError('query must be a function, as in ledger.watch(() => ledger.listRooms()).')
  }
  let earliestRunAt = 0
  const runThrottled = async (): Promise<{ result: Result }> => {
    await sleep(earliestRunAt - performance.now(), signal)
    earliestRunAt = performance.now() + minIntervalMs
    return { result: await runQuery(query, signal) }
  }
  const readFeedEnd = async (timeout: AbortSignal): Promise<string | undefined> =>
    (await readPage(listEvents, { after: 'now', types: eventTypes, wait: 0 }, { signal: timeout, onRetry }))?.cursor

  let cursor = await runWithTimeout(firstCursorTimeoutMs, signal, readFeedEnd)
  let previousSnapshot: string | undefined
  for (;;) {
    const run = await retry(runThrottled, { signal, onRetry })
    if (!run) {
      return
    }
    const latestRunAt = performance.now() + maxIntervalMs
    const snapshot = toSnapshot(run.result)
    if (snapshot !== previousSnapshot) {
      previousSnapshot = snapshot
      yield run.result
    }
    cursor = await runWithTimeout(latestRunAt - performance.now(), signal, async (timeout) => {
      if (cursor !== undefined) {
        await waitForEvent(listEvents, cursor, { signal: timeout, onRetry })
      }
      // Waiting before the cursor is read lets one run cover a burst of events.
      await sleep(earliestRunAt - performance.now(), timeout)
      return (await readFeedEnd(timeout)) ?? cursor
    })
  }
}

/** Returns when an event follows the cursor, a restore has invalidated the cursor, or the signal is aborted. */
const waitForEvent = async (listEvents: ListEvents, after: string, options: RetryOptions): Promise<void> => {
  try {
    // Without `types`, the feed would omit the on-air events.
    await followEvents(listEvents, { after, types: eventTypes, ...options }).next()
  } catch (error) {
    if (!(error instanceof LedgerError && error.status === 409)) {
      throw error
    }
  }
}

/** Rejects as soon as the signal is aborted, even if the query ignores that signal. */
const runQuery = <Result>(query: () => Promise<Result>, signal: AbortSignal | undefined): Promise<Result> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const abort = (): void => reject(signal?.reason)
    signal?.addEventListener('abort', abort)
    void Promise.resolve()
      .then(query)
      .then(resolve, (error: unknown) => reject(isFetchFailure(error) ? new LedgerConnectionError(error) : error))
      .finally(() => signal?.removeEventListener('abort', abort))
  })

/**
 * Recognizes the failure of a query that has its own timeout, or that uses `fetch` or `ledger.http`. This is stricter than
 * `isNetworkFailure`, because a query can run any code, and a programming error must not be retried.
 */
const isFetchFailure = (error: unknown): boolean =>
  (error instanceof Error && error.name === 'TimeoutError') ||
  (error instanceof TypeError && /^(fetch failed|terminated|Failed to fetch|Load failed|NetworkError)/.test(error.message))

/** Serializes a result for comparison, so that the consumer may modify the result. Plain JSON would make all maps and sets equal. */
const toSnapshot = (result: unknown): string =>
  JSON.stringify({ result }, (_key, value: unknown) => {
    if (value instanceof Map || value instanceof Set) {
      return [...value]
    }
    return typeof value === 'bigint' ? String(value) : value
  })
