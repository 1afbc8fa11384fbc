import type { EventType, FeedEvent } from './feed-event.js'
import type { OperationMethods, OperationParams, OperationResult } from './operation-types.js'
import { retry, type RetryOptions } from './retry.js'
import { runWithTimeout } from './timers.js'

export interface FollowOptions<Type extends EventType = EventType> extends RetryOptions {
  /** Where to start reading: after an event's `cursor`, at a time, at `now`, or at `start` (the default). */
  readonly after?: string | number | Date | undefined
  /** Returns only events of these types. */
  readonly types?: readonly Type[]
  /** Returns only events from this room. */
  readonly roomId?: string
}

export type ListEvents = OperationMethods['listEvents']

const pageSize = 500
/** How long each long poll waits for a new event. This is shorter than the idle timeout of common proxies. */
const waitSeconds = 25
/** If a request takes longer than this, the connection is considered lost. */
const requestTimeoutMs = (waitSeconds + 20) * 1000

/** Long-polls the event feed. After a temporary failure, it retries and resumes after the last event that it received. */
export async function* followEvents<Type extends EventType>(
  listEvents: ListEvents,
  { after = 'start', types, roomId, signal, onRetry }: FollowOptions<Type> = {},
): AsyncGenerator<FeedEvent<Type>, void> {
  // The first request uses `wait: 0` to get a cursor immediately. Without a cursor, a retry could repeat `after: 'now'` and skip the events
  // that were recorded in between.
  let params: OperationParams<'listEvents'> = { after, types, roomId, limit: pageSize, wait: 0 }
  for (;;) {
    const page = await readPage(listEvents, params, { signal, onRetry })
    if (!page) {
      return
    }
    for (const event of page.events) {
      if (signal?.aborted) {
        return
      }
      yield event as FeedEvent<Type>
    }
    params = { ...params, after: page.cursor, wait: waitSeconds }
  }
}

/** Reads one page, with a timeout and retries. Returns undefined if the signal is aborted. */
const readPage = (
  listEvents: ListEvents,
  params: OperationParams<'listEvents'>,
  options: RetryOptions,
): Promise<OperationResult<'listEvents'> | undefined> =>
  retry(() => runWithTimeout(requestTimeoutMs, options.signal, (signal) => listEvents(params, { signal })), options)
