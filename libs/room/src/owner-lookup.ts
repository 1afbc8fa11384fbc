import { wasRecordedAsOf, groupIntoLives, type TimeInterval, type AsOf } from './as-of.js'
import type { RecordedFact } from './events.js'
import { wasOwnerAt, readOwnerTrail, toOwnerTrailEntry, type OwnerTrailItem } from './owner-trail.js'
import { isReconciledDestroy, summarizeFact, placeFacts, type PlacedFact } from './timeline.js'
import type { TimeBounds } from './room-state.js'

/** The owner of a room at a moment, as far as it is known. `evidence`: ids of the events that say so. */
export type OwnerLookupResult = { readonly evidence: readonly string[] } & (
  | ({ readonly is: 'owned'; readonly owner: string } & TimeInterval)
  /** One of them, or somebody whom nobody reported. `firstHeard`: nobody is known to have owned the room before them. */
  | ({ readonly is: 'uncertain'; readonly candidates: readonly string[]; readonly firstHeard: boolean } & TimeBounds)
  /** Nobody knows whether the room was still there. */
  | ({ readonly is: 'perhaps-gone'; readonly candidates: readonly string[] } & TimeBounds)
  /** The room was destroyed then. `last`: its last owner, if one is known. */
  | { readonly is: 'destroyed'; readonly end: Pick<TimeInterval, 'until' | 'untilWithin'>; readonly last?: string }
  /** The room was destroyed, and yet the vendor reported something of it after that: it may have been there again. */
  | { readonly is: 'perhaps-back'; readonly end: Pick<TimeInterval, 'until' | 'untilWithin'>; readonly candidates: readonly string[] }
  /** The room was there, and no event names an owner. */
  | { readonly is: 'unnamed' }
  /** Nothing is known of the room at that moment. `from`: its first event; absent: it has none. `created`: the room began with that. */
  | { readonly is: 'unheard'; readonly from?: string; readonly created?: boolean }
)

/**
 * Answers the question of an auditor. When an owner's time began and ended is told as far as it is known, also where it ended after
 * the moment asked about.
 * @param facts of one room, each once
 */
export const findOwnerAt = (facts: readonly RecordedFact[], { at, knownAt }: AsOf & { readonly at: string }): OwnerLookupResult => {
  const known = facts.filter(({ metadata }) => wasRecordedAsOf(metadata.recordedAt, { knownAt }))
  const { items } = readOwnerTrail(known.map(toOwnerTrailEntry))
  const owned = items.filter((item) => wasOwnerAt(item, at) === 'yes')
  const perhaps = items.filter((item) => wasOwnerAt(item, at) === 'maybe')
  const owner = owned.at(-1)
  if (owner) {
    return { is: 'owned', owner: owner.to, ...boundsOf(owner), evidence: [owner.eventId] }
  }
  const all = placeFacts(known, summarizeFact)
  const lives = groupIntoLives(all)
  const evidence = [...new Set(perhaps.map(({ eventId }) => eventId))]
  const candidates = [...new Set(perhaps.map(({ to }) => to))]
  const [first] = perhaps
  if (first) {
    const bounds = perhaps.flatMap(({ sinceWithin, untilWithin }) => [sinceWithin, untilWithin].filter((within) => within !== undefined))
    const around = bounds.filter(({ after, by }) => (after === null || after < at) && at < by)
    const within: TimeBounds = {
      after:
        around
          .flatMap(({ after }) => after ?? [])
          .toSorted()
          .at(-1) ?? null,
      by: around.map(({ by }) => by).toSorted()[0]!,
    }
    const isGone = perhaps.length === 1 && first.sinceWithin?.by !== within.by
    const isFirst = items.find(({ life }) => life === first.life) === first && first.sinceWithin?.by === within.by
    return isGone
      ? { is: 'perhaps-gone', candidates, ...within, evidence }
      : { is: 'uncertain', candidates, firstHeard: isFirst, ...within, evidence }
  }
  const begun = lives.findLast(({ placed }) => placed[0]!.at <= at)
  const [earliest] = lives
  if (!begun) {
    const beginning = earliest?.placed[0]
    return beginning
      ? { is: 'unheard', from: beginning.at, created: beginning.summary.type === 'RoomCreated', evidence: [beginning.fact.id] }
      : { is: 'unheard', evidence: [] }
  }
  const { end, life } = begun
  const ended = end && ('until' in end ? end.until : end.untilWithin.by)
  if (!end || ended === undefined || ended > at) {
    return { is: 'unnamed', evidence: [begun.placed[0]!.fact.id] }
  }
  const last = items.findLast((item) => item.life === life)?.to
  const bounds = 'until' in end ? end : { until: null, ...end }
  const back = returnsAround(at, all, life)
  if (back.length > 0) {
    const candidates = [...new Set(back.flatMap(({ summary: { from, to } }) => from ?? to ?? []))]
    return { is: 'perhaps-back', end: bounds, candidates, evidence: back.map(({ fact }) => fact.id) }
  }
  return { is: 'destroyed', end: bounds, ...(last !== undefined && { last }), evidence: [begun.placed.at(-1)!.fact.id] }
}

type PlacedRecordedFact = PlacedFact<RecordedFact>

/**
 * Reports of a destroyed room right before or after a moment as if it were there: the create of another life may be lost. A look that finds
 * no room, and a destroy, show that it is gone from then on.
 */
const returnsAround = (at: string, placed: readonly PlacedRecordedFact[], ended: number): readonly PlacedRecordedFact[] => {
  const own = placed.filter(({ life }) => life === ended)
  const later = own.slice(own.findIndex(({ summary: moment }) => moment.type === 'RoomDestroyed') + 1)
  const showsRoom = ({ summary: moment }: PlacedRecordedFact): boolean => !isReconciledDestroy(moment) && moment.exists !== false
  const before = later.findLast((one) => one.at <= at)
  const nextWithoutCreate = placed.find(
    ({ life, beginsLife: begins, summary: moment }) => life === ended + 1 && begins && moment.type !== 'RoomCreated',
  )
  const after = later.find((one) => one.at > at) ?? nextWithoutCreate
  return [
    ...(before && before.summary.type !== 'RoomDestroyed' && showsRoom(before) ? [before] : []),
    ...(after && showsRoom(after) ? [after] : []),
  ]
}

const boundsOf = ({ since, sinceWithin, until, untilWithin }: OwnerTrailItem): TimeInterval => ({
  since,
  ...(sinceWithin && { sinceWithin }),
  until,
  ...(untilWithin && { untilWithin }),
})
