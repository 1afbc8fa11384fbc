import { backoffDelay } from '#async'

/** A series of consecutive delivery failures. */
export interface FailureStreak {
  readonly failures: number
  /** The time of the first failure, in RFC 3339 format. */
  readonly since: string
  /** The time of the next attempt, in RFC 3339 format. */
  readonly retryAt: string
  readonly why: string
}

/**
 * The retry state of a stream whose deliveries have fallen behind, usually after a failure. Each stream has its own ordered delivery queue,
 * called a lane. The target's main cursor moves on past the lane's undelivered items. Those items form the lane's backlog, and are read
 * again later.
 */
export interface StreamRetryState extends FailureStreak {
  /** The cursor up to which this stream's items have been delivered. */
  readonly after: string
  /** The revision of the last item in the backlog, or -1 if the backlog is empty. */
  readonly upTo: number
  /**
   * The revision of the last on-air event in the backlog. On-air events have their own revision numbers. Defaults to -1, which means none.
   */
  readonly onAirUpTo?: number
  /** The number of items in the backlog. */
  readonly waiting: number
}

/** The progress of deliveries to one target. It contains everything that must survive a crash. */
export interface DeliveryState {
  /**
   * The main cursor, which covers all streams. Every item up to this cursor has been delivered, except for the per-stream backlogs in
   * `lanes`.
   */
  readonly place: string
  readonly lanes: Readonly<Record<string, StreamRetryState>>
  /** The ID of the service instance that currently delivers to this target. If it is null, any instance may take over. */
  readonly by: string | null
  /** No requests are sent until this RFC 3339 time, because the target responded with `Retry-After`. */
  readonly restsUntil?: string
}

export const isTargetThrottled = ({ restsUntil = '' }: DeliveryState, now: string): boolean => restsUntil > now

export const createDeliveryState = (place: string): DeliveryState => ({ place, lanes: {}, by: null })

/**
 * Returns the per-stream delivery queues (lanes) that have a backlog. The other lanes can be dropped, because their items come after the
 * main cursor and will be read again. Keeping those lanes could stall deliveries, because reading pauses while too many lanes are waiting.
 */
export const getStreamsWithBacklog = ({ lanes }: DeliveryState): DeliveryState['lanes'] =>
  Object.fromEntries(Object.entries(lanes).filter(([, { waiting }]) => waiting > 0))

/**
 * Creates the retry state for a stream that has fallen behind. Its first attempt is due immediately.
 * @param after The cursor up to which the stream's items have been delivered.
 */
export const createStreamRetryState = (after: string, now: string): StreamRetryState => ({
  after,
  upTo: -1,
  waiting: 0,
  failures: 0,
  since: now,
  retryAt: now,
  why: '',
})

/** Schedules all pending retries immediately and resets their failure history. Use this after a target has been repaired. */
export const resetRetries = (state: DeliveryState, now: string): DeliveryState => {
  const { restsUntil: _, ...rest } = state
  const lanes = Object.entries(state.lanes).map(([name, lane]) => [name, { ...lane, failures: 0, since: now, retryAt: now }])
  return { ...rest, lanes: Object.fromEntries(lanes) }
}

/**
 * Reschedules retries after a target recovers. Streams that started failing during the outage are retried immediately. Streams that were
 * already failing before the outage stay on their backoff schedule.
 * @param downSince The start of the outage, as Unix time in milliseconds.
 */
export const expediteRetriesAfterOutage = (state: DeliveryState, downSince: number, now: string): DeliveryState => ({
  ...state,
  lanes: Object.fromEntries(
    Object.entries(state.lanes).map(([name, lane]) => {
      const keepsSchedule = Date.parse(lane.since) < downSince || lane.retryAt <= now
      return [name, keepsSchedule ? lane : { ...lane, retryAt: now }]
    }),
  ),
})

/** Lists the lanes (per-stream delivery queues) whose last delivery failed, starting with the oldest failure. */
export const listFailingStreams = ({ lanes }: DeliveryState): readonly (StreamRetryState & { readonly lane: string })[] =>
  Object.entries(lanes)
    .filter(([, { failures }]) => failures > 0)
    .map(([lane, waitingLane]) => ({ ...waitingLane, lane }))
    .toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))

/** Exponential backoff in milliseconds. The delay doubles from `first` up to `max`, and jitter shortens it by up to 25%. */
export interface RetryDelays {
  readonly first: number
  readonly max: number
}

/**
 * Adds a failure to a streak and schedules the next attempt.
 * @param now Unix time in milliseconds.
 * @param jitter A number from 0 to 1. It keeps targets that failed at the same time from being retried at the same time.
 * @param retryAfter The delay that the target asked for, in milliseconds. It overrides the backoff.
 */
export const recordDeliveryFailure = (
  previous: FailureStreak,
  why: string,
  now: number,
  retryDelays: RetryDelays,
  jitter: number,
  retryAfter?: number,
): FailureStreak => {
  const failures = previous.failures + 1
  const backoffMs = backoffDelay(failures, { initialMs: retryDelays.first, maxMs: retryDelays.max }) * (1 - jitter / 4)
  const delayMs = retryAfter === undefined ? backoffMs : Math.max(retryAfter, retryDelays.first)
  const since = failures > 1 ? previous.since : new Date(now).toISOString()
  return { failures, since, retryAt: new Date(now + delayMs).toISOString(), why }
}
