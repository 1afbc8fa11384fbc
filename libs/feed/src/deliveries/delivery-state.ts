import { backoffDelay } from '#async'

/** Failures in a row. */
export interface FailureStreak {
  readonly failures: number
  /** RFC 3339: time of the first. */
  readonly since: string
  /** RFC 3339: time of the next attempt. */
  readonly retryAt: string
  readonly why: string
}

/** A lane that waits while the others continue. It reads its passed items again, up to `upTo`. */
export interface WaitingLane extends FailureStreak {
  /** Cursor: the lane is delivered up to here. */
  readonly after: string
  /** Revision of its last item that the others have passed; -1: none. */
  readonly upTo: number
  /** Its items that the others have passed. */
  readonly waiting: number
}

/** How far the deliveries to one target are: everything that must survive a crash. */
export interface DeliveryState {
  /** Cursor: everything up to here is delivered, except in the lanes that wait. */
  readonly place: string
  readonly lanes: Readonly<Record<string, WaitingLane>>
  /** The instance that delivers; null: the first that tries. */
  readonly by: string | null
  /** RFC 3339: until then the target wants no request at all. */
  readonly restsUntil?: string
}

export const isTargetThrottled = ({ restsUntil = '' }: DeliveryState, now: string): boolean => restsUntil > now

export const createDeliveryState = (place: string): DeliveryState => ({ place, lanes: {}, by: null })

/**
 * The lanes that the place has passed. The others are read again from the place, and need none of their own: they may lie so far ahead
 * that they are not read while many lanes wait.
 */
export const getLanesWithBacklog = ({ lanes }: DeliveryState): DeliveryState['lanes'] =>
  Object.fromEntries(Object.entries(lanes).filter(([, { waiting }]) => waiting > 0))

/** A lane that can be tried at once. @param after cursor: it is delivered up to there */
export const createWaitingLane = (after: string, now: string): WaitingLane => ({
  after,
  upTo: -1,
  waiting: 0,
  failures: 0,
  since: now,
  retryAt: now,
  why: '',
})

/** After a target was repaired: everything that failed is tried at once, and the time until it is given up starts again. */
export const resetRetries = (standing: DeliveryState, now: string): DeliveryState => {
  const { restsUntil: _, ...rest } = standing
  const lanes = Object.entries(standing.lanes).map(([lane, waits]) => [lane, { ...waits, failures: 0, since: now, retryAt: now }])
  return { ...rest, lanes: Object.fromEntries(lanes) }
}

/**
 * The target works again: lanes that began to fail while it was down are tried at once. Lanes that failed before that keep their gaps.
 * @param downSince milliseconds since 1970
 */
export const expediteRetriesAfterOutage = (standing: DeliveryState, downSince: number, now: string): DeliveryState => ({
  ...standing,
  lanes: Object.fromEntries(
    Object.entries(standing.lanes).map(([lane, waits]) => {
      const isDue = Date.parse(waits.since) < downSince || waits.retryAt <= now
      return [lane, isDue ? waits : { ...waits, retryAt: now }]
    }),
  ),
})

/** The lanes whose next item is not taken. The one that has failed longest comes first. */
export const listFailingLanes = ({ lanes }: DeliveryState): readonly (WaitingLane & { readonly lane: string })[] =>
  Object.entries(lanes)
    .filter(([, { failures }]) => failures > 0)
    .map(([lane, waits]) => ({ ...waits, lane }))
    .toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))

/** Gaps between attempts, in milliseconds. They double up to the longest, and are shortened at random. */
export interface RetryDelays {
  readonly first: number
  readonly max: number
}

/**
 * @param now milliseconds since 1970
 * @param chance from 0 to 1: targets that failed together are not all tried together
 * @param retryAfter milliseconds that the target asks for: it knows better than the gaps
 * @returns the state after another failure
 */
export const recordDeliveryFailure = (
  before: FailureStreak,
  why: string,
  now: number,
  retryDelays: RetryDelays,
  chance: number,
  retryAfter?: number,
): FailureStreak => {
  const failures = before.failures + 1
  const usual = backoffDelay(failures, { initialMs: retryDelays.first, maxMs: retryDelays.max }) * (1 - chance / 4)
  const gap = retryAfter === undefined ? usual : Math.max(retryAfter, retryDelays.first)
  return { failures, since: failures > 1 ? before.since : new Date(now).toISOString(), retryAt: new Date(now + gap).toISOString(), why }
}
