import {
  followsGap,
  hadOccurredAsOf,
  isWithinBounds,
  wasRecordedAsOf,
  groupIntoLives,
  getOwnerSpans,
  type TimeInterval,
  type ValueSpan,
  type AsOf,
} from './as-of.js'
import type { Actor, RecordedFact, Requester } from './events.js'
import { withPlausibleTime, summarizeFact, placeFacts, type EmittedEntry, type PlacedFact, type LifecycleState } from './timeline.js'
import type { RoomState, TimeBounds } from './room-state.js'

/** One fact as the projection `owner-trail` emits it. */
export interface OwnerTrailEntry extends EmittedEntry {
  readonly cause?: string | null
}

/** A recorded fact as the projection `owner-trail` emits it. */
export const toOwnerTrailEntry = (fact: RecordedFact): OwnerTrailEntry => {
  const { occurredAfter, claimedAt, recordedAt, actor, operationId, attribution } = fact.metadata
  const { revision } = fact
  const cause = fact.type === 'RoomDestroyed' ? { cause: fact.data.cause } : {}
  return { ...summarizeFact(fact), revision, occurredAfter, claimedAt, recordedAt, actor, operationId, attribution, ...cause }
}

/**
 * An account's time as owner. `since: null` = its beginning was not seen, and lies within bounds; `until: null` = it still lasts, or
 * it ended within bounds.
 */
export interface OwnerTrailItem extends TimeInterval, Omit<EmittedEntry, 'type' | 'occurredAt' | 'exists' | 'from' | 'to'> {
  readonly life: number
  readonly from: string | null
  readonly to: string
  readonly requestedBy?: Requester
  readonly reason?: string
  /**
   * `gap`: the owner before, as the vendor names it, is not the one before in this order, or only a look at the vendor shows this
   * owner, and nobody reported who came before (`from: null`). `inferred`: known only as somebody's
   * predecessor, or as the last owner of a life; `eventId` is then the event that names it.
   */
  readonly link: ValueSpan<string, unknown>['link']
  /** Recorded after a newer change of that life, be it one that a look had found and this one explains. */
  readonly late: boolean
}

/** An account's time as owner of a room, as the item of the owner trail has it. */
export interface Ownership extends TimeInterval, Pick<OwnerTrailItem, 'life' | 'timeSource' | 'eventId' | 'link'> {
  readonly roomId: string
}
export type AccountOwnership = Ownership & { readonly account: string }

/** A missing change of owners: `found` was owner by then, though `expected` had been the last one known. */
export interface OwnerGap {
  readonly life: number
  readonly expected: string
  readonly found: string
  /** The event that names `found`. */
  readonly eventId: string
}

export interface OwnerTrail {
  readonly items: readonly OwnerTrailItem[]
  readonly continuous: boolean
  readonly gaps: readonly OwnerGap[]
}

/**
 * Reads the owner audit trail off the emitted entries: in the order in which the changes happened within each life, whatever the
 * order of recording. Used alike for every store.
 * @param standpoint from where it is seen: with `at`, what had begun by then, or may have; what had not ended then is open
 * @param from where the room stood before the entries
 */
export const readOwnerTrail = (entries: Iterable<OwnerTrailEntry>, standpoint: AsOf = {}, from?: LifecycleState): OwnerTrail => {
  const known = [...entries].filter(({ recordedAt }) => wasRecordedAsOf(recordedAt, standpoint)).map(withPlausibleTime)
  const all = groupIntoLives(placeFacts(known, (entry) => entry, from)).flatMap((life) => {
    const spans = getOwnerSpans(life)
    // A later event makes nothing late.
    const happened = life.placed.filter(({ at }) => hadOccurredAsOf(at, standpoint))
    const late = lateAmong(happened, new Set(spans.map(({ reportedBy: by }) => by)))
    return spans.map((span) => toItem(life.life, span, late.has(span.reportedBy)))
  })
  const { at } = standpoint
  const items = at === undefined ? all : all.filter((item) => hasBegun(item, at) !== 'no').map((item) => asItStood(item, at))
  const gaps = gapsIn(items)
  return { items, continuous: gaps.length === 0, gaps }
}

/** The owners of a room with their times: one interval per item of its owner trail. */
export const getRoomOwnerships = (
  roomId: string,
  { facts: sorted, snapshot: past }: Pick<RoomState, 'facts' | 'snapshot'>,
  standpoint: AsOf = {},
): readonly AccountOwnership[] =>
  readOwnerTrail(sorted.map(toOwnerTrailEntry), standpoint, past?.from).items.map(
    ({ to: account, life, since, sinceWithin, until, untilWithin, timeSource, eventId, link }) => ({
      account,
      roomId,
      life,
      since,
      sinceWithin,
      until,
      untilWithin,
      timeSource,
      eventId,
      link,
    }),
  )

/** Late: a change that comes after it in the same life was recorded before it. */
const lateAmong = <T extends OwnerTrailEntry>(
  placed: readonly PlacedFact<T>[],
  reporting: ReadonlySet<PlacedFact<T>>,
): ReadonlySet<PlacedFact<T>> => {
  const late = new Set<PlacedFact<T>>()
  let earliest = Infinity
  for (const one of placed.toReversed()) {
    const { type, revision } = one.fact
    if (type !== 'OwnerChanged' && !reporting.has(one)) {
      continue
    }
    if (earliest < revision) {
      late.add(one)
    }
    earliest = Math.min(earliest, revision)
  }
  return late
}

/** Nobody knows who made an inferred owner the owner: the event beside it only names the account. */
const nobodyKnown: Actor = { kind: 'system', id: 'unknown' }

const toItem = (life: number, span: ValueSpan<string, OwnerTrailEntry>, isLate: boolean): OwnerTrailItem => {
  const { value: to, from, since, sinceWithin, until, untilWithin, link, reportedBy: by } = span
  const { timeSource, occurredAfter, claimedAt, source, eventId, recordedAt, revision } = by.fact
  const isInferred = link === 'inferred'
  const { actor, operationId, attribution } = isInferred ? { actor: nobodyKnown } : by.fact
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
    operationId,
    attribution,
    eventId,
    recordedAt,
    revision,
    link,
    late: !isInferred && isLate,
  }
}

const gapsIn = (items: readonly OwnerTrailItem[]): readonly OwnerGap[] =>
  items.flatMap((item, index) => {
    const before = items[index - 1]?.life === item.life ? items[index - 1] : undefined
    return before && followsGap(item, before) ? [{ life: item.life, expected: before.to, found: item.to, eventId: item.eventId }] : []
  })

type Answer = 'yes' | 'no' | 'maybe'

const hasBegun = ({ since, sinceWithin }: TimeInterval, at: string): Answer => hasPassed(since, sinceWithin, at) ?? 'yes'
const hasEnded = ({ until, untilWithin }: TimeInterval, at: string): Answer => hasPassed(until, untilWithin, at) ?? 'no'

/** Compares two moments; undefined if nothing is known of the first. */
const hasPassed = (moment: string | null, within: TimeBounds | undefined, at: string): Answer | undefined => {
  if (moment !== null) {
    return moment <= at ? 'yes' : 'no'
  }
  return within && (within.by <= at ? 'yes' : isWithinBounds(at, within) ? 'maybe' : 'no')
}

/** An interval that had not ended by then is open. */
const asItStood = (item: OwnerTrailItem, at: string): OwnerTrailItem => {
  if (hasEnded(item, at) !== 'no') {
    return item
  }
  const { untilWithin: _, ...rest } = item
  return { ...rest, until: null }
}

/** True if an account owned the room at a moment: `maybe` if that lies within the bounds of the beginning or of the end. */
export const wasOwnerAt = (interval: TimeInterval, at: string): Answer => {
  const [begun, ended] = [hasBegun(interval, at), hasEnded(interval, at)]
  if (begun === 'no' || ended === 'yes') {
    return 'no'
  }
  return begun === 'yes' && ended === 'no' ? 'yes' : 'maybe'
}

/** A stretch of time as it is said to people: "unknown between … and …". */
export const describeTimeBounds = ({ after, by }: TimeBounds): string =>
  after === null ? `unknown before ${by}` : `unknown between ${after} and ${by}`

/** A sentence for an auditor, and the event that shows why it must be said. */
export interface OwnerNote {
  readonly eventId: string
  readonly text: string
}

/** Describes the gaps of an owner trail in words. */
export const describeOwnerGaps = (
  items: readonly Pick<OwnerTrailItem, 'life' | 'to' | 'sinceWithin' | 'untilWithin' | 'eventId'>[],
): readonly OwnerNote[] =>
  items.flatMap(({ life, to, sinceWithin, untilWithin, eventId }, index) => {
    const before = items[index - 1]?.life === life ? items[index - 1] : undefined
    const isLast = items[index + 1]?.life !== life
    const owners = before === undefined ? `${to} by then` : `${before.to} or ${to}, or somebody in between whom nobody reported`
    return [
      ...(sinceWithin ? [{ eventId, text: `Life ${life}: owner ${describeTimeBounds(sinceWithin)}: ${owners}.` }] : []),
      ...(untilWithin && isLast ? [{ eventId, text: `Life ${life}: end of the room ${describeTimeBounds(untilWithin)}.` }] : []),
    ]
  })
