/** Determines who owned a room at a given time. */
import { isImported, type RecordedFact } from '../events/events.js'
import { readOwnerTrail, toOwnerTrailEntry, wasOwnerAt, type OwnerTrailItem } from './owner-trail.js'
import { isWithinBounds, matchesKnownAtFilter, type PointInTimeFilter } from '../state/as-of.js'
import { groupByRoomLife } from '../state/life-spans.js'
import { findReadOfEarlierLife, withReadOfLaterLife } from '../state/reads-of-other-lives.js'
import type { TimeBounds } from '../state/room-state.js'
import type { TimeInterval } from '../state/value-periods.js'
import { isDestroyEventFromReconciliation } from '../time/dated-fact.js'
import { buildRoomTimeline, summarizeFact, type LifecycleState, type RoomTimelineEntry } from '../time/timeline.js'

/** What is known about a room's owner at a given time. `evidence` lists the IDs of the events that support the result. */
export type OwnerLookupResult = {
  readonly evidence: readonly string[]
  /** Present if any of the evidence came from an imported file. */
  readonly imported?: true
} & (
  | ({ readonly is: 'owned'; readonly owner: string } & TimeInterval)
  /**
   * The owner was one of the candidates, or an account that was never reported. `firstHeard` is true if the first candidate is the
   * broadcast's earliest known owner, who may have become the owner only after the requested time.
   */
  | ({ readonly is: 'uncertain'; readonly candidates: readonly string[]; readonly firstHeard: boolean } & TimeBounds)
  /** The room may already have been destroyed. */
  | ({ readonly is: 'perhaps-gone'; readonly candidates: readonly string[] } & TimeBounds)
  /** The room had been destroyed. `last` is its last owner, if known. */
  | { readonly is: 'destroyed'; readonly end: Pick<TimeInterval, 'until' | 'untilWithin'>; readonly last?: string }
  /** The room had been destroyed, but the vendor reported later activity, so it may have been created again. */
  | { readonly is: 'perhaps-back'; readonly end: Pick<TimeInterval, 'until' | 'untilWithin'>; readonly candidates: readonly string[] }
  /** The room existed, but no event reports its owner. */
  | { readonly is: 'unnamed' }
  /**
   * The requested time is before the room's first event. `from` is the time of the first event, if there is one. `created` is true if that
   * event is `RoomCreated`.
   */
  | { readonly is: 'unheard'; readonly from?: string; readonly created?: boolean }
)

/**
 * Determines who owned a room at `at`. The result includes the start and end of the ownership, if known, even if it ended after `at`.
 * @param facts The vendor-reported events of one room, without duplicates.
 * @param initial The lifecycle state before the first fact.
 */
export const findOwnerAt = (
  facts: readonly RecordedFact[],
  { at, knownAt }: PointInTimeFilter & { readonly at: string },
  initial?: LifecycleState,
): OwnerLookupResult => {
  const known = facts.filter(({ metadata }) => matchesKnownAtFilter(metadata.recordedAt, { knownAt }))
  const { items } = readOwnerTrail(known.map(toOwnerTrailEntry), {}, initial)
  return findOwnerInTrail(items, buildRoomTimeline(known, summarizeFact, initial), at)
}

/**
 * Finds the room's owner at time `at` without loading the room's full history.
 * @param items Consecutive owner trail entries. They must include the last entry that starts at or before `at`, and the next two entries.
 * @param nearbyFacts The facts around `at`, in time order. They must go back to the first fact of the broadcast that was in progress at
 *   that time.
 */
export const findOwnerInTrail = (
  items: readonly OwnerTrailItem[],
  nearbyFacts: readonly PlacedRecordedFact[],
  at: string,
): OwnerLookupResult => {
  const result = determineOwner(items, nearbyFacts, at)
  const hasImportedEvidence =
    items.some(({ eventId, imported }) => imported && result.evidence.includes(eventId)) ||
    nearbyFacts.some(({ fact }) => isImported(fact) && result.evidence.includes(fact.id))
  return hasImportedEvidence ? { ...result, imported: true } : result
}

const determineOwner = (items: readonly OwnerTrailItem[], nearbyFacts: readonly PlacedRecordedFact[], at: string): OwnerLookupResult => {
  const owner = items.findLast((item) => wasOwnerAt(item, at) === 'yes')
  const possibleBreak = groupByRoomLife(nearbyFacts)
    .flatMap(({ possibleBreaks }) => possibleBreaks)
    .find((bounds) => isWithinBounds(at, bounds))
  if (owner && possibleBreak) {
    const { after, by, eventId } = possibleBreak
    return { is: 'perhaps-gone', candidates: [owner.to], after, by, evidence: [owner.eventId, eventId] }
  }
  if (owner) {
    return { is: 'owned', owner: owner.to, ...toInterval(owner), evidence: [owner.eventId] }
  }
  const possibleOwners = items.filter((item) => wasOwnerAt(item, at) === 'maybe')
  if (possibleOwners.length > 0) {
    return describePossibleOwners(possibleOwners, items, at)
  }
  return explainMissingOwner(nearbyFacts, items, at)
}

/** Builds the lookup result for a time at which the owner is uncertain, because the exact time of an owner change is unknown. */
const describePossibleOwners = (
  possibleOwners: readonly OwnerTrailItem[],
  trail: readonly OwnerTrailItem[],
  at: string,
): OwnerLookupResult => {
  const evidence = [...new Set(possibleOwners.map(({ eventId }) => eventId))]
  const candidates = [...new Set(possibleOwners.map(({ to }) => to))]
  const enclosingBounds = possibleOwners
    .flatMap(({ sinceWithin, untilWithin }) => [sinceWithin, untilWithin].filter((bounds) => bounds !== undefined))
    .filter((bounds) => isWithinBounds(at, bounds))
  const lowerBounds = enclosingBounds.flatMap(({ after }) => after ?? []).toSorted()
  const upperBounds = enclosingBounds.map(({ by }) => by).toSorted()
  const narrowest: TimeBounds = { after: lowerBounds.at(-1) ?? null, by: upperBounds[0]! }
  const first = possibleOwners[0]!
  const isStartUncertain = first.sinceWithin?.by === narrowest.by
  if (possibleOwners.length === 1 && !isStartUncertain) {
    return { is: 'perhaps-gone', candidates, ...narrowest, evidence }
  }
  const isFirstOwner = trail.find(({ life }) => life === first.life) === first
  return { is: 'uncertain', candidates, firstHeard: isFirstOwner && isStartUncertain, ...narrowest, evidence }
}

type PlacedRecordedFact = RoomTimelineEntry<RecordedFact>

/** Builds the lookup result for a time that is outside all known ownership periods. */
const explainMissingOwner = (
  placedFacts: readonly PlacedRecordedFact[],
  trail: readonly OwnerTrailItem[],
  at: string,
): OwnerLookupResult => {
  const lives = groupByRoomLife(placedFacts)
  const currentLife = lives.findLast(({ placed }) => placed[0]!.at <= at)
  if (!currentLife) {
    const firstFact = lives[0]?.placed[0]
    return firstFact
      ? { is: 'unheard', from: firstFact.at, created: firstFact.summary.type === 'RoomCreated', evidence: [firstFact.fact.id] }
      : { is: 'unheard', evidence: [] }
  }
  const { end, life } = currentLife
  const endedBy = end && ('until' in end ? end.until : end.untilWithin.by)
  if (!end || endedBy === undefined || endedBy > at) {
    return { is: 'unnamed', evidence: [currentLife.placed[0]!.fact.id] }
  }
  const last = trail.findLast((item) => item.life === life)?.to
  const bounds = 'until' in end ? end : { until: null, ...end }
  const activity = findActivityAfterDestroy(at, placedFacts, life)
  if (activity.length > 0) {
    const candidates = [...new Set(activity.flatMap(({ summary: { from, to } }) => from ?? to ?? []))]
    return { is: 'perhaps-back', end: bounds, candidates, evidence: activity.map(({ fact }) => fact.id) }
  }
  return { is: 'destroyed', end: bounds, ...(last !== undefined && { last }), evidence: [currentLife.placed.at(-1)!.fact.id] }
}

/**
 * Finds signs that a destroyed room was re-created without a create callback. Returns the nearest such events before and after `at`. The
 * event before `at` is ignored if the room had been reported as gone again by that time.
 */
const findActivityAfterDestroy = (at: string, placed: readonly PlacedRecordedFact[], endedLife: number): readonly PlacedRecordedFact[] => {
  const lifeFacts = withReadOfLaterLife(placed.filter(({ life }) => life === endedLife))
  const laterFacts = lifeFacts.slice(lifeFacts.findIndex(({ summary }) => summary.type === 'RoomDestroyed') + 1)
  const suggestsRoomExisted = ({ summary }: PlacedRecordedFact): boolean =>
    !isDestroyEventFromReconciliation(summary) && summary.exists !== false
  const before = laterFacts.findLast((fact) => fact.at <= at)
  const nextLifeFacts = placed.filter(({ life }) => life === endedLife + 1)
  const nextWithoutCreate = nextLifeFacts.find(({ beginsLife, summary }) => beginsLife && summary.type !== 'RoomCreated')
  const after = laterFacts.find((fact) => fact.at > at) ?? nextWithoutCreate ?? findReadOfEarlierLife(nextLifeFacts)
  return [
    ...(before && before.summary.type !== 'RoomDestroyed' && suggestsRoomExisted(before) ? [before] : []),
    ...(after && suggestsRoomExisted(after) ? [after] : []),
  ]
}

const toInterval = ({ since, sinceWithin, until, untilWithin }: OwnerTrailItem): TimeInterval => ({
  since,
  ...(sinceWithin && { sinceWithin }),
  until,
  ...(untilWithin && { untilWithin }),
})
