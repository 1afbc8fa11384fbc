/** Changes that no callback reported, and only a look at the vendor found. */
import { groupIntoLives, getOwnerSpans } from './as-of.js'
import { clockToleranceMs } from './decide.js'
import type { RecordedFact, RoomInfo } from './events.js'
import { getMatchingFields } from './evidence.js'
import type { Operation } from './operations.js'
import { maxVendorClockLeadMs, maxTimestamp, summarizeFact, placeFacts, type PlacedFact } from './timeline.js'
import type { RoomState, TimeBounds } from './room-state.js'

/** A look showed `found` as the owner, though `expected` had been the last one known. */
export interface ReconciledOwnerChange {
  readonly life: number
  readonly expected: string
  readonly found: string
  /** Between which moments it changed, perhaps more than once. */
  readonly within: TimeBounds
  /** The fact that names `expected`, and the one that the look recorded. */
  readonly eventIds: readonly [string, string]
  readonly occurredAt: string
  readonly recordedAt: string
  /** When the last of the two events was recorded. */
  readonly knownAt: string
}

/** The owners that only looks found, by all that is known now: a late callback takes the place of the look whose change it reports. */
export const findReconciledOwnerChanges = (placed: readonly PlacedFact<RecordedFact>[]): readonly ReconciledOwnerChange[] =>
  (placed.some(({ fact }) => fact.type === 'RoomObserved' || isFound(fact)) ? groupIntoLives(placed) : []).flatMap((life) =>
    getOwnerSpans(life).flatMap(({ value, link, sinceWithin, reportedBy: { fact, at } }, index, spans) => {
      const before = spans[index - 1]
      // The beginning of what a callback reports is known.
      if (!before || link === 'inferred' || !sinceWithin) {
        return []
      }
      const { recordedAt } = fact.metadata
      const knownAt = maxTimestamp(recordedAt, before.reportedBy.fact.metadata.recordedAt)
      const eventIds = [before.reportedBy.fact.id, fact.id] as const
      const times = { occurredAt: at, recordedAt, knownAt }
      return [{ life: life.life, expected: before.value, found: value, within: sinceWithin, eventIds, ...times }]
    }),
  )

/** True if one of our own requests explains the owner that a look found: it asked for that owner, and had not been carried out before. */
export const isOwnerRequested = (operations: readonly Operation[], { found, occurredAt, recordedAt }: ReconciledOwnerChange): boolean => {
  const latest = new Date(Date.parse(occurredAt) + clockToleranceMs).toISOString()
  return operations.some(({ kind, status, parameters, requestedAt, confirmation }) => {
    // A room that is created for nobody in particular may be anybody's.
    const asked = kind === 'create-room' ? (parameters.owner ?? found) : parameters.newOwner
    const wasDoneBefore = confirmation !== null && confirmation.recordedAt < recordedAt
    return asked === found && status !== 'rejected' && requestedAt <= latest && !wasDoneBefore
  })
}

/** A change that a look found, and that a callback should have reported and has not. */
export interface UnreportedChange {
  /** The event of the look. */
  readonly eventId: string
  readonly recordedAt: string
  /** The room has another owner, and no command of ours explains it: an anomaly. */
  readonly isUnexplainedOwner: boolean
}

/** Changes of a room that callbacks should have reported, by all that is known now. Takes time in proportion to the room's facts. */
export const findUnreportedChanges = ({
  facts: sorted,
  operations,
  snapshot: past,
}: Pick<RoomState, 'facts' | 'operations' | 'snapshot'>): readonly UnreportedChange[] => {
  if (!sorted.some(isFound)) {
    return []
  }
  const placed = placeFacts(sorted, summarizeFact, past?.from)
  const owners = findReconciledOwnerChanges(placed).map((found) => ({
    eventId: found.eventIds[1],
    recordedAt: found.recordedAt,
    isUnexplainedOwner: !isOwnerRequested(operations, found),
  }))
  const callbacks = placed.filter(({ fact: { metadata } }) => metadata.source === 'callback')
  const others = placed.filter((found) => {
    const { fact, life, beginsLife: begins } = found
    if (!isFound(fact)) {
      return false
    }
    // A room that is first heard of by a look may be older than the ledger, unless we have created it.
    if (fact.type === 'RoomObserved') {
      return begins && (life > 1 || isCreatedByUs(operations, fact))
    }
    const isCarried =
      fact.type === 'RoomDestroyed' || (fact.type === 'RoomUpdated' && reportedFields.some((field) => field in fact.data.info))
    return isCarried && !callbacks.some((callback) => reports(callback, found))
  })
  return [...owners, ...others.map(({ fact }) => ({ eventId: fact.id, recordedAt: fact.metadata.recordedAt, isUnexplainedOwner: false }))]
}

const isFound = ({ metadata }: RecordedFact): boolean => metadata.source === 'reconciliation'

/** The fields that the vendor's callback of an update carries (trtc 67938); the other fields change without one. */
const reportedFields: readonly (keyof RoomInfo)[] = [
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

const isCreatedByUs = (operations: readonly Operation[], { metadata: { operationId } }: RecordedFact): boolean =>
  operations.some((operation) => operation.operationId === operationId && operation.kind === 'create-room')

/**
 * True if a callback reports the change that a look found: it happened between the last moment at which the old value was known and the
 * look.
 */
const reports = (report: PlacedFact<RecordedFact>, finding: PlacedFact<RecordedFact>): boolean => {
  const { fact: callback, at } = report
  const { fact: found, at: foundAt } = finding
  if (callback.type !== found.type || Date.parse(at) - Date.parse(foundAt) > maxVendorClockLeadMs) {
    return false
  }
  if (
    callback.type === 'RoomUpdated' &&
    found.type === 'RoomUpdated' &&
    getMatchingFields(found.data.info, callback.data.info).length === 0
  ) {
    return false
  }
  const { occurredAfter } = found.metadata
  if (occurredAfter === undefined || at >= occurredAfter) {
    return true
  }
  // The lower bound may be the time of a check. Our clock dated that check, and the vendor's clock may be behind.
  const arrivedLater = report.life === finding.life && callback.revision > found.revision
  return arrivedLater && Date.parse(occurredAfter) - Date.parse(at) <= clockToleranceMs
}
