import { actorsIn } from './anomalies/operators-new-to-room.js'
import { toRoomRecord } from './anomalies/room-record.js'
import { livesIn, ownersOf } from './as-of.js'
import { formerOwners, toldAtIn } from './broadcasts.js'
import { clockToleranceMs } from './decide.js'
import type { RecordedFact } from './events.js'
import { flagsOfFacts } from './flags.js'
import { isUnexplained } from './observation.js'
import { isOdd, isOpen, type Operation } from './operations.js'
import { foldLife, isBackfilled, lastHeard } from './room.js'
import { latestAheadMs, momentOf, placeFacts, unheard, type Placed, type Standing } from './timeline.js'
import { isOwnerRequested } from './unreported.js'
import type { RoomState } from './room-state.js'

/** How many facts a room in memory holds. */
export interface Held {
  /** So many of the newest stay: most of what comes late is newer than they are. */
  readonly min: number
  /** The others go when there are so many. */
  readonly max: number
}
const usual: Held = { min: 16, max: 64 }

/**
 * Leaves out of a room the facts that newer ones do not depend on. What it says now stays the same, and whatever comes in next is
 * folded alike; a function that needs more throws `PastNeeded`.
 *
 * Time is cut between two seconds, since a create that is known to the second may belong to any place in it. Nothing is left out
 * while a look at the vendor is due, or shortly after one that found a change: a callback may still explain it.
 */
export const reduceRoom = (state: RoomState, { min, max } = usual): RoomState => {
  const { sorted, past, operations, calls } = state
  const first = past ? sorted.findIndex(({ metadata }) => metadata.occurredAt > past.until) : 0
  if (first < 0 || sorted.length - first < max || isUnexplained(state)) return state
  const end = findCut(sorted, first, sorted.length - min)
  if (end === undefined) return state
  const until = `${secondOf(sorted[end - 1]!)}.999Z`
  const before = { ...state, sorted: sorted.slice(0, end), calls: calls.filter(({ metadata }) => metadata.occurredAt <= until) }
  if (before.sorted.some((fact) => mayStillBeExplained(fact, until))) return state
  const old = placeFacts(before.sorted, momentOf, past?.from)
  if (mayJoinLostLife(old)) {
    return state
  }
  const needed = neededBy(old)
  const { foundOwners, ...flags } = flagsOfFacts(before)
  const from = needed[0] ? standingBefore(needed[0]) : unheard
  if (endsInTie(old) || !standsAlone(needed, from) || (foundOwners.length > 0 && operations.some(isOpen))) return state

  const recent = newestOf(state, sorted.slice(end))
  const isAnomaly =
    operations.slice(0, operations.length - recent.length).some(isOdd) || foundOwners.some((found) => !isOwnerRequested(operations, found))
  const life = foldLife(old, past)
  const begun = livesIn(old).at(-1)
  const samePast = life?.life === past?.life?.life ? past : undefined
  const stays = new Set(needed.map(({ fact }) => fact))
  const reduced: RoomState = {
    ...state,
    past: {
      until,
      from,
      life,
      lifeRevision: old.reduce(
        (last, placed) => (placed.life === life?.life ? Math.max(last, placed.fact.revision) : last),
        samePast?.lifeRevision ?? -1,
      ),
      last: lastHeard(before.sorted, past?.last),
      misdated: [...(past?.misdated ?? []), ...sorted.slice(first, end)].filter(({ metadata }) => (metadata.claimedAt ?? '') > until),
      isBackfilled: isBackfilled(before),
      flags: { ...flags, anomaly: flags.anomaly || isAnomaly },
      owners: begun ? formerOwners(begun, samePast) : [],
      toldAt: toldAtIn(old, past?.toldAt),
      actors: actorsIn(toRoomRecord(before)),
    },
    sorted: [...before.sorted.filter((fact) => stays.has(fact)), ...sorted.slice(end)],
    operations: recent,
    calls: calls.filter(({ metadata }) => metadata.occurredAt > until),
  }
  return isUnexplained(reduced) ? state : reduced
}

const secondOf = ({ metadata }: RecordedFact): string => metadata.occurredAt.slice(0, 'yyyy-mm-ddThh:mm:ss'.length)

/** The last place, after `first` and no later than `last`, between two facts that do not share a second. */
const findCut = (sorted: readonly RecordedFact[], first: number, last: number): number | undefined => {
  for (let place = last; place > first; place -= 1) if (secondOf(sorted[place - 1]!) < secondOf(sorted[place]!)) return place
  return undefined
}

const mayStillBeExplained = ({ metadata }: RecordedFact, until: string): boolean =>
  metadata.source === 'reconciliation' && Date.parse(until) - Date.parse(metadata.occurredAt) <= latestAheadMs + clockToleranceMs

/**
 * The facts on which it depends what newer ones do: how the newest life began, who its last owners were and since when, how it
 * ended, and how the life before it had ended.
 */
const neededBy = (old: readonly Placed<RecordedFact>[]): readonly Placed<RecordedFact>[] => {
  const life = old.at(-1)?.life ?? 0
  if (life === 0) return []
  const own = old.filter((placed) => placed.life === life)
  const heard = own.filter(({ moment, afterDestroy }) => !afterDestroy && moment.exists !== false)
  const naming = heard.filter(({ moment }) => moment.to !== undefined)
  const owners = livesIn(own).flatMap(ownersOf).slice(-4)
  const looks = own.filter(({ fact }) => fact.type === 'RoomObserved').toSorted((a, b) => a.fact.revision - b.fact.revision)
  const needed = new Set([
    ...endsOf(old.filter((placed) => placed.life === life - 1)),
    own.find(({ begins }) => begins),
    // The last moment at which an owner was known is that of the fact before.
    ...owners.flatMap(({ by }) => [naming[naming.indexOf(by) - 1], by]),
    naming.at(-1),
    ...heard.slice(-2),
    looks.at(-1),
    ...endsOf(own),
  ])
  return old.filter((placed) => needed.has(placed))
}

/** The event that ended a life, and the last report of its end. */
const endsOf = (life: readonly Placed<RecordedFact>[]) => {
  const end = life.find(({ moment, afterDestroy }) => moment.type === 'RoomDestroyed' && !afterDestroy)
  return end ? [end, life.findLast(({ moment }) => moment.type === 'RoomDestroyed' || moment.exists === false)] : []
}

/** True if the facts end with changes to a destroyed room. A later destroy can prove a life that these changes belong to. */
const mayJoinLostLife = (old: readonly Placed<RecordedFact>[]): boolean => {
  const last = old.findLast(({ moment }) => moment.exists !== false)
  return last !== undefined && last.afterDestroy && last.moment.type !== 'RoomDestroyed'
}

/** The order of owner changes of one millisecond depends on who is named next. */
const endsInTie = (old: readonly Placed<RecordedFact>[]): boolean => {
  const last = old.findLast(({ moment: { type, to } }) => to !== undefined || type === 'RoomCreated' || type === 'RoomDestroyed')
  const isTied = ({ moment }: Placed<RecordedFact>): boolean =>
    moment.type === 'OwnerChanged' && moment.occurredAt === last?.moment.occurredAt
  return old.filter(isTied).length > 1
}

/**
 * True if these facts have the same places without the others. Of creates that wait for a destroy of their second, and of owner changes of
 * one millisecond, the places may depend on the facts around them.
 */
const standsAlone = (placed: readonly Placed<RecordedFact>[], from: Standing): boolean => {
  const times = placed.filter(({ moment }) => moment.type === 'OwnerChanged').map(({ moment }) => moment.occurredAt)
  const alone = placeFacts(
    placed.map(({ fact }) => fact),
    momentOf,
    from,
  )
  return (
    new Set(times).size === times.length &&
    alone.every(({ fact, life, at }, index) => fact === placed[index]!.fact && life === placed[index]!.life && at === placed[index]!.at)
  )
}

const standingBefore = ({ life, begins, afterDestroy }: Placed<RecordedFact>): Standing => ({
  life: begins ? life - 1 : life,
  isOpen: !begins && !afterDestroy,
})

/** From the first operation on that may still change, or that the room shows: later ones may explain what became of it. */
const newestOf = ({ operations, life }: RoomState, held: readonly RecordedFact[]): readonly Operation[] => {
  const recent = held.reduce((first, { revision }) => Math.min(first, revision), Infinity)
  const first = operations.findIndex(
    (operation) => isOpen(operation) || operation.revision >= recent || life?.destroyedBy.includes(operation.confirmation?.eventId ?? ''),
  )
  return first < 0 ? [] : operations.slice(first)
}
