/** Builds the owner trail, which is the chronological list of a room's owners, from the entries of the `owner-trail` projection. */
import { getFactAttribution, isUnprovenOk } from '../attribution/certainty.js'
import { getInitiator, getRejectedIds, type Initiator } from '../attribution/initiator.js'
import { isImported, unknownActor, type RecordedFact, type Requester } from '../events/events.js'
import { isWithinBounds, matchesKnownAtFilter, matchesOccurredAtFilter, type PointInTimeFilter } from '../state/as-of.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { groupByRoomLife, type RoomLifeSpan } from '../state/life-spans.js'
import type { RoomFacts, RoomState, TimeBounds } from '../state/room-state.js'
import { getOwnerPeriodsInLife, isAfterUnreportedChange, type FieldValuePeriod, type TimeInterval } from '../state/value-periods.js'
import {
  buildRoomTimeline,
  summarizeFact,
  withPlausibleTime,
  type LifecycleState,
  type RoomProjectionEntry,
  type RoomTimelineEntry,
} from '../time/timeline.js'

/** An event in the form that the `owner-trail` projection emits. */
export interface OwnerTrailEntry extends RoomProjectionEntry {
  readonly cause?: string | null
}

/** Converts a stored event to the entry that the `owner-trail` projection would emit for it. */
export const toOwnerTrailEntry = (fact: RecordedFact): OwnerTrailEntry => {
  const { occurredAfter, claimedAt, recordedAt, clockOffsetMs, actor, operationId, attribution } = fact.metadata
  const { revision } = fact
  const cause = fact.type === 'RoomDestroyed' ? { cause: fact.data.cause } : {}
  const imported = isImported(fact) || undefined
  return {
    ...summarizeFact(fact),
    revision,
    occurredAfter,
    claimedAt,
    recordedAt,
    clockOffsetMs,
    actor,
    operationId,
    attribution,
    imported,
    ...cause,
  }
}

/**
 * A period in which an account owned the room. `since` is `null` if the exact start is unknown. `until` is `null` if the period is ongoing
 * or its exact end is unknown.
 */
export interface OwnerTrailItem
  extends TimeInterval, Omit<RoomProjectionEntry, 'type' | 'occurredAt' | 'exists' | 'from' | 'to' | 'window' | 'roomCreatedAt'> {
  readonly life: number
  readonly from: string | null
  readonly to: string
  readonly requestedBy?: Requester
  readonly reason?: string
  /**
   * Who changed the owner. The first owner of a broadcast has none.
   * - `owner`: the previous owner.
   * - `command`: a command through this service, also if its callback was lost.
   * - `other`: another account, such as another program's admin account.
   * - `system`: the vendor.
   * - `unknown`: the change was not reported, or its callback names nobody.
   */
  readonly initiator?: Initiator
  /**
   * How this entry relates to the previous entry.
   * - `gap`: an owner change is missing. Either the vendor reported an unexpected previous owner, or a reconciliation check discovered this
   *   owner. In the second case, `from` is `null`.
   * - `inferred`: no event made this account the owner, but the event `eventId` names it as the previous or final owner. For example, a
   *   change from Anna to Ben implies that Anna was the owner.
   */
  readonly link: FieldValuePeriod<string, unknown>['link']
  /**
   * Whether this change was recorded after a newer change in the same broadcast. It is also true if a reconciliation check found this
   * change before its callback arrived.
   */
  readonly late: boolean
  /** Present if only the vendor's OK showed this owner, and the command was probably not applied. */
  readonly possible?: true
}

/** A period in which an account owned a room, taken from the room's owner trail. */
export interface Ownership extends TimeInterval, Pick<OwnerTrailItem, 'life' | 'timeSource' | 'eventId' | 'link' | 'possible'> {
  readonly roomId: string
}
export type AccountOwnership = Ownership & { readonly account: string }

/** A missing owner change. The last known owner was `expected`, but a later event shows that `found` had become the owner. */
export interface OwnerGap {
  readonly life: number
  readonly expected: string
  readonly found: string
  /** The ID of the event that revealed the unexpected owner (`found`). */
  readonly eventId: string
}

export interface OwnerTrail {
  readonly items: readonly OwnerTrailItem[]
  readonly continuous: boolean
  readonly gaps: readonly OwnerGap[]
}

/**
 * Builds a room's owner trail in chronological order, regardless of the order in which the events were recorded.
 * @param asOf If `at` is set, periods that began after that time are left out, and a period that was ongoing at that time has no end.
 * @param initial The room's lifecycle state before the first entry.
 */
export const readOwnerTrail = (entries: Iterable<OwnerTrailEntry>, asOf: PointInTimeFilter = {}, initial?: LifecycleState): OwnerTrail => {
  const known = [...entries].filter(({ recordedAt }) => matchesKnownAtFilter(recordedAt, asOf)).map(withPlausibleTime)
  const lives = groupByRoomLife(buildRoomTimeline(known, (entry) => entry, initial))
  const items = getOwnerTrailAsOf(buildTrailItems(lives, asOf.at), asOf.at)
  const gaps = findGaps(items)
  return { items, continuous: gaps.length === 0, gaps }
}

/**
 * Returns one owner trail item for each ownership period in the given broadcasts.
 * @param at If set, owner changes after this time are ignored when computing each item's `late` flag.
 */
export const buildTrailItems = (lives: readonly RoomLifeSpan<OwnerTrailEntry>[], at?: string): readonly OwnerTrailItem[] =>
  lives.flatMap((life) => {
    const spans = getOwnerPeriodsInLife(life)
    const occurred = life.placed.filter((placed) => matchesOccurredAtFilter(placed.at, { at }))
    const lateChanges = findLateChanges(occurred, new Set(spans.map(({ reportedBy }) => reportedBy)))
    return spans.map((span, index) => toTrailItem(life.life, span, lateChanges.has(span.reportedBy), index > 0))
  })

/** Returns the owner trail as of time `at`. Periods that began later are dropped, and a period that was ongoing at that time has no end. */
export const getOwnerTrailAsOf = (items: readonly OwnerTrailItem[], at: string | undefined): readonly OwnerTrailItem[] =>
  at === undefined ? items : items.filter((item) => hasBegun(item, at) !== 'no').map((item) => reopenIfNotEnded(item, at))

/** Returns the owner trail of a room's state. */
export const getOwnerTrailItems = (
  room: RoomFacts & Partial<Pick<RoomState, 'operations'>>,
  asOf: PointInTimeFilter = {},
): readonly OwnerTrailItem[] => {
  const rejectedIds = getRejectedIds(room.operations ?? [])
  const { items } = readOwnerTrail(room.facts.map(toOwnerTrailEntry), asOf, getInitialLifecycle(room))
  return items.map((item) => (rejectedIds.has(item.operationId) ? withRejectedCommand(item) : item))
}

/** Returns an item whose command was rejected. Its callback has then reported someone else's change. */
export const withRejectedCommand = <Item extends Omit<OwnerTrailItem, 'revision'>>(item: Item): Item =>
  item.initiator && item.source === 'callback'
    ? { ...item, initiator: getInitiator(item, item.from, true), operationId: undefined, attribution: undefined }
    : item

/** Returns one ownership period for each item in a room's owner trail. */
export const getRoomOwnerships = (roomId: string, state: RoomFacts, asOf: PointInTimeFilter = {}): readonly AccountOwnership[] =>
  getOwnerTrailItems(state, asOf).map((item) => toAccountOwnership(roomId, item))

export const toAccountOwnership = (roomId: string, item: OwnerTrailItem): AccountOwnership => {
  const { to: account, life, since, sinceWithin, until, untilWithin, timeSource, eventId, link, possible } = item
  return { account, roomId, life, since, sinceWithin, until, untilWithin, timeSource, eventId, link, ...(possible && { possible }) }
}

/**
 * Finds the owner changes in one broadcast that were recorded after a newer change.
 * @param spanStarts The events that start an owner's period. They count as changes regardless of their type.
 */
const findLateChanges = <T extends OwnerTrailEntry>(
  placed: readonly RoomTimelineEntry<T>[],
  spanStarts: ReadonlySet<RoomTimelineEntry<T>>,
): ReadonlySet<RoomTimelineEntry<T>> => {
  const late = new Set<RoomTimelineEntry<T>>()
  let lowestLaterRevision = Infinity
  for (const placedFact of placed.toReversed()) {
    const { type, revision } = placedFact.fact
    if (type !== 'OwnerChanged' && !spanStarts.has(placedFact)) {
      continue
    }
    if (lowestLaterRevision < revision) {
      late.add(placedFact)
    }
    lowestLaterRevision = Math.min(lowestLaterRevision, revision)
  }
  return late
}

const toTrailItem = (life: number, span: FieldValuePeriod<string, OwnerTrailEntry>, isLate: boolean, isChange: boolean): OwnerTrailItem => {
  const { value: to, from, since, sinceWithin, until, untilWithin, link, reportedBy } = span
  const { timeSource, occurredAfter, claimedAt, source, imported, eventId, recordedAt, clockOffsetMs, revision } = reportedBy.fact
  const isInferred = link === 'inferred'
  const { actor, operationId } = isInferred ? { actor: unknownActor } : reportedBy.fact
  const attribution = isInferred ? undefined : getFactAttribution(reportedBy.fact, ['owner'])
  return {
    life,
    from,
    to,
    since,
    sinceWithin,
    until,
    untilWithin,
    timeSource,
    occurredAfter,
    claimedAt,
    actor,
    source,
    imported,
    operationId,
    attribution,
    eventId,
    recordedAt,
    clockOffsetMs,
    revision,
    link,
    late: !isInferred && isLate,
    ...(isChange && { initiator: getInitiator({ actor, source, operationId }, from) }),
    ...(isChange && isUnprovenOk(reportedBy.summary) && { possible: true }),
  }
}

const findGaps = (items: readonly OwnerTrailItem[]): readonly OwnerGap[] =>
  findUncertainOwnershipPeriods(items).flatMap(({ gap }) => gap ?? [])

type Verdict = 'yes' | 'no' | 'maybe'

const hasBegun = ({ since, sinceWithin }: TimeInterval, at: string): Verdict => hasPassed(since, sinceWithin, at) ?? 'yes'
const hasEnded = ({ until, untilWithin }: TimeInterval, at: string): Verdict => hasPassed(until, untilWithin, at) ?? 'no'

/**
 * Checks whether a moment is at or before `at`. The moment is given either exactly (`time`) or as a range (`bounds`). Returns undefined if
 * both are missing.
 */
const hasPassed = (time: string | null, bounds: TimeBounds | undefined, at: string): Verdict | undefined => {
  if (time !== null) {
    return time <= at ? 'yes' : 'no'
  }
  if (!bounds) {
    return undefined
  }
  if (isWithinBounds(at, bounds)) {
    return 'maybe'
  }
  return bounds.by <= at ? 'yes' : 'no'
}

/** Removes the end of a period that had not yet ended at `at`. */
const reopenIfNotEnded = (item: OwnerTrailItem, at: string): OwnerTrailItem => {
  if (hasEnded(item, at) !== 'no') {
    return item
  }
  const { untilWithin: _, ...rest } = item
  return { ...rest, until: null }
}

/** Checks whether an ownership period includes a time. Returns `maybe` if the answer depends on an uncertain start or end. */
export const wasOwnerAt = (interval: TimeInterval, at: string): Verdict => {
  const [begun, ended] = [hasBegun(interval, at), hasEnded(interval, at)]
  if (begun === 'no' || ended === 'yes') {
    return 'no'
  }
  return begun === 'yes' && ended === 'no' ? 'yes' : 'maybe'
}

/** Formats time bounds for display, such as "unknown between … and …". */
export const describeTimeBounds = ({ after, by }: TimeBounds): string =>
  after === null ? `unknown before ${by}` : `unknown between ${after} and ${by}`

/** A note that explains an uncertain part of the owner trail to an auditor, with the event that it refers to. */
export interface OwnershipGapNote {
  readonly eventId: string
  readonly text: string
}

/** A period in which it is unknown who owned the room or whether the room still existed. */
export interface UncertainOwnershipPeriod {
  readonly bounds: TimeBounds
  readonly note: OwnershipGapNote
  /** Set if an owner change is missing. */
  readonly gap?: OwnerGap | undefined
}

/** Returns the uncertain periods of an owner trail in chronological order. */
export const findUncertainOwnershipPeriods = (items: readonly Omit<OwnerTrailItem, 'revision'>[]): readonly UncertainOwnershipPeriod[] =>
  items.flatMap((item, index) => {
    const { life, to, sinceWithin, untilWithin, eventId } = item
    const caveats: UncertainOwnershipPeriod[] = []
    if (sinceWithin) {
      const previous = items[index - 1]?.life === life ? items[index - 1] : undefined
      const owners = previous === undefined ? `${to} by then` : `${previous.to} or ${to}, or somebody in between whom nobody reported`
      const text = `Life ${life}: owner ${describeTimeBounds(sinceWithin)}: ${owners}.`
      const gap = previous && isAfterUnreportedChange(item, previous) ? { life, expected: previous.to, found: to, eventId } : undefined
      caveats.push({ bounds: sinceWithin, note: { eventId, text }, gap })
    }
    const isLastOfLife = items[index + 1]?.life !== life
    if (untilWithin && isLastOfLife) {
      caveats.push({ bounds: untilWithin, note: { eventId, text: `Life ${life}: end of the room ${describeTimeBounds(untilWithin)}.` } })
    }
    return caveats
  })

/** True if an uncertain period had begun by time `at`, and should therefore appear in the owner trail as of that time. */
export const hasUncertainPeriodBegun = ({ bounds }: UncertainOwnershipPeriod, at: string | undefined): boolean =>
  at === undefined || hasPassed(null, bounds, at) !== 'no'

/** Returns a note for each period in which it is unknown who owned the room or whether the room still existed. */
export const describeOwnerGaps = (items: readonly Omit<OwnerTrailItem, 'revision'>[]): readonly OwnershipGapNote[] =>
  findUncertainOwnershipPeriods(items).map(({ note }) => note)
