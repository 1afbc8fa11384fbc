import { isRetryableStatus, LedgerConnectionError, LedgerError } from './errors.js'
import type { EventType, FeedEvent } from './feed-event.js'
import type { OperationMethods, OperationParams, OperationResult } from './operation-types.js'

export interface FollowOptions<Type extends EventType = EventType> {
  /** Where to start reading: after an event's `cursor`, at a time, at `now`, or at `start` (the default). */
  readonly after?: string | number | Date | undefined
  /** Returns only events of these types. */
  readonly types?: readonly Type[]
  /** Returns only events from this room. */
  readonly roomId?: string
  /** Aborting this signal ends the iteration without an error. */
  readonly signal?: AbortSignal
  /** Called before each retry. Throw an error to stop following the feed. */
  readonly onRetry?: (error: LedgerError | LedgerConnectionError) => void
}

type ListEvents = OperationMethods['listEvents']

const pageSize = 500
/** How long each long poll waits for a new event. This is shorter than the idle timeout of common proxies. */
const waitSeconds = 25
/** If a request takes longer than this, the connection is considered lost. */
const requestTimeoutMs = (waitSeconds + 20) * 1000
const initialRetryDelayMs = 250
const maxRetryDelayMs = 10_000

/** Long-polls the event feed. After a temporary failure, it retries and resumes after the last event that it received. */
export async function* followEvents<Type extends EventType>(
  listEvents: ListEvents,
  { after = 'start', types, roomId, signal, onRetry }: FollowOptions<Type> = {},
): AsyncGenerator<FeedEvent<Type>, void> {
  // The first request uses `wait: 0` to get a cursor immediately. Without a cursor, a retry could repeat `after: 'now'` and skip the events
  // that were recorded in between.
  let params: OperationParams<'listEvents'> = { after, types, roomId, limit: pageSize, wait: 0 }
  let retryDelayMs = initialRetryDelayMs
  const isStopped = (): boolean => signal?.aborted === true

  while (!isStopped()) {
    let page: OperationResult<'listEvents'>
    try {
      page = await readPage(listEvents, params, signal)
    } catch (error) {
      if (isStopped()) {
        return
      }
      if (!isTemporary(error)) {
        throw error
      }
      onRetry?.(error)
      const requestedDelayMs = error instanceof LedgerError ? (error.retryAfterSeconds ?? 0) * 1000 : 0
      // The jitter keeps many clients from reconnecting at the same moment after a restart.
      await sleep(Math.max(requestedDelayMs, retryDelayMs * (0.5 + Math.random() / 2)), signal)
      retryDelayMs = Math.min(retryDelayMs * 2, maxRetryDelayMs)
      continue
    }
    for (const event of page.events) {
      if (isStopped()) {
        return
      }
      yield event as FeedEvent<Type>
    }
    params = { ...params, after: page.cursor, wait: waitSeconds }
    retryDelayMs = initialRetryDelayMs
  }
}

const isTemporary = (error: unknown): error is LedgerError | LedgerConnectionError =>
  error instanceof LedgerConnectionError || (error instanceof LedgerError && isRetryableStatus(error.status))

/** Reads one page with a timeout. `AbortSignal.any` is not used, because on Node 20 it leaks memory with a long-lived signal. */
const readPage = async (
  listEvents: ListEvents,
  params: OperationParams<'listEvents'>,
  signal: AbortSignal | undefined,
): Promise<OperationResult<'listEvents'>> => {
  const request = new AbortController()
  const abort = (): void => request.abort()
  const timer = setTimeout(() => request.abort(new LedgerConnectionError(new Error('The request timed out.'))), requestTimeoutMs)
  signal?.addEventListener('abort', abort)
  try {
    return await listEvents(params, { signal: request.signal })
  } finally {
    clearTimeout(timer)
    signal?.removeEventListener('abort', abort)
  }
}

/** Resolves after the delay, or as soon as the signal is aborted. */
const sleep = (delayMs: number, signal: AbortSignal | undefined): Promise<void> =>
  new Promise((resolve) => {
    const wake = (): void => {
      clearTimeout(timer)
      signal?.removeEventListener('abort', wake)
      resolve()
    }
    const timer = setTimeout(wake, signal?.aborted ? 0 : delayMs)
    signal?.addEventListener('abort', wake)
  })
