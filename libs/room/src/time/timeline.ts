/**
 * Sorts a room's events by the time they occurred and assigns each one to a broadcast (from the room's creation to its destruction). The
 * result depends only on the set of events, never on the order in which they arrived.
 */
import type { Fact, RecordedFact, RoomEvent, RoomEventMetadata, RoomInfo } from '../events/events.js'
import { getFactRank } from '../events/fact-types.js'
import { isOkFinding } from '../events/ok-finding.js'
import { isCreateEventWithoutMilliseconds, isFollowedByCreate, setAsideReplacedFindings } from './estimated-times.js'
import { findUnreportedLife, isTooLateForEndedLife, showsReopening } from './lost-lives.js'
import { orderAsChain } from './owner-chain.js'

/**
 * The fields that determine an event's position in the timeline. Projection entries include these fields, and `summarizeFact` extracts them
 * from a stored event.
 */
export interface FactSummary extends Pick<RoomEventMetadata, 'occurredAt' | 'occurredAfter' | 'timeSource' | 'source' | 'operationId'> {
  readonly eventId: string
  readonly type: string
  /** For `RoomObserved`, whether the room exists at the vendor. */
  readonly exists?: boolean | undefined
  /** For `OwnerChanged`, the previous owner as reported by the vendor. */
  readonly from?: string | undefined
  /** The owner that the event reports. */
  readonly to?: string | undefined
}

/** The fields that the `room-history` and `owner-trail` projections both emit for every event. */
export interface RoomProjectionEntry
  extends FactSummary, Pick<RoomEventMetadata, 'claimedAt' | 'recordedAt' | 'clockOffsetMs' | 'actor' | 'attribution'> {
  readonly revision: number
  /** Present if the event came from an imported file. An import is only as trustworthy as its file. */
  readonly imported?: true
}

/** An event with its position in the room's timeline. */
export interface RoomTimelineEntry<T> {
  readonly fact: T
  readonly summary: FactSummary
  /**
   * When the event takes effect. This is normally the event's own timestamp. A `RoomCreated` event that was reordered to follow a
   * `RoomDestroyed` event uses the `RoomDestroyed` timestamp instead.
   */
  readonly at: string
  /** The broadcast number, starting at 1. It is 0 for a reconciliation check of a room that never existed. */
  readonly life: number
  readonly beginsLife: boolean
  /** Whether the room had already been destroyed. If so, the event is stored and shown, but has no effect. */
  readonly afterDestroy: boolean
  /** Set if the event begins a broadcast whose create callback was lost. It is the ID of the event that proves that broadcast. */
  readonly provenBy?: string
}

/** How far the vendor's time of a fact may be ahead of ours. Unlike the tolerance for signatures, it decides how stored facts are ordered. */
export const maxVendorClockLeadMs = 60_000

/** The vendor's product did not exist before this time, so an earlier timestamp must be wrong. */
export const earliestPlausibleTime = '2015-01-01T00:00:00.000Z'

/** True if a vendor timestamp is not too old and not too far in the future. Both arguments are RFC 3339 UTC with milliseconds. */
export const isPlausibleTime = (claimedAt: string, receivedAt: string): boolean =>
  claimedAt >= earliestPlausibleTime && (claimedAt <= receivedAt || Date.parse(claimedAt) - Date.parse(receivedAt) <= maxVendorClockLeadMs)

type FactTimes = Pick<RoomEventMetadata, 'occurredAt' | 'timeSource' | 'recordedAt' | 'claimedAt'>

/** Replaces an implausible vendor timestamp with the event's recording time, and preserves the original in `claimedAt`. */
export const withPlausibleTime = <T extends FactTimes>(times: T): T => {
  const { occurredAt, timeSource, recordedAt } = times
  const isVendorTime = timeSource === 'eventTime' || timeSource === 'createTime'
  if (!isVendorTime || isPlausibleTime(occurredAt, recordedAt)) {
    return times
  }
  return { ...times, occurredAt: recordedAt, timeSource: 'received', claimedAt: occurredAt }
}

type ReportedOwners = Pick<FactSummary, 'from' | 'to' | 'exists'>

/** Returns the previous and current owner that an event reports. For `RoomObserved`, also returns whether the room exists. */
export const getReportedOwners = ({ data }: Fact): ReportedOwners => {
  const reported: { readonly roomId: string; readonly owner?: string; readonly lastInfo?: { readonly owner?: string } } & ReportedOwners =
    data
  const { from, to, owner, lastInfo, exists } = reported
  return { from, to: to ?? owner ?? lastInfo?.owner, exists }
}

/** Returns the room attributes that an event reports. */
export const getReportedInfo = ({ data }: Fact): RoomInfo => {
  if ('info' in data) {
    return data.info ?? {}
  }
  const { owner: _owner, viewCount: _viewCount, ...info } = ('lastInfo' in data && data.lastInfo) || {}
  return info
}

export const summarizeFact = (fact: RecordedFact): FactSummary => {
  const { occurredAt, occurredAfter, timeSource, source, operationId } = fact.metadata
  const { from, to, exists } = getReportedOwners(fact)
  return { eventId: fact.id, type: fact.type, occurredAt, occurredAfter, timeSource, source, operationId, from, to, exists }
}

export type FactSortKey = Pick<FactSummary, 'eventId' | 'type' | 'occurredAt'>

export const getFactSortKey = ({ id: eventId, type, metadata: { occurredAt } }: RoomEvent): FactSortKey => ({ eventId, type, occurredAt })

/** Orders events by time, then by type, then by ID. All timestamps have the same RFC 3339 UTC format, so they compare as strings. */
export const compareFacts = (a: FactSortKey, b: FactSortKey): number =>
  compareStrings(a.occurredAt, b.occurredAt) || getFactRank(a.type) - getFactRank(b.type) || compareStrings(a.eventId, b.eventId)

/** Returns the later of two timestamps, which must have the same format. */
export const maxTimestamp = (a: string, b: string): string => (a > b ? a : b)

export const addMilliseconds = (time: string, ms: number): string => new Date(Date.parse(time) + ms).toISOString()

/** Compares strings by UTF-16 code unit, so that the order does not depend on the locale. */
export const compareStrings = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** A room's lifecycle at a point in its timeline: how many times it has been created, and whether it is still open. */
export interface LifecycleState {
  /** The number of the most recent broadcast, or 0 if there has been none. */
  readonly life: number
  readonly isOpen: boolean
  /** When the most recent broadcast ended, if that is known. */
  readonly endedAt?: string
  /** The room's current owner, if the room is open and the owner is known. It is used to order simultaneous owner changes. */
  readonly owner?: string | undefined
}

/** The lifecycle state of a room before its first event. */
export const initialLifecycle: LifecycleState = { life: 0, isOpen: false }

/**
 * Creates the timeline entry for an event, and assigns the event to a broadcast based only on earlier events. This function cannot detect a
 * lost create callback, because that requires later events. `buildRoomTimeline` handles that case.
 */
export const createNextTimelineEntry = <T>(
  { life, isOpen }: LifecycleState,
  fact: T,
  summary: FactSummary,
  at = summary.occurredAt,
): RoomTimelineEntry<T> => {
  const { type, exists } = summary
  const foundNoRoom = type === 'RoomObserved' && exists === false
  const beginsLife = type === 'RoomCreated' || (!foundNoRoom && (life === 0 || (!isOpen && showsReopening(summary))))
  return { fact, summary, at, life: beginsLife ? life + 1 : life, beginsLife, afterDestroy: !beginsLife && !isOpen && !foundNoRoom }
}

type Entry<T> = Pick<RoomTimelineEntry<T>, 'fact' | 'summary'>

/**
 * Sorts events chronologically and assigns each event to a broadcast (from the room's creation to its destruction). Five cases need
 * special handling:
 *
 * - Owner changes in the same millisecond are chained together. For example, "Anna to Ben" comes before "Ben to Carla".
 * - Some creation times have no milliseconds. If an open room has a `RoomCreated` event at 10:00:05 and a `RoomDestroyed` event at
 *   10:00:05.300, the room ID was reused immediately. `RoomCreated` is moved after `RoomDestroyed` and gets the same timestamp.
 * - A check dates its own `RoomDestroyed` as early as possible, such as 10:00:04.999 if the room was re-created at 10:00:05. If the
 *   callback then reports 10:00:05.300, the check's event is moved after the callback's, so that the exact time ends the broadcast.
 * - The time of an OK finding is an estimate. If the command's own callback arrives after all, the finding is placed right after it.
 *   A finding that lies just before a create callback, and is from no earlier life, is moved after that create.
 * - If a room is destroyed a second time long after the first, a create callback was lost. The events in between belong to the re-created
 *   room. An OK finding long after the first destroy also proves such a broadcast.
 *
 * @param initial The room's lifecycle state before the first event.
 */
export const buildRoomTimeline = <T>(
  facts: Iterable<T>,
  summarize: (fact: T) => FactSummary,
  initial = initialLifecycle,
): RoomTimelineEntry<T>[] => {
  const summarized = [...facts].map((fact) => ({ fact, summary: summarize(fact) }))
  return [...iterateRoomTimeline(summarized, initial)]
}

/** Yields the entries of `buildRoomTimeline` one at a time, so that the caller can pause during a long timeline. */
export function* iterateRoomTimeline<T>(facts: readonly Entry<T>[], initial = initialLifecycle): Generator<RoomTimelineEntry<T>> {
  const { sorted, replacedFindings } = setAsideReplacedFindings(facts.toSorted((a, b) => compareFacts(a.summary, b.summary)))
  const deferredCreates: Entry<T>[] = []
  const findingsBeforeCreate: Entry<T>[] = []
  let lifecycle = initial
  let { owner, endedAt } = initial
  let lostLife = initial.life > 0 && !initial.isOpen ? findUnreportedLife(sorted, 0, endedAt) : undefined
  const place = ({ fact, summary }: Entry<T>, at: string, proof?: Entry<T>): RoomTimelineEntry<T> => {
    const next = proof
      ? { fact, summary, at, life: lifecycle.life + 1, beginsLife: true, afterDestroy: false, provenBy: proof.summary.eventId }
      : createNextTimelineEntry(lifecycle, fact, summary, at)
    const isOpen = (next.beginsLife || lifecycle.isOpen) && summary.type !== 'RoomDestroyed'
    const previousOwner = next.beginsLife ? undefined : owner
    owner = isOpen ? (summary.to ?? previousOwner) : undefined
    lifecycle = { life: next.life, isOpen }
    return next
  }
  const mustDefer = (index: number, create: Entry<T>): boolean => lifecycle.isOpen && isDestroyedWithinSecond(sorted, index, create.summary)
  /** True for an OK finding that must move after the next create: no earlier life can contain it, and that create follows closely. */
  const belongsToNextCreate = (index: number, { fact, summary }: Entry<T>): boolean => {
    if (!isOkFinding(summary) || summary.exists === false) {
      return false
    }
    const { beginsLife, afterDestroy } = createNextTimelineEntry(lifecycle, fact, summary)
    const isOfNewLife = beginsLife || (afterDestroy && isTooLateForEndedLife(summary, endedAt))
    return findingsBeforeCreate.length > 0 || (isOfNewLife && isFollowedByCreate(sorted, index))
  }

  for (let index = 0; index < sorted.length; index += 1) {
    reorderTiedOwnerChanges(sorted, index, owner, lifecycle)
    const next = sorted[index]!
    const { type, occurredAt } = next.summary
    if (isCreateEventWithoutMilliseconds(next.summary) && mustDefer(index, next)) {
      deferredCreates.push(next)
      continue
    }
    if (belongsToNextCreate(index, next)) {
      findingsBeforeCreate.push(next)
      continue
    }
    // Retention may have removed the destroy that a create without milliseconds follows.
    const at = isCreateEventWithoutMilliseconds(next.summary) ? maxTimestamp(occurredAt, initial.endedAt ?? '') : occurredAt
    const placed = place(next, at, index === lostLife?.start ? lostLife.proof : undefined)
    yield placed
    for (const finding of type === 'RoomCreated' ? findingsBeforeCreate.splice(0) : (replacedFindings.get(next) ?? [])) {
      yield place(finding, at)
    }
    if (type !== 'RoomDestroyed') {
      continue
    }
    while (deferredCreates[0] && !mustDefer(index, deferredCreates[0])) {
      yield place(deferredCreates.shift()!, occurredAt)
    }
    const hasEndedLife = !lifecycle.isOpen && !placed.afterDestroy
    if (hasEndedLife) {
      endedAt = occurredAt
      lostLife = findUnreportedLife(sorted, index + 1, endedAt)
    }
  }
}

/**
 * Returns the earliest possible time of a change, which is the last time at which the old value was known to be current. For example, if a
 * callback set the old value at 10:00 and a reconciliation check still saw it at 10:30, the result is 10:30.
 * @param reportedAt The time of the last event that reported the old value.
 */
export const getEarliestChangeTime = ({ source, occurredAt, occurredAfter }: FactSummary, reportedAt: string): string => {
  if (source !== 'reconciliation' || occurredAfter === undefined || occurredAfter > occurredAt) {
    return reportedAt
  }
  return maxTimestamp(reportedAt, occurredAfter)
}

const isDestroyedWithinSecond = <T>(sorted: readonly Entry<T>[], index: number, create: FactSummary): boolean => {
  const endOfSecond = new Date(Date.parse(create.occurredAt) + 1000).toISOString()
  for (let next = index + 1; sorted[next] && sorted[next]!.summary.occurredAt < endOfSecond; next += 1) {
    const { summary } = sorted[next]!
    if (summary.type === 'RoomDestroyed') {
      return true
    }
    // The room was created again, so any later `RoomDestroyed` event belongs to the new room.
    if (summary.type === 'RoomCreated' && !isCreateEventWithoutMilliseconds(summary)) {
      return false
    }
  }
  return false
}

/**
 * Reorders the simultaneous owner changes that start at `index` so that they form a chain. For example, "Anna to Ben" is placed before "Ben
 * to Carla". The array is modified in place.
 */
const reorderTiedOwnerChanges = <T>(
  sorted: Entry<T>[],
  index: number,
  owner: string | undefined,
  { life, isOpen }: LifecycleState,
): void => {
  const { type, occurredAt } = sorted[index]!.summary
  const isTied = (entry: Entry<T> | undefined): boolean => entry?.summary.type === type && entry.summary.occurredAt === occurredAt
  if (type !== 'OwnerChanged' || !isTied(sorted[index + 1]) || isTied(sorted[index - 1])) {
    return
  }
  let end = index + 2
  while (isTied(sorted[end])) {
    end += 1
  }
  const finalOwners = findExpectedFinalOwners(sorted, end, isOpen || life === 0)
  sorted.splice(index, end - index, ...orderAsChain(sorted.slice(index, end), owner, finalOwners))
}

/**
 * Returns the accounts that may have owned the room after a group of simultaneous owner changes, based on the next event that reports an
 * owner. For example, if the next change is from Carla to Dora, the group must have ended with Carla. If several changes come next at the
 * same time, each of their previous owners is a candidate.
 *
 * Events after the room's destruction are ignored, so that they cannot change its last owner.
 */
const findExpectedFinalOwners = <T>(sorted: readonly Entry<T>[], start: number, isOpen: boolean): readonly (string | undefined)[] => {
  // Skip a `RoomCreated` event that will be moved after `RoomDestroyed`, because it belongs to the next broadcast.
  const isDeferred = (index: number, { summary }: Entry<T>): boolean =>
    isOpen && isCreateEventWithoutMilliseconds(summary) && isDestroyedWithinSecond(sorted, index, summary)
  const nextIndex = sorted.findIndex(
    (entry, index) =>
      index >= start &&
      (entry.summary.to !== undefined || entry.summary.type === 'RoomCreated' || entry.summary.type === 'RoomDestroyed') &&
      !isDeferred(index, entry),
  )
  const next = sorted[nextIndex]?.summary
  if (!next || next.type === 'RoomCreated') {
    return []
  }
  if (next.type !== 'OwnerChanged') {
    return next.to === undefined ? [] : [next.to]
  }
  const owners: (string | undefined)[] = []
  for (
    let index = nextIndex;
    sorted[index]?.summary.type === next.type && sorted[index]?.summary.occurredAt === next.occurredAt;
    index += 1
  ) {
    owners.push(sorted[index]!.summary.from)
  }
  return owners
}
