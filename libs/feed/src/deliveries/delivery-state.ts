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
 * A lane that has fallen behind while the other lanes continue. Its undelivered items that the main cursor has moved past are its
 * backlog. The lane reads those items again later.
 */
export interface WaitingLane extends FailureStreak {
  /** The lane's own cursor. Its items up to this cursor have been delivered. */
  readonly after: string
  /** The revision of the last item in the backlog, or -1 if the backlog is empty. */
  readonly upTo: number
  /** The number of items in the backlog. */
  readonly waiting: number
}

/** The progress of deliveries to one target. It contains everything that must survive a crash. */
export interface DeliveryState {
  /** The main cursor. Every item up to this cursor has been delivered, except for the backlogs of waiting lanes. */
  readonly place: string
  readonly lanes: Readonly<Record<string, WaitingLane>>
  /** The ID of the delivering instance. If it is null, any instance may claim the deliveries. */
  readonly by: string | null
  /** The target has asked for no requests until this RFC 3339 time. */
  readonly restsUntil?: string
}

export const isTargetThrottled = ({ restsUntil = '' }: DeliveryState, now: string): boolean => restsUntil > now

export const createDeliveryState = (place: string): DeliveryState => ({ place, lanes: {}, by: null })

/**
 * Returns the waiting lanes that have a backlog. The other lanes need no entry, because their items are read again from the main cursor.
 * Keeping them could stall deliveries: their items may be far ahead, and reading pauses while too many lanes are waiting.
 */
export const getLanesWithBacklog = ({ lanes }: DeliveryState): DeliveryState['lanes'] =>
  Object.fromEntries(Object.entries(lanes).filter(([, { waiting }]) => waiting > 0))

/**
 * Creates a waiting lane that can be tried immediately.
 * @param after The cursor up to which the lane has been delivered.
 */
export const createWaitingLane = (after: string, now: string): WaitingLane => ({
  after,
  upTo: -1,
  waiting: 0,
  failures: 0,
  since: now,
  retryAt: now,
  why: '',
})

/** Makes every waiting lane due immediately and restarts its give-up timer. Use this after a target has been repaired. */
export const resetRetries = (state: DeliveryState, now: string): DeliveryState => {
  const { restsUntil: _, ...rest } = state
  const lanes = Object.entries(state.lanes).map(([name, lane]) => [name, { ...lane, failures: 0, since: now, retryAt: now }])
  return { ...rest, lanes: Object.fromEntries(lanes) }
}

/**
 * Call this when a target recovers. Lanes that started failing during the outage become due immediately. Lanes that were already
 * failing before the outage keep their backoff.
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

/** Lists the lanes whose last delivery failed, starting with the lane that has been failing longest. */
export const listFailingLanes = ({ lanes }: DeliveryState): readonly (WaitingLane & { readonly lane: string })[] =>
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
