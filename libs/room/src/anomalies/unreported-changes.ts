/** Finds changes that were discovered by reconciliation and never reported by a callback. */
import { isUnprovenOk, wasOwnerChangeRequested } from '../attribution/certainty.js'
import { foundExistingRoom, hasOk, type Operation } from '../attribution/operation.js'
import { getErasedFields, getMatchingFields } from '../events/compare-values.js'
import type { RecordedFact, RoomInfo } from '../events/events.js'
import { getInitialLifecycle } from '../state/emptied-lives.js'
import { groupByRoomLife } from '../state/life-spans.js'
import type { RoomFacts, RoomState, TimeBounds } from '../state/room-state.js'
import { getOwnerPeriodsInLife } from '../state/value-periods.js'
import { buildRoomTimeline, getReportedInfo, maxVendorClockLeadMs, summarizeFact, type RoomTimelineEntry } from '../time/timeline.js'
import { maxTimestamp } from '../time/timestamps.js'
import { clockToleranceMs } from '../time/vendor-time.js'

/** An owner change that a reconciliation check discovered. The last known owner was `expected`, but the check returned `found`. */
export interface ReconciledOwnerChange {
  readonly life: number
  readonly expected: string
  readonly found: string
  /** The period in which the owner changed, possibly more than once. */
  readonly within: TimeBounds
  /** The IDs of two events: the event that reported the last known owner, and the reconciliation event that found a different owner. */
  readonly eventIds: readonly [string, string]
  readonly occurredAt: string
  readonly recordedAt: string
  /** The time by which both events in `eventIds` had been recorded. */
  readonly knownAt: string
}

/**
 * Returns the owner changes that only reconciliation discovered, until a late callback reports them. A transfer that the vendor seems to have
 * ignored is none.
 */
export const findReconciledOwnerChanges = (placed: readonly RoomTimelineEntry<RecordedFact>[]): readonly ReconciledOwnerChange[] => {
  if (!placed.some(({ fact }) => fact.type === 'RoomObserved' || isFromReconciliation(fact))) {
    return []
  }
  return groupByRoomLife(placed).flatMap((life) =>
    getOwnerPeriodsInLife(life)
      .filter(({ reportedBy }) => !isUnprovenOk(reportedBy.summary))
      .flatMap(({ value, link, sinceWithin, reportedBy: { fact, at } }, index, spans) => {
        const previous = spans[index - 1]
        // A change that a callback reported has an exact time, and therefore no `sinceWithin`.
        if (!previous || previous.value === value || link === 'inferred' || !sinceWithin) {
          return []
        }
        const { recordedAt } = fact.metadata
        const knownAt = maxTimestamp(recordedAt, previous.reportedBy.fact.metadata.recordedAt)
        const eventIds = [previous.reportedBy.fact.id, fact.id] as const
        const times = { occurredAt: at, recordedAt, knownAt }
        return [{ life: life.life, expected: previous.value, found: value, within: sinceWithin, eventIds, ...times }]
      }),
  )
}

/** A change that a reconciliation check found, and whose callback has not arrived. */
export interface UnreportedChange {
  /** The ID of the reconciliation event that recorded the change. */
  readonly eventId: string
  readonly recordedAt: string
  /** Whether this is an owner change that was not requested through this service. Such a change is an anomaly. */
  readonly isUnexplainedOwner: boolean
}

/** Returns the changes to a room whose callbacks are still missing. The running time is proportional to the number of events. */
export const findUnreportedChanges = (room: RoomFacts & Pick<RoomState, 'operations'>): readonly UnreportedChange[] => {
  const { facts, operations } = room
  if (!facts.some(isFromReconciliation)) {
    return []
  }
  const placed = buildRoomTimeline(facts, summarizeFact, getInitialLifecycle(room))
  const ownerChanges = findReconciledOwnerChanges(placed).map((change) => ({
    eventId: change.eventIds[1],
    recordedAt: change.recordedAt,
    isUnexplainedOwner: !wasOwnerChangeRequested(operations, change),
  }))
  const callbacks = placed.filter(({ fact: { metadata } }) => metadata.source === 'callback')
  const otherChanges = placed.filter((finding) => {
    const { fact, life, beginsLife } = finding
    if (!isFromReconciliation(fact)) {
      return false
    }
    // If a reconciliation check discovered a room's first broadcast, the room may be older than the ledger. In that case, expect a create
    // callback only if this service created the room.
    if (fact.type === 'RoomObserved') {
      return beginsLife && (life > 1 || isCreatedByUs(operations, fact))
    }
    const isCallbackExpected = fact.type === 'RoomDestroyed' || (fact.type === 'RoomUpdated' && expectsUpdateCallback(fact.data.info))
    return (
      isCallbackExpected && !isReportedByOperation(operations, fact) && !callbacks.some((callback) => reportsSameChange(callback, finding))
    )
  })
  return [
    ...ownerChanges,
    ...otherChanges.map(({ fact }) => ({ eventId: fact.id, recordedAt: fact.metadata.recordedAt, isUnexplainedOwner: false })),
  ]
}

const isFromReconciliation = ({ metadata }: RecordedFact): boolean => metadata.source === 'reconciliation'

/** The fields in the vendor's update callback (TRTC document 67938). Other fields change without a callback. */
const updateCallbackFields: readonly (keyof RoomInfo)[] = [
  'roomName',
  'maxMemberCount',
  'isMessageDisabled',
  'coverUrl',
  'category',
  'activityStatus',
  'isPublicVisible',
  'takeSeatMode',
  'customInfo',
]

/** A callback omits an empty `Category`, so it does not report that the categories were cleared. */
const expectsUpdateCallback = (changes: RoomInfo): boolean =>
  updateCallbackFields.some((field) => field in changes && !(field === 'category' && changes.category?.length === 0))

/**
 * True if the finding's operation has a callback, and requested all of the finding's values. That callback can omit a value, such as an
 * empty category.
 */
const isReportedByOperation = (operations: readonly Operation[], finding: RecordedFact): boolean =>
  operations.some(
    ({ operationId, hasCallback, confirmation, parameters }) =>
      operationId === finding.metadata.operationId &&
      (hasCallback || confirmation?.source === 'callback') &&
      Object.keys(getReportedInfo(finding)).every((field) => field in parameters),
  )

/** True if the check belongs to a create, and that create or an earlier one made the room. A repeated create finds the room live. */
const isCreatedByUs = (operations: readonly Operation[], { metadata: { operationId } }: RecordedFact): boolean => {
  const creates = operations.filter(({ kind }) => kind === 'create-room')
  const checkedIndex = creates.findIndex((create) => create.operationId === operationId)
  return creates.slice(0, checkedIndex + 1).some(mayHaveCreatedRoom)
}

/** A create that the vendor accepted made the room, even if reconciliation later found other values and rejected the operation. */
const mayHaveCreatedRoom = (create: Operation): boolean => hasOk(create) || (create.status !== 'rejected' && !foundExistingRoom(create))

/**
 * True if a callback reports the same change that reconciliation found. The callback's event time must fall after the old value was last
 * seen and before the reconciliation check, allowing for clock skew.
 */
const reportsSameChange = (report: RoomTimelineEntry<RecordedFact>, finding: RoomTimelineEntry<RecordedFact>): boolean => {
  const { fact: callback, at } = report
  const { fact: found, at: foundAt } = finding
  if (callback.type !== found.type || Date.parse(at) - Date.parse(foundAt) > maxVendorClockLeadMs) {
    return false
  }
  if (
    callback.type === 'RoomUpdated' &&
    found.type === 'RoomUpdated' &&
    getMatchingFields(found.data.info, callback.data.info).length === 0 &&
    getErasedFields(found.data.info, callback.data.info).length === 0
  ) {
    return false
  }
  const { occurredAfter } = found.metadata
  if (occurredAfter === undefined || at >= occurredAfter) {
    return true
  }
  // `occurredAfter` may be the estimated time of a check, so tolerate a slightly earlier callback.
  const arrivedLater = report.life === finding.life && callback.revision > found.revision
  return arrivedLater && Date.parse(occurredAfter) - Date.parse(at) <= clockToleranceMs
}
