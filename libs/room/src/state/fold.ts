/** Folds the events of a room's stream into its state. */
import { updateEmptiedLives, getInitialLifecycle } from './emptied-lives.js'
import type { RecordedFact, RoomEvent, Statistics } from '../events/events.js'
import { isFact } from '../events/fact-types.js'
import { isOkFinding } from '../events/ok-finding.js'
import { provesRoomWasRecreated } from '../time/lost-lives.js'
import { buildOperations, evolveOperations } from '../attribution/fold-operations.js'
import {
  getOperationId,
  isOperationOpen,
  isRequest,
  isRequestOrOutcome,
  notAppliedRejectionCause,
  type Operation,
} from '../attribution/operation.js'
import { extractReviews } from '../events/reviews.js'
import { measureLargeData } from './memory-use.js'
import {
  FullHistoryRequiredError,
  initialRoomState,
  type EmptiedLives,
  type Life,
  type RoomSnapshot,
  type RoomState,
} from './room-state.js'
import {
  isCreateEventWithoutMilliseconds,
  isDestroyEventFromReconciliation,
  maxEarlyFindingMs,
  mayMoveAfterCallback,
} from '../time/estimated-times.js'
import {
  compareFacts,
  getEarliestChangeTime,
  getFactSortKey,
  getReportedInfo,
  addMilliseconds,
  buildRoomTimeline,
  createNextTimelineEntry,
  summarizeFact,
  withPlausibleTime,
  type RoomTimelineEntry,
} from '../time/timeline.js'
import { toVendorTime } from '../time/vendor-time.js'

/**
 * Applies new events, given in recording order, to a room's state.
 *
 * An event is usually newer than all the others, so it can be applied without replaying the history. A late event is inserted at the time
 * it occurred, and all events are folded again. A late change therefore takes effect only if no newer change overrides it.
 * @throws FullHistoryRequiredError if the state is compacted and the events concern the removed history
 */
export const evolveRoom = (state: RoomState, storedEvents: readonly RoomEvent[]): RoomState => {
  const events = dropRepeatedEvents(state, storedEvents)
  const facts = events.filter(isFact).map(toInMemoryFact)
  // Most batches contain only facts (events reported by the vendor). In that case, skip the searches for other event types below.
  const eventsToScan = facts.length === events.length ? [] : events
  const calls = eventsToScan.filter(isRequestOrOutcome)
  const reviews = eventsToScan.flatMap(extractReviews)
  const erasures = eventsToScan.filter(({ type }) => type === 'SubjectErased').length
  const emptied = updateEmptiedLives(state.emptied, eventsToScan)
  const isRenumbered = emptied !== state.emptied
  if (
    state.snapshot &&
    (isRenumbered || reviews.length > 0 || affectsCompactedHistory(state, events, facts) || mayChangeLateness(state, facts))
  ) {
    throw new FullHistoryRequiredError()
  }
  return {
    ...state,
    ...(isRenumbered ? { emptied, ...foldFacts([...state.facts, ...facts], undefined, emptied) } : addFacts(state, facts)),
    operations: events.reduce(evolveOperations, state.operations),
    calls: calls.length === 0 ? state.calls : [...state.calls, ...calls],
    reviews: reviews.length === 0 ? state.reviews : [...state.reviews, ...reviews],
    ...(erasures > 0 && { erasures: (state.erasures ?? 0) + erasures }),
    firstRevision: findFirstRevision(events, state.firstRevision),
    ...findLastRecordedFact(facts, state),
  }
}

/** Two instances of an earlier release could both store an event, under the same ID. Only the copy that was recorded first counts. */
export const keepFirstCopies = <Event extends RoomEvent>(events: readonly Event[]): readonly Event[] => {
  const firstCopies = new Map<string, Event>()
  for (const event of events) {
    if (event.revision < (firstCopies.get(event.id)?.revision ?? Infinity)) {
      firstCopies.set(event.id, event)
    }
  }
  return firstCopies.size === events.length ? events : [...firstCopies.values()]
}

const dropRepeatedEvents = ({ facts, calls }: RoomState, events: readonly RoomEvent[]): readonly RoomEvent[] => {
  const newIds = new Set(events.map(({ id }) => id))
  for (const knownEvents of [facts, calls]) {
    for (const { id } of knownEvents) {
      newIds.delete(id)
    }
  }
  // `delete` returns true only for the first event with each new ID.
  return events.filter((event) => !(isFact(event) || isRequestOrOutcome(event)) || newIds.delete(event.id))
}

/**
 * True if an event occurred in the period that the snapshot covers, or refers to an operation that compaction removed. Some operations
 * count as removed once their request or their confirmation is: a destroy can change a broadcast that the snapshot has passed, and the
 * anomaly of a command that was accepted but not done cannot be found without its events. If our clock is ahead, the confirmation is the
 * older of the two.
 */
const affectsCompactedHistory = (
  { snapshot, operations, calls }: RoomState,
  events: readonly RoomEvent[],
  facts: readonly RecordedFact[],
): boolean => {
  if (facts.some(({ metadata }) => metadata.occurredAt <= snapshot!.until)) {
    return true
  }
  const requestIds = new Set(calls.map(({ id }) => id))
  const isWhollyRecent = ({ requestEventId, confirmation }: Operation): boolean =>
    requestIds.has(requestEventId) && (confirmation === null || confirmation.occurredAt > snapshot!.until)
  const knownOperations = operations.filter(
    (operation) => (operation.kind !== 'destroy-room' && operation.cause !== notAppliedRejectionCause) || isWhollyRecent(operation),
  )
  const knownOperationIds = new Set(knownOperations.map(({ operationId }) => operationId))
  return events.some((event) => {
    const operationId = getOperationId(event)
    if (isRequest(event)) {
      knownOperationIds.add(operationId!)
    }
    return operationId !== undefined && !knownOperationIds.has(operationId)
  })
}

const lifecycleTypes = new Set<string>(['RoomCreated', 'RoomObserved', 'RoomDestroyed'])

/**
 * A compacted owner change is `late` if a newer change of its broadcast was recorded first. A fact that is inserted before that newer
 * event can alter this, by splitting the broadcast or by explaining the owner that a check or a destroy reported.
 */
const mayChangeLateness = ({ snapshot, facts }: RoomState, newFacts: readonly RecordedFact[]): boolean =>
  facts.some(
    ({ type, revision, metadata }) =>
      revision < snapshot!.last.factRevision &&
      newFacts.some(
        (fact) => fact.metadata.occurredAt <= metadata.occurredAt && (lifecycleTypes.has(fact.type) || lifecycleTypes.has(type)),
      ),
  )

const findFirstRevision = (events: readonly RoomEvent[], firstSoFar: number): number =>
  events.reduce((first, { revision }) => (first < 0 ? revision : Math.min(first, revision)), firstSoFar)

export const foldRoom = (events: readonly RoomEvent[]): RoomState => evolveRoom(initialRoomState, events)

/** True if any of the room's callbacks were imported or replayed from quarantine. */
export const isBackfilled = ({ facts, snapshot }: Pick<RoomState, 'facts' | 'snapshot'>): boolean =>
  snapshot?.isBackfilled === true || facts.some(({ backfilled }) => backfilled !== undefined)

/**
 * Returns the revision and recording time of the most recently recorded fact. If `previous` is more recent than all of `facts`, it is
 * returned instead.
 */
export const findLastRecordedFact = (
  facts: readonly RecordedFact[],
  previous: Pick<RoomState, 'factRevision' | 'heardAt'> = initialRoomState,
) =>
  facts.reduce(
    (last, { revision, metadata }) => (revision >= last.factRevision ? { factRevision: revision, heardAt: metadata.recordedAt } : last),
    { factRevision: previous.factRevision, heardAt: previous.heardAt },
  )

export const foldOperations = (facts: readonly RecordedFact[], calls: readonly RoomEvent[]): readonly Operation[] =>
  buildOperations([...calls, ...facts].toSorted((a, b) => a.revision - b.revision))

/**
 * Converts an event to its compact in-memory form, and corrects an implausible timestamp. Metadata that the domain does not read is
 * dropped, because it would use most of the memory (especially the callback body). All results have the same object shape, which speeds up
 * property access.
 */
export const toInMemoryFact = ({ id, type, data, revision, metadata }: RecordedFact): RecordedFact => {
  const { source, actor, operationId, attribution, occurredAfter, roomCreatedAt, clockOffsetMs, erasure, callback } = metadata
  const { occurredAt, recordedAt, timeSource, claimedAt } = withPlausibleTime(metadata)
  const { receivedAt, receivedFrom } = callback ?? {}
  const isImported = receivedFrom === 'import'
  return {
    id,
    type,
    data,
    revision,
    metadata: {
      occurredAt,
      recordedAt,
      timeSource,
      claimedAt,
      occurredAfter,
      roomCreatedAt,
      clockOffsetMs,
      source,
      actor,
      operationId,
      attribution,
      erasure,
    },
    knownByBytes: (callback && callback.contentSha256 === undefined) || undefined,
    backfilled: receivedAt !== undefined || isImported ? { receivedAt, isImported } : undefined,
    largeDataBytes: measureLargeData(data),
  } as RecordedFact
}

type FoldedFacts = Pick<RoomState, 'facts' | 'life'>

const addFacts = ({ facts: knownFacts, life, snapshot, emptied }: RoomState, newFacts: readonly RecordedFact[]): FoldedFacts => {
  if (newFacts.length === 0) {
    return { facts: knownFacts, life }
  }
  const facts = [...knownFacts]
  for (const [index, fact] of newFacts.entries()) {
    const placed = tryAppendToTimeline({ facts, life, emptied }, fact)
    if (!placed) {
      return foldFacts([...facts, ...newFacts.slice(index)], snapshot, emptied)
    }
    facts.push(fact)
    life = evolveRoomLife(life, placed)
  }
  return { facts, life }
}

/** Sorts events and folds them into the room's current state. The input may be in any order and may contain duplicates. */
export const foldFacts = (facts: readonly RecordedFact[], snapshot?: RoomSnapshot, emptied?: EmptiedLives): FoldedFacts => {
  const sorted = sortAndDeduplicate(facts)
  const timeline = buildRoomTimeline(sorted, summarizeFact, getInitialLifecycle({ snapshot, emptied }))
  return { facts: sorted, life: buildRoomLifeState(timeline, snapshot) }
}

/**
 * Sorts events by the time they occurred and removes duplicates. Earlier releases deduplicated callbacks by their bytes, so a retry with
 * different formatting may be stored as a second event with its own ID. In that case, only the copy that was recorded first is kept.
 */
export const sortAndDeduplicate = (facts: readonly RecordedFact[]): readonly RecordedFact[] => {
  const sorted = keepFirstCopies(facts).toSorted((a, b) => compareFacts(getFactSortKey(a), getFactSortKey(b)))
  if (!sorted.some(({ knownByBytes }) => knownByBytes)) {
    return sorted
  }
  const laterCopies = [...Map.groupBy(sorted, getFactContentKey).values()].flatMap((copies) =>
    copies.some(({ knownByBytes }) => knownByBytes) ? copies.toSorted((a, b) => a.revision - b.revision).slice(1) : [],
  )
  const duplicates = new Set(laterCopies)
  return sorted.filter((fact) => !duplicates.has(fact))
}

/**
 * Returns a key that is the same for events with the same content. It is needed for older events whose IDs were derived from the
 * callback's raw bytes, because their duplicates can have different IDs.
 */
export const getFactContentKey = ({
  type,
  data,
  metadata,
}: Pick<RecordedFact, 'type' | 'data'> & { readonly metadata: Pick<RecordedFact['metadata'], 'occurredAt' | 'actor'> }): string =>
  JSON.stringify([type, metadata.occurredAt, data, metadata.actor])

/**
 * The fast path of `buildRoomTimeline`, for an event that is newer than all the others.
 * @returns The event with its position in the timeline, or undefined if the whole timeline must be rebuilt.
 */
export const tryAppendToTimeline = (
  { facts, life, emptied }: Pick<RoomState, 'facts' | 'life' | 'emptied'>,
  fact: RecordedFact,
): RoomTimelineEntry<RecordedFact> | undefined => {
  if (emptied && !life) {
    return undefined
  }
  const summary = summarizeFact(fact)
  const { type, occurredAt } = summary
  const newest = facts.at(-1)
  if (newest && (newest.metadata.occurredAt >= occurredAt || isCreateEventWithoutMilliseconds(summary))) {
    return undefined
  }
  if (isOkFinding(summary)) {
    // The finding may belong with its command's callback, which is older, or it may begin a life.
    return undefined
  }
  if (life?.destroyedAt && provesRoomWasRecreated(summary, life.destroyedAt)) {
    // The room must have been re-created, so the events since it was last destroyed have to be reassigned to the new broadcast.
    return undefined
  }
  if (type === 'RoomCreated' || type === 'RoomDestroyed' || summary.operationId !== undefined) {
    // Rebuild the timeline if a recent event may belong after this one. The search stops at the first older event.
    const earliest = addMilliseconds(occurredAt, -maxEarlyFindingMs)
    const last = facts.findLast((known) => known.metadata.occurredAt < earliest || mayMoveAfterCallback(summarizeFact(known)))
    if (last && last.metadata.occurredAt >= earliest) {
      return undefined
    }
  }
  return createNextTimelineEntry({ life: life?.life ?? 0, isOpen: life?.status === 'active' }, fact, summary)
}

/** Folds events that are already in chronological order into the state of the room's most recent broadcast. */
export const buildRoomLifeState = (placed: readonly RoomTimelineEntry<RecordedFact>[], snapshot?: RoomSnapshot): Life | undefined =>
  placed.filter(({ at }) => !snapshot || at > snapshot.until).reduce<Life | undefined>(evolveRoomLife, snapshot?.life)

/** Applies a fact to the state of the room's most recent broadcast. Facts must be applied in the order they occurred. */
export const evolveRoomLife = (current: Life | undefined, placed: RoomTimelineEntry<RecordedFact>): Life | undefined => {
  const { fact, beginsLife, afterDestroy } = placed
  if (beginsLife) {
    return applyFact(createLife(placed), placed)
  }
  if (!current) {
    return undefined
  }
  const reportsEnd = fact.type === 'RoomDestroyed' || (fact.type === 'RoomObserved' && !fact.data.exists)
  if (reportsEnd && current.status === 'destroyed') {
    return applyRepeatedEnd(current, fact)
  }
  // A `RoomObserved` event that found no room does not mark the room as destroyed. The accompanying `RoomDestroyed` event does that.
  return afterDestroy || (reportsEnd && fact.type === 'RoomObserved') ? current : applyFact(current, placed)
}

const createLife = ({ fact, at, life }: RoomTimelineEntry<RecordedFact>): Life => ({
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

/** Events are applied in chronological order, so each reported value replaces the previous value. */
const applyFact = (previous: Life, { fact, summary, at }: RoomTimelineEntry<RecordedFact>): Life => {
  const life = { ...previous, updatedAt: at, owner: summary.to ?? previous.owner, info: { ...previous.info, ...getReportedInfo(fact) } }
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
        ...(isDestroyEventFromReconciliation(summary) && {
          destroyedWithin: { after: getEarliestChangeTime(summary, previous.updatedAt), by: at },
        }),
        destroyCause: fact.data.cause,
        destroyedBy: [fact.id],
        statistics: fact.data.statistics ?? null,
      }
    case 'RoomCreated':
    case 'RoomUpdated':
    case 'OwnerChanged':
    case 'RoomObserved':
      return life
  }
}

/**
 * Applies a destroy event to a room that is already marked as destroyed. If reconciliation detected the destruction first, the callback
 * adds only the cause and statistics.
 */
const applyRepeatedEnd = (life: Life, fact: RecordedFact): Life => {
  const destroyedBy = [...life.destroyedBy, fact.id]
  if (fact.type !== 'RoomDestroyed' || life.destroyCause !== null || fact.data.cause === null) {
    return { ...life, destroyedBy }
  }
  return { ...life, destroyedBy, destroyCause: fact.data.cause, statistics: fact.data.statistics ?? life.statistics }
}

export const getOpenOperations = ({ operations }: Pick<RoomState, 'operations'>): readonly Operation[] => operations.filter(isOperationOpen)

/** A destroy whose callback was lost stays open, so the end of a later life can confirm it. Its statistics do not belong to that life. */
const wasAnsweredBefore = (operation: Operation, { life, createdAt }: Life): boolean =>
  life > 1 && operation.answeredAt !== null && createdAt !== null && toVendorTime(operation, operation.answeredAt) < createdAt

/** Returns the confirmed destroy that supplies a life's statistics, if its callback did not. */
export const findDestroyWithStatistics = (life: Life, operations: readonly Operation[]): Operation | undefined =>
  life.statistics
    ? undefined
    : operations.find((operation) => {
        const { vendor, confirmation } = operation
        return vendor?.statistics && confirmation && life.destroyedBy.includes(confirmation.eventId) && !wasAnsweredBefore(operation, life)
      })

/** Returns the statistics from the destroy callback, falling back to those in the vendor's response to the destroy command. */
export const selectStatistics = (
  life: Life,
  destroyOperation: Operation | undefined,
): { statistics: Statistics | null; statisticsSource: 'callback' | 'command' | null } => {
  if (life.statistics) {
    return { statistics: life.statistics, statisticsSource: 'callback' }
  }
  if (!destroyOperation) {
    return { statistics: null, statisticsSource: null }
  }
  return { statistics: destroyOperation.vendor!.statistics!, statisticsSource: 'command' }
}

export const getLifeStatistics = (life: Life, operations: readonly Operation[]): ReturnType<typeof selectStatistics> =>
  selectStatistics(life, findDestroyWithStatistics(life, operations))

/**
 * Builds the API representation of a room, for both single-room responses and lists. `revision` is the revision of the last vendor-reported
 * event.
 * @returns The room, or undefined if no event shows that it ever existed.
 */
export const toRoomView = (roomId: string, state: RoomState) => {
  const { life, operations, factRevision, heardAt, erasures } = state
  if (!life) {
    return undefined
  }
  const { destroyedBy: _destroyedBy, statistics: _statistics, ...view } = life
  return {
    roomId,
    ...view,
    ...getLifeStatistics(life, operations),
    revision: factRevision,
    /** How many times an account's data has been erased from this room's events. Omitted if there have been no erasures. */
    ...(erasures !== undefined && { erasures }),
    /** When the last event from a callback or a reconciliation check was recorded. A check that finds nothing new does not update it. */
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
