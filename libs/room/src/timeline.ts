/**
 * The order in which facts count, and the life of the room that each belongs to. Both follow from the set of facts alone: the
 * order of arrival leaves no trace.
 */
import type { Fact, RecordedFact, RoomEvent, RoomEventMetadata, RoomInfo } from './events.js'
import { findLostLifeStart } from './lost-lives.js'

/** The data that decides the place of a fact. Entries of the projections have it; `momentOf` reads it off a recorded fact. */
export interface FactSummary extends Pick<RoomEventMetadata, 'occurredAt' | 'occurredAfter' | 'timeSource' | 'source'> {
  readonly eventId: string
  readonly type: string
  /** Of `RoomObserved`: whether the vendor has the room. */
  readonly exists?: boolean | undefined
  /** Of `OwnerChanged`: the owner before, as the vendor names it. */
  readonly from?: string | undefined
  /** The owner that the fact names. */
  readonly to?: string | undefined
}

/** The part that both projections emit of every fact: its context, and the data that decides its place. */
export interface EmittedEntry
  extends FactSummary, Pick<RoomEventMetadata, 'claimedAt' | 'recordedAt' | 'actor' | 'operationId' | 'attribution'> {
  readonly revision: number
}

/** A fact in its place among the others. */
export interface PlacedFact<T> {
  readonly fact: T
  readonly summary: FactSummary
  /** When it counts: its own time, or that of the destroy that it comes after. */
  readonly at: string
  /** 1 for the first life of the room id; 0 for a look at a room that never existed. */
  readonly life: number
  /** This fact began its life. */
  readonly beginsLife: boolean
  /** The life was already over: the fact is kept and shown, without effect. */
  readonly afterDestroy: boolean
}

/** The vendor's clock may be so many milliseconds ahead of ours. */
export const maxVendorClockLeadMs = 60_000

/** No time of the vendor's is older: the product is not. RFC 3339. */
export const earliestPlausibleTime = '2015-01-01T00:00:00.000Z'

/**
 * True if a time that the vendor claims can be true.
 * @param claimed RFC 3339 UTC with milliseconds, as is `receivedAt`
 */
export const isPlausibleTime = (claimed: string, receivedAt: string): boolean =>
  claimed >= earliestPlausibleTime && (claimed <= receivedAt || Date.parse(claimed) - Date.parse(receivedAt) <= maxVendorClockLeadMs)

/**
 * The times of a fact as they count. A fact that was recorded with an impossible time counts from its recording; what the vendor
 * claimed is kept.
 */
export const withPlausibleTime = <T extends Pick<RoomEventMetadata, 'occurredAt' | 'timeSource' | 'recordedAt' | 'claimedAt'>>(
  times: T,
): T => {
  const { occurredAt, timeSource, recordedAt } = times
  const isClaim = timeSource === 'eventTime' || timeSource === 'createTime'
  if (!isClaim || isPlausibleTime(occurredAt, recordedAt)) {
    return times
  }
  return { ...times, occurredAt: recordedAt, timeSource: 'received', claimedAt: occurredAt }
}

type OwnersNamed = Pick<FactSummary, 'from' | 'to' | 'exists'>

/** The owners that a fact names, and if a look found the room. */
export const getReportedOwners = ({ data }: Fact): OwnersNamed => {
  const said: { readonly roomId: string; readonly owner?: string; readonly lastInfo?: { readonly owner?: string } } & OwnersNamed = data
  const { from, to, owner, lastInfo, exists } = said
  return { from, to: to ?? owner ?? lastInfo?.owner, exists }
}

/** The room's attributes that a fact names. */
export const getReportedInfo = ({ data }: Fact): RoomInfo => {
  if ('info' in data) {
    return data.info ?? {}
  }
  const { owner: _owner, viewCount: _viewCount, ...info } = ('lastInfo' in data && data.lastInfo) || {}
  return info
}

export const summarizeFact = (fact: RecordedFact): FactSummary => {
  const { occurredAt, occurredAfter, timeSource, source } = fact.metadata
  const { from, to, exists } = getReportedOwners(fact)
  return { eventId: fact.id, type: fact.type, occurredAt, occurredAfter, timeSource, source, from, to, exists }
}

/** Within one millisecond: a create before what it made possible, a destroy after all it ended. */
const ranks: Record<string, number> = {
  RoomCreated: 0,
  RoomMetadataSet: 1,
  RoomMetadataDeleted: 1,
  RoomAdminsChanged: 1,
  RoomUpdated: 2,
  OwnerChanged: 3,
  RoomObserved: 4,
  RoomDestroyed: 5,
}

export type FactSortKey = Pick<FactSummary, 'eventId' | 'type' | 'occurredAt'>

export const getFactSortKey = ({ id: eventId, type, metadata: { occurredAt } }: RoomEvent): FactSortKey => ({ eventId, type, occurredAt })

/** Orders facts by time, rank of their kind, and id. RFC 3339 UTC times of one format compare as text. */
export const compareFacts = (a: FactSortKey, b: FactSortKey): number =>
  compareText(a.occurredAt, b.occurredAt) || (ranks[a.type] ?? 9) - (ranks[b.type] ?? 9) || compareText(a.eventId, b.eventId)

/** Of times of one format. */
export const maxTimestamp = (a: string, b: string): string => (a > b ? a : b)

const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** State of a room before a fact. */
export interface LifecycleState {
  /** The number of its newest life; 0 before the first. */
  readonly life: number
  readonly isOpen: boolean
}

/** State of a room before its first fact. */
export const initialLifecycle: LifecycleState = { life: 0, isOpen: false }

/** Places a fact in a life, given the facts before it. A life whose create was lost also depends on later facts: see `placeFacts`. */
export const placeNextFact = <T>({ life, isOpen }: LifecycleState, fact: T, moment: FactSummary, at = moment.occurredAt): PlacedFact<T> => {
  const { type, exists } = moment
  const isMissing = type === 'RoomObserved' && exists === false
  const begins = type === 'RoomCreated' || (!isMissing && (life === 0 || (type === 'RoomObserved' && !isOpen)))
  return { fact, summary: moment, at, life: begins ? life + 1 : life, beginsLife: begins, afterDestroy: !begins && !isOpen && !isMissing }
}

type Entry<T> = Pick<PlacedFact<T>, 'fact' | 'summary'>

/**
 * Puts facts into the order in which they count, and each into its life.
 *
 * Owner changes of one millisecond stand in the order in which they follow from each other. A create that is known to the second
 * only, in a life that is destroyed within that same second, waits for the destroy and counts from then: the room id was used
 * again at once. A destroy long after the previous one proves a life whose create was lost, and the facts between them belong to it.
 * @param from where the room stood before them
 */
export const placeFacts = <T>(facts: Iterable<T>, momentFor: (fact: T) => FactSummary, from = initialLifecycle): PlacedFact<T>[] => {
  const sorted = [...facts].map((fact) => ({ fact, summary: momentFor(fact) })).toSorted((a, b) => compareFacts(a.summary, b.summary))
  const placed: PlacedFact<T>[] = []
  const waiting: Entry<T>[] = []
  let standing = from
  let owner: string | undefined
  let lostLifeStart = from.life > 0 && !from.isOpen ? findLostLifeStart(sorted, 0, undefined) : undefined
  const put = ({ fact, summary: moment }: Entry<T>, at: string, beginsLostLife = false): void => {
    const next = beginsLostLife
      ? { fact, summary: moment, at, life: standing.life + 1, beginsLife: true, afterDestroy: false }
      : placeNextFact(standing, fact, moment, at)
    placed.push(next)
    const isOpen = (next.beginsLife || standing.isOpen) && moment.type !== 'RoomDestroyed'
    owner = isOpen ? (moment.to ?? (next.beginsLife ? undefined : owner)) : undefined
    standing = { life: next.life, isOpen }
  }
  const waitsAt = (index: number, create: Entry<T>): boolean => standing.isOpen && isDestroyedWithinSecond(sorted, index, create.summary)

  for (let index = 0; index < sorted.length; index += 1) {
    chainTied(sorted, index, owner, standing)
    const next = sorted[index]!
    const { type, occurredAt } = next.summary
    if (isSecondPrecisionCreate(next.summary) && waitsAt(index, next)) {
      waiting.push(next)
      continue
    }
    put(next, occurredAt, index === lostLifeStart)
    if (type !== 'RoomDestroyed') {
      continue
    }
    while (waiting[0] && !waitsAt(index, waiting[0])) {
      put(waiting.shift()!, occurredAt)
    }
    const hasEndedLife = !standing.isOpen && !placed.at(-1)!.afterDestroy
    if (hasEndedLife) {
      lostLifeStart = findLostLifeStart(sorted, index + 1, occurredAt)
    }
  }
  return placed
}

/** A create whose time is a whole second rounded down. One that the vendor gave in milliseconds looks the same only by chance. */
export const isSecondPrecisionCreate = ({ type, timeSource, occurredAt }: FactSummary): boolean =>
  type === 'RoomCreated' && timeSource === 'createTime' && occurredAt.endsWith('.000Z')

/** A destroy that a look at the vendor found, and no callback reported. */
export const isReconciledDestroy = ({ type, source }: FactSummary): boolean => type === 'RoomDestroyed' && source === 'reconciliation'

/**
 * The last time at which a value was known to hold, before a fact replaced it. A change that reconciliation found may carry the
 * time of an earlier check that still saw the old value.
 * @param reportedAt the time of the last fact that reported the old value
 */
export const getChangeLowerBound = ({ source, occurredAt, occurredAfter }: FactSummary, reportedAt: string): string => {
  if (source !== 'reconciliation' || occurredAfter === undefined || occurredAfter > occurredAt) {
    return reportedAt
  }
  return maxTimestamp(reportedAt, occurredAfter)
}

const isDestroyedWithinSecond = <T>(sorted: readonly Entry<T>[], index: number, create: FactSummary): boolean => {
  const end = new Date(Date.parse(create.occurredAt) + 1000).toISOString()
  for (let next = index + 1; sorted[next] && sorted[next]!.summary.occurredAt < end; next += 1) {
    const { summary: moment } = sorted[next]!
    if (moment.type === 'RoomDestroyed') {
      return true
    }
    // The open life was superseded: its destroy is not in this second.
    if (moment.type === 'RoomCreated' && !isSecondPrecisionCreate(moment)) {
      return false
    }
  }
  return false
}

/** If owner changes of one millisecond begin at `index`, puts them in the order of their chain. */
const chainTied = <T>(sorted: Entry<T>[], index: number, owner: string | undefined, { life, isOpen }: LifecycleState): void => {
  const { type, occurredAt } = sorted[index]!.summary
  const isTied = (entry: Entry<T> | undefined): boolean => entry?.summary.type === type && entry.summary.occurredAt === occurredAt
  if (type !== 'OwnerChanged' || !isTied(sorted[index + 1]) || isTied(sorted[index - 1])) {
    return
  }
  let end = index + 2
  while (isTied(sorted[end])) {
    end += 1
  }
  sorted.splice(index, end - index, ...inChain(sorted.slice(index, end), owner, ownersNamedAfter(sorted, end, isOpen || life === 0)))
}

/**
 * Whom the next fact of that life that names an owner has as the one before; several where several do so in one millisecond. What
 * comes after the end of the life says nothing of it: a destroyed room keeps its owner, whenever the facts after it arrive.
 */
const ownersNamedAfter = <T>(sorted: readonly Entry<T>[], start: number, isOpen: boolean): readonly (string | undefined)[] => {
  // A create that waits for the end of this life belongs to the next one.
  const waits = (index: number, { summary: moment }: Entry<T>): boolean =>
    isOpen && isSecondPrecisionCreate(moment) && isDestroyedWithinSecond(sorted, index, moment)
  const next = sorted.findIndex(
    (entry, index) =>
      index >= start &&
      (entry.summary.to !== undefined || entry.summary.type === 'RoomCreated' || entry.summary.type === 'RoomDestroyed') &&
      !waits(index, entry),
  )
  const naming = sorted[next]?.summary
  if (!naming || naming.type === 'RoomCreated') {
    return []
  }
  if (naming.type !== 'OwnerChanged') {
    return naming.to === undefined ? [] : [naming.to]
  }
  const owners: (string | undefined)[] = []
  for (
    let index = next;
    sorted[index]?.summary.type === naming.type && sorted[index]?.summary.occurredAt === naming.occurredAt;
    index += 1
  ) {
    owners.push(sorted[index]!.summary.from)
  }
  return owners
}

/** So many owner changes of one millisecond are compared in every order: more than a vendor makes. */
const maxCompared = 8

/**
 * Puts owner changes of one millisecond into the order in which they follow from each other: with as few gaps as possible. Of
 * several such orders, first what follows from the owner before, then as they are given.
 * @param owner the owner before them, if known
 * @param successors whom the changes after them name as the owner before; empty: none does
 */
const inChain = <T>(tied: readonly Entry<T>[], owner: string | undefined, successors: readonly (string | undefined)[]): Entry<T>[] => {
  if (tied.length > maxCompared) {
    return inGreedyChain(tied, owner)
  }
  const known = new Map<string, { readonly order: readonly number[]; readonly gaps: number }>()
  const shortest = (left: readonly number[], before: string | undefined): { readonly order: readonly number[]; readonly gaps: number } => {
    if (left.length === 0) {
      return { order: [], gaps: successors.length > 0 && successors.every((from) => isGap(before, from)) ? 1 : 0 }
    }
    const key = JSON.stringify([left, before])
    const found = known.get(key)
    if (found) {
      return found
    }
    const orders = left.map((next) => {
      const { from, to } = tied[next]!.summary
      const gap = isGap(before, from) ? 1 : 0
      const rest = shortest(
        left.filter((index) => index !== next),
        to,
      )
      return { order: [next, ...rest.order], gap, gaps: gap + rest.gaps }
    })
    const [best] = orders.toSorted((a, b) => a.gaps - b.gaps || a.gap - b.gap)
    known.set(key, best!)
    return best!
  }
  return shortest([...tied.keys()], owner).order.map((index) => tied[index]!)
}

/** The same without looking ahead. */
const inGreedyChain = <T>(tied: readonly Entry<T>[], owner: string | undefined): Entry<T>[] => {
  const left = [...tied]
  const ordered: Entry<T>[] = []
  while (left.length > 0) {
    const before = ordered.length === 0 ? owner : ordered.at(-1)!.summary.to
    const next = left.findIndex(({ summary: moment }) => !isGap(before, moment.from))
    ordered.push(...left.splice(Math.max(0, next), 1))
  }
  return ordered
}

/** A change that does not name the owner before follows from any. */
const isGap = (owner: string | undefined, from: string | undefined): boolean => owner !== undefined && from !== undefined && owner !== from
