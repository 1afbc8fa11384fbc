import { isFact, type RecordedFact, type RoomEvent, type Statistics } from './events.js'
import { provesAnotherLife } from './lost-lives.js'
import {
  evolveOperations,
  isRequestOrOutcome,
  isOperationOpen,
  isRequest,
  getOperationId,
  buildOperations,
  type Operation,
} from './operations.js'
import { extractReviews } from './reviews.js'
import {
  withPlausibleTime,
  compareFacts,
  getReportedInfo,
  isReconciledDestroy,
  isSecondPrecisionCreate,
  getChangeLowerBound,
  summarizeFact,
  getFactSortKey,
  placeFacts,
  placeNextFact,
  type PlacedFact,
} from './timeline.js'
import { initialRoom, type Life, type RoomSnapshot, FullHistoryRequired, type RoomState } from './room-state.js'

/**
 * Takes further events of the stream into account, in the order of recording.
 *
 * A fact newer than all before (the usual case) is folded on its own, however long the history is. A late one is put into its
 * place, and the facts are folded again: a late change takes effect only where no newer one replaces it.
 * @throws PastNeeded
 */
export const evolveRoom = (state: RoomState, events: readonly RoomEvent[]): RoomState => {
  const facts = events.filter(isFact).map(toFoldedFact)
  const others = facts.length === events.length ? [] : events
  const calls = others.filter(isRequestOrOutcome)
  const reviews = others.flatMap(extractReviews)
  const erasures = others.filter(({ type }) => type === 'SubjectErased').length
  if (state.snapshot && (reviews.length > 0 || reachesPast(state, events, facts))) {
    throw new FullHistoryRequired()
  }
  return {
    ...state,
    ...withFacts(state, facts),
    operations: events.reduce(evolveOperations, state.operations),
    calls: calls.length === 0 ? state.calls : [...state.calls, ...calls],
    reviews: reviews.length === 0 ? state.reviews : [...state.reviews, ...reviews],
    ...(erasures > 0 && { erasures: (state.erasures ?? 0) + erasures }),
    firstRevision: firstRead(events, state.firstRevision),
    ...findLastRecordedFact(facts, state),
  }
}

/** True if events concern the part that was left out of a room: a fact that is late, or an operation that has ended. */
const reachesPast = ({ snapshot: past, operations }: RoomState, events: readonly RoomEvent[], facts: readonly RecordedFact[]): boolean => {
  if (facts.some(({ metadata }) => metadata.occurredAt <= past!.until)) {
    return true
  }
  const known = new Set(operations.map(({ operationId }) => operationId))
  return events.some((event) => {
    const operationId = getOperationId(event)
    if (isRequest(event)) {
      known.add(operationId!)
    }
    return operationId !== undefined && !known.has(operationId)
  })
}

const firstRead = (events: readonly RoomEvent[], before: number): number =>
  events.reduce((first, { revision }) => (first < 0 ? revision : Math.min(first, revision)), before)

export const foldRoom = (events: readonly RoomEvent[]): RoomState => evolveRoom(initialRoom, events)

/** True if some of a room's callbacks came before they were recorded. */
export const isBackfilled = ({ facts: sorted, snapshot: past }: Pick<RoomState, 'facts' | 'snapshot'>): boolean =>
  past?.isBackfilled === true || sorted.some(({ backfilled }) => backfilled !== undefined)

/** Summary of the fact recorded last. */
export const findLastRecordedFact = (facts: readonly RecordedFact[], before: Pick<RoomState, 'factRevision' | 'heardAt'> = initialRoom) =>
  facts.reduce(
    (last, { revision, metadata }) => (revision >= last.factRevision ? { factRevision: revision, heardAt: metadata.recordedAt } : last),
    { factRevision: before.factRevision, heardAt: before.heardAt },
  )

export const foldOperations = (facts: readonly RecordedFact[], calls: readonly RoomEvent[]): readonly Operation[] =>
  buildOperations([...calls, ...facts].toSorted((a, b) => a.revision - b.revision))

/**
 * A fact as it is held: with the times that are believed, and only with the metadata that the domain reads. The rest, above all the
 * callback's body, is most of the memory. All have one shape, which makes each look at them faster.
 */
export const toFoldedFact = ({ id, type, data, revision, metadata }: RecordedFact): RecordedFact => {
  const { source, actor, operationId, attribution, occurredAfter, erasure, callback } = metadata
  const { occurredAt, recordedAt, timeSource, claimedAt } = withPlausibleTime(metadata)
  const { receivedAt, receivedFrom } = callback ?? {}
  return {
    id,
    type,
    data,
    revision,
    metadata: { occurredAt, recordedAt, timeSource, claimedAt, occurredAfter, source, actor, operationId, attribution, erasure },
    knownByBytes: (callback && callback.contentSha256 === undefined) || undefined,
    backfilled: receivedAt !== undefined || receivedFrom === 'import' ? { receivedAt } : undefined,
  } as RecordedFact
}

type Facts = Pick<RoomState, 'facts' | 'life'>

const withFacts = ({ facts: sorted, life, snapshot: past }: RoomState, facts: readonly RecordedFact[]): Facts => {
  if (facts.length === 0) {
    return { facts: sorted, life }
  }
  const all = [...sorted]
  for (const [index, fact] of facts.entries()) {
    const placed = tryPlaceNewestFact({ facts: all, life }, fact)
    if (!placed) {
      return foldFacts([...all, ...facts.slice(index)], past)
    }
    all.push(fact)
    life = evolveLife(life, placed)
  }
  return { facts: all, life }
}

/** Folds facts, given in any order and however often, into the newest life. */
export const foldFacts = (facts: readonly RecordedFact[], past?: RoomSnapshot): Facts => {
  const sorted = eachOnce(facts)
  return { facts: sorted, life: foldLife(placeFacts(sorted, summarizeFact, past?.from), past) }
}

/**
 * Facts in the order of their times, each once, however often it is given. Versions that compared callbacks by their bytes
 * recorded one that was sent again with other bytes as another fact: of those the first one counts.
 */
const eachOnce = (facts: readonly RecordedFact[]): readonly RecordedFact[] => {
  const byId = new Map(facts.map((fact) => [fact.id, fact]))
  const sorted = [...byId.values()].toSorted((a, b) => compareFacts(getFactSortKey(a), getFactSortKey(b)))
  if (!sorted.some(({ knownByBytes }) => knownByBytes)) {
    return sorted
  }
  const repeated = [...Map.groupBy(sorted, getFactContentKey).values()].flatMap((same) =>
    same.some(({ knownByBytes }) => knownByBytes) ? same.toSorted((a, b) => a.revision - b.revision).slice(1) : [],
  )
  const copies = new Set(repeated)
  return sorted.filter((fact) => !copies.has(fact))
}

/** Identifies a fact by the content of its callback; callbacks compared by their bytes count as far as they are still known. */
export const getFactContentKey = ({
  type,
  data,
  metadata,
}: Pick<RecordedFact, 'type' | 'data'> & { readonly metadata: Pick<RecordedFact['metadata'], 'occurredAt' | 'actor'> }): string =>
  JSON.stringify([type, metadata.occurredAt, data, metadata.actor])

/** Places a fact that is newer than all before without looking at them; undefined: all of them are needed to place it. */
export const tryPlaceNewestFact = ({ facts: sorted, life }: Facts, fact: RecordedFact): PlacedFact<RecordedFact> | undefined => {
  const moment = summarizeFact(fact)
  const { type, occurredAt } = moment
  const newest = sorted.at(-1)
  if (newest && (newest.metadata.occurredAt >= occurredAt || isSecondPrecisionCreate(moment))) {
    return undefined
  }
  if (life?.destroyedAt && provesAnotherLife(moment, life.destroyedAt)) {
    // The new life takes over the facts since the previous destroy.
    return undefined
  }
  if (type === 'RoomDestroyed') {
    // A create of this very second may have to wait for it. The facts of that second are the last ones.
    const second = occurredAt.slice(0, 19)
    const last = sorted.findLast((known) => known.metadata.occurredAt < second || isSecondPrecisionCreate(summarizeFact(known)))
    if (last && last.metadata.occurredAt >= second) {
      return undefined
    }
  }
  return placeNextFact({ life: life?.life ?? 0, isOpen: life?.status === 'active' }, fact, moment)
}

/** The newest life that facts lead to, which stand in the order in which they count. */
export const foldLife = (placed: readonly PlacedFact<RecordedFact>[], past?: RoomSnapshot): Life | undefined =>
  placed.filter(({ at }) => !past || at > past.until).reduce<Life | undefined>(evolveLife, past?.life)

const evolveLife = (current: Life | undefined, placed: PlacedFact<RecordedFact>): Life | undefined => {
  const { fact, beginsLife: begins, afterDestroy } = placed
  if (begins) {
    return withFact(newLife(placed), placed)
  }
  if (!current) {
    return undefined
  }
  const isEnd = fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists)
  if (isEnd && current.status === 'destroyed') {
    return endedAgain(current, fact)
  }
  // A look that found no room ends nothing: the destroy that is recorded with it does.
  return afterDestroy || (isEnd && fact.type === 'RoomObserved') ? current : withFact(current, placed)
}

const newLife = ({ fact, at, life }: PlacedFact<RecordedFact>): Life => ({
  life,
  status: 'active',
  origin: fact.type === 'RoomCreated' ? 'created' : 'observed',
  owner: null,
  admins: [],
  info: {},
  metadata: {},
  createdAt: fact.type === 'RoomCreated' ? at : null,
  updatedAt: at,
  destroyedAt: null,
  destroyCause: null,
  destroyedBy: [],
  statistics: null,
})

/** Each value that the fact carries replaces the one before: facts come here in the order in which they happened. */
const withFact = (before: Life, { fact, summary: moment, at }: PlacedFact<RecordedFact>): Life => {
  const life = { ...before, updatedAt: at, owner: moment.to ?? before.owner, info: { ...before.info, ...getReportedInfo(fact) } }
  switch (fact.type) {
    case 'RoomMetadataSet':
      return { ...life, metadata: { ...life.metadata, ...fact.data.entries } }
    case 'RoomMetadataDeleted': {
      const { keys } = fact.data
      return { ...life, metadata: Object.fromEntries(Object.entries(life.metadata).filter(([key]) => !keys.includes(key))) }
    }
    case 'RoomAdminsChanged': {
      const others = life.admins.filter((admin) => !fact.data.admins.includes(admin))
      return { ...life, admins: fact.data.change === 'add' ? [...new Set([...others, ...fact.data.admins])].toSorted() : others }
    }
    case 'RoomDestroyed':
      return {
        ...life,
        status: 'destroyed',
        destroyedAt: at,
        ...(isReconciledDestroy(moment) && { destroyedWithin: { after: getChangeLowerBound(moment, before.updatedAt), by: at } }),
        destroyCause: fact.data.cause,
        destroyedBy: [fact.id],
        statistics: fact.data.statistics ?? null,
      }
    default:
      return life
  }
}

/** A callback that reports a destroy which a look had found already only adds cause and statistics. */
const endedAgain = (life: Life, fact: RecordedFact): Life => {
  const destroyedBy = [...life.destroyedBy, fact.id]
  if (fact.type !== 'RoomDestroyed' || life.destroyCause !== null || fact.data.cause === null) {
    return { ...life, destroyedBy }
  }
  return { ...life, destroyedBy, destroyCause: fact.data.cause, statistics: fact.data.statistics ?? life.statistics }
}

export const getOpenOperations = ({ operations }: Pick<RoomState, 'operations'>): readonly Operation[] => operations.filter(isOperationOpen)

/** The statistics that a room shows: those of the destroy callback, else those that the vendor answered to the destroy call. */
export const getLifeStatistics = (
  life: Life,
  operations: readonly Operation[],
): { statistics: Statistics | null; statisticsSource: 'callback' | 'command' | null } => {
  if (life.statistics) {
    return { statistics: life.statistics, statisticsSource: 'callback' }
  }
  const call = operations.find(
    ({ vendor, confirmation }) => vendor?.statistics && confirmation && life.destroyedBy.includes(confirmation.eventId),
  )
  return call ? { statistics: call.vendor!.statistics!, statisticsSource: 'command' } : { statistics: null, statisticsSource: null }
}

/** The public view of a room, alone or in a list; undefined while no fact reports it. `revision` is that of its newest fact. */
export const toRoomView = (roomId: string, state: RoomState) => {
  const { life, operations, factRevision, heardAt, erasures } = state
  if (!life) {
    return undefined
  }
  const { destroyedBy: _by, statistics: _statistics, ...view } = life
  return {
    roomId,
    ...view,
    ...getLifeStatistics(life, operations),
    revision: factRevision,
    /** How often accounts were erased from its record: what it says of them is another since. Absent: never. */
    ...(erasures !== undefined && { erasures }),
    /** When the newest fact was recorded, from a callback or a look at the vendor. A look that finds nothing new records nothing. */
    vendorHeardAt: heardAt,
    pendingOperations: getOpenOperations(state).map(({ operationId, kind, status, requestedAt }) => ({
      operationId,
      kind,
      status,
      requestedAt,
    })),
  }
}
export type RoomView = NonNullable<ReturnType<typeof toRoomView>>
