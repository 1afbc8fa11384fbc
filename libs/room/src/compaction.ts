import { collectRoomActors } from './anomalies/operators-new-to-room.js'
import { toAnomalySearchInput } from './anomalies/search-input.js'
import { groupIntoLives, getOwnerSpans } from './as-of.js'
import { getFormerOwners, getBroadcastsRecordedAt } from './broadcasts.js'
import { clockToleranceMs } from './decide.js'
import type { RecordedFact } from './events.js'
import { computeFactFlags } from './flags.js'
import { needsReconciliation } from './observation.js'
import { isAnomalousOperation, isOperationOpen, type Operation } from './operations.js'
import { foldLife, isBackfilled, findLastRecordedFact } from './room.js'
import { maxVendorClockLeadMs, summarizeFact, placeFacts, initialLifecycle, type PlacedFact, type LifecycleState } from './timeline.js'
import { isOwnerRequested } from './unreported-changes.js'
import type { RoomState } from './room-state.js'

/** How many facts a room in memory holds. */
export interface CompactionLimits {
  /** So many of the newest stay: most of what comes late is newer than they are. */
  readonly min: number
  /** The others go when there are so many. */
  readonly max: number
}
const usual: CompactionLimits = { min: 16, max: 64 }

/**
 * Leaves out of a room the facts that newer ones do not depend on. What it says now stays the same, and whatever comes in next is
 * folded alike; a function that needs more throws `PastNeeded`.
 *
 * Time is cut between two seconds, since a create that is known to the second may belong to any place in it. Nothing is left out
 * while a look at the vendor is due, or shortly after one that found a change: a callback may still explain it.
 */
export const compactRoom = (state: RoomState, { min, max } = usual): RoomState => {
  const { facts: sorted, snapshot: past, operations, calls } = state
  const first = past ? sorted.findIndex(({ metadata }) => metadata.occurredAt > past.until) : 0
  if (first < 0 || sorted.length - first < max || needsReconciliation(state)) {
    return state
  }
  const end = findCut(sorted, first, sorted.length - min)
  if (end === undefined) {
    return state
  }
  const until = `${secondOf(sorted[end - 1]!)}.999Z`
  const before = { ...state, sorted: sorted.slice(0, end), calls: calls.filter(({ metadata }) => metadata.occurredAt <= until) }
  if (before.sorted.some((fact) => mayStillBeExplained(fact, until))) {
    return state
  }
  const old = placeFacts(before.sorted, summarizeFact, past?.from)
  if (mayJoinLostLife(old)) {
    return state
  }
  const needed = neededBy(old)
  const { foundOwners, ...flags } = computeFactFlags(before)
  const from = needed[0] ? standingBefore(needed[0]) : initialLifecycle
  if (endsInTie(old) || !standsAlone(needed, from) || (foundOwners.length > 0 && operations.some(isOperationOpen))) {
    return state
  }

  const recent = newestOf(state, sorted.slice(end))
  const isAnomaly =
    operations.slice(0, operations.length - recent.length).some(isAnomalousOperation) ||
    foundOwners.some((found) => !isOwnerRequested(operations, found))
  const life = foldLife(old, past)
  const begun = groupIntoLives(old).at(-1)
  const samePast = life?.life === past?.life?.life ? past : undefined
  const stays = new Set(needed.map(({ fact }) => fact))
  const reduced: RoomState = {
    ...state,
    snapshot: {
      until,
      from,
      life,
      lifeRevision: old.reduce(
        (last, placed) => (placed.life === life?.life ? Math.max(last, placed.fact.revision) : last),
        samePast?.lifeRevision ?? -1,
      ),
      last: findLastRecordedFact(before.sorted, past?.last),
      misdated: [...(past?.misdated ?? []), ...sorted.slice(first, end)].filter(({ metadata }) => (metadata.claimedAt ?? '') > until),
      isBackfilled: isBackfilled(before),
      flags: { ...flags, anomaly: flags.anomaly || isAnomaly },
      owners: begun ? getFormerOwners(begun, samePast) : [],
      toldAt: getBroadcastsRecordedAt(old, past?.toldAt),
      actors: collectRoomActors(toAnomalySearchInput(before)),
    },
    facts: [...before.sorted.filter((fact) => stays.has(fact)), ...sorted.slice(end)],
    operations: recent,
    calls: calls.filter(({ metadata }) => metadata.occurredAt > until),
  }
  return needsReconciliation(reduced) ? state : reduced
}

const secondOf = ({ metadata }: RecordedFact): string => metadata.occurredAt.slice(0, 'yyyy-mm-ddThh:mm:ss'.length)

/** The last place, after `first` and no later than `last`, between two facts that do not share a second. */
const findCut = (sorted: readonly RecordedFact[], first: number, last: number): number | undefined => {
  for (let place = last; place > first; place -= 1) {
    if (secondOf(sorted[place - 1]!) < secondOf(sorted[place]!)) {
      return place
    }
  }
  return undefined
}

const mayStillBeExplained = ({ metadata }: RecordedFact, until: string): boolean =>
  metadata.source === 'reconciliation' && Date.parse(until) - Date.parse(metadata.occurredAt) <= maxVendorClockLeadMs + clockToleranceMs

/**
 * The facts on which it depends what newer ones do: how the newest life began, who its last owners were and since when, how it
 * ended, and how the life before it had ended.
 */
const neededBy = (old: readonly PlacedFact<RecordedFact>[]): readonly PlacedFact<RecordedFact>[] => {
  const life = old.at(-1)?.life ?? 0
  if (life === 0) {
    return []
  }
  const own = old.filter((placed) => placed.life === life)
  const heard = own.filter(({ summary: moment, afterDestroy }) => !afterDestroy && moment.exists !== false)
  const naming = heard.filter(({ summary: moment }) => moment.to !== undefined)
  const owners = groupIntoLives(own).flatMap(getOwnerSpans).slice(-4)
  const looks = own.filter(({ fact }) => fact.type === 'RoomObserved').toSorted((a, b) => a.fact.revision - b.fact.revision)
  const needed = new Set([
    ...endsOf(old.filter((placed) => placed.life === life - 1)),
    own.find(({ beginsLife: begins }) => begins),
    // The last moment at which an owner was known is that of the fact before.
    ...owners.flatMap(({ reportedBy: by }) => [naming[naming.indexOf(by) - 1], by]),
    naming.at(-1),
    ...heard.slice(-2),
    looks.at(-1),
    ...endsOf(own),
  ])
  return old.filter((placed) => needed.has(placed))
}

/** The event that ended a life, and the last report of its end. */
const endsOf = (life: readonly PlacedFact<RecordedFact>[]) => {
  const end = life.find(({ summary: moment, afterDestroy }) => moment.type === 'RoomDestroyed' && !afterDestroy)
  return end ? [end, life.findLast(({ summary: moment }) => moment.type === 'RoomDestroyed' || moment.exists === false)] : []
}

/** True if the facts end with changes to a destroyed room. A later destroy can prove a life that these changes belong to. */
const mayJoinLostLife = (old: readonly PlacedFact<RecordedFact>[]): boolean => {
  const last = old.findLast(({ summary: moment }) => moment.exists !== false)
  return last !== undefined && last.afterDestroy && last.summary.type !== 'RoomDestroyed'
}

/** The order of owner changes of one millisecond depends on who is named next. */
const endsInTie = (old: readonly PlacedFact<RecordedFact>[]): boolean => {
  const last = old.findLast(({ summary: { type, to } }) => to !== undefined || type === 'RoomCreated' || type === 'RoomDestroyed')
  const isTied = ({ summary: moment }: PlacedFact<RecordedFact>): boolean =>
    moment.type === 'OwnerChanged' && moment.occurredAt === last?.summary.occurredAt
  return old.filter(isTied).length > 1
}

/**
 * True if these facts have the same places without the others. Of creates that wait for a destroy of their second, and of owner changes of
 * one millisecond, the places may depend on the facts around them.
 */
const standsAlone = (placed: readonly PlacedFact<RecordedFact>[], from: LifecycleState): boolean => {
  const times = placed.filter(({ summary: moment }) => moment.type === 'OwnerChanged').map(({ summary: moment }) => moment.occurredAt)
  const alone = placeFacts(
    placed.map(({ fact }) => fact),
    summarizeFact,
    from,
  )
  return (
    new Set(times).size === times.length &&
    alone.every(({ fact, life, at }, index) => fact === placed[index]!.fact && life === placed[index]!.life && at === placed[index]!.at)
  )
}

const standingBefore = ({ life, beginsLife: begins, afterDestroy }: PlacedFact<RecordedFact>): LifecycleState => ({
  life: begins ? life - 1 : life,
  isOpen: !begins && !afterDestroy,
})

/** From the first operation on that may still change, or that the room shows: later ones may explain what became of it. */
const newestOf = ({ operations, life }: RoomState, held: readonly RecordedFact[]): readonly Operation[] => {
  const recent = held.reduce((first, { revision }) => Math.min(first, revision), Infinity)
  const first = operations.findIndex(
    (operation) =>
      isOperationOpen(operation) || operation.revision >= recent || life?.destroyedBy.includes(operation.confirmation?.eventId ?? ''),
  )
  return first < 0 ? [] : operations.slice(first)
}
