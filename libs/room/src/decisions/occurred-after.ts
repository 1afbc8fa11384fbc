/** Finds the lower bound of a change that no callback reported. */
import type { Fact } from '../events/events.js'
import { getSharedFields } from '../events/compare-values.js'
import type { RoomState } from '../state/room-state.js'
import { buildRoomTimeline, getReportedInfo, summarizeFact } from '../time/timeline.js'
import { addMilliseconds, maxTimestamp } from '../time/timestamps.js'

/** A reconciliation check that found an active room unchanged, and therefore stored no events. */
export interface UnchangedRoomObservation {
  /** The last time at which the values are known to have held, by the vendor's clock. */
  readonly observedAt: string
  /** When the check ran, by our clock. Default: `observedAt`. */
  readonly checkedAt?: string | undefined
  /** The names of the fields in the vendor's response, including `owner`. */
  readonly fields: readonly string[]
}

/**
 * Returns the earliest possible time of a change that a reconciliation check found at `time`. This is the last time at which the old values
 * were all known to be current. For example, if Anna was last seen as the owner at 10:00 and the check finds Ben at 11:00, the result is
 * 10:00.
 * @param lagMs How old the reads of earlier checks may have been.
 */
export const computeOccurredAfter = (
  { facts, life, emptied }: RoomState,
  fact: Fact,
  time: string,
  check: UnchangedRoomObservation | undefined,
  lagMs = 0,
): string | undefined => {
  const earlierFacts = facts.filter(({ metadata }) => metadata.occurredAt <= time)
  const earlierCheck = check && check.observedAt < time && life?.status === 'active' ? check : undefined
  if (fact.type === 'RoomObserved') {
    return earlierFacts.at(-1)?.metadata.occurredAt
  }
  const lifeFacts = buildRoomTimeline(earlierFacts, summarizeFact, emptied).filter(
    (placed) => placed.life === life?.life && !placed.afterDestroy,
  )
  // A bound never precedes the start of the life or of an ownership, so that periods stay in order.
  const getProvenTime = (reports: typeof lifeFacts): string =>
    reports
      .map(({ at, fact: { type, metadata } }) => {
        const mayLag = metadata.source === 'reconciliation' && metadata.operationId === undefined && type !== 'OwnerChanged'
        return mayLag ? addMilliseconds(at, -lagMs) : at
      })
      .reduce(maxTimestamp, lifeFacts[0]!.at)
  if (fact.type !== 'OwnerChanged' && fact.type !== 'RoomUpdated') {
    const sightings = lifeFacts.filter(({ summary }) => summary.exists !== false)
    return sightings.length > 0 ? maxTimestamp(getProvenTime(sightings), earlierCheck?.observedAt ?? '') : undefined
  }
  const fields = fact.type === 'OwnerChanged' ? (['owner'] as const) : getSharedFields(fact.data.info, fact.data.info)
  const times = fields.flatMap((field) => {
    const reports = lifeFacts.filter(
      (placed) => (field === 'owner' ? placed.summary.to : getReportedInfo(placed.fact)[field]) !== undefined,
    )
    const report = reports.at(-1)
    if (!report) {
      return []
    }
    // The earlier reconciliation check confirms a value only if that value was already stored when the check ran.
    const isConfirmed =
      earlierCheck?.fields.includes(field) === true && report.fact.metadata.recordedAt < (earlierCheck.checkedAt ?? earlierCheck.observedAt)
    return [maxTimestamp(getProvenTime(reports), isConfirmed ? earlierCheck.observedAt : '')]
  })
  return times.toSorted()[0]
}
