/** Decides where one segment of a room's timeline ends and the next begins. */
import type { RecordedFact } from '../../events/events.js'
import { isOkFinding } from '../../events/ok-finding.js'
import { getReportedValues } from '../history.js'
import {
  buildSegmentTimeline,
  createNextSnapshot,
  createSegment,
  type SegmentEvents,
  type SegmentSnapshot,
  type TimelineFact,
  type TimelineSegment,
} from './segment.js'
import { hasExactChangeTime } from '../../state/value-periods.js'
import { isCreateEventWithoutMilliseconds, maxEarlyFindingMs, maxOkDelayMs, mayMoveAfterCallback } from '../../time/estimated-times.js'
import { addMilliseconds, maxVendorClockLeadMs, type FactSummary } from '../../time/timeline.js'

/** The events after the last complete segment. */
export interface TimelineTail extends SegmentEvents {
  readonly snapshot: SegmentSnapshot
}

/**
 * Splits as many complete segments as possible from the start of `tail`.
 * @param minFacts The minimum number of facts in a segment. The segment ends at the next boundary that `findSafeBoundaries` allows.
 * @returns The complete segments and the remaining events.
 */
export const splitIntoSegments = (
  tail: TimelineTail,
  minFacts: number,
): { readonly segments: readonly TimelineSegment[]; readonly tail: TimelineTail } => {
  if (tail.facts.length <= minFacts) {
    return { segments: [], tail }
  }
  const placed = buildSegmentTimeline(tail.snapshot, tail.facts)
  const segments: TimelineSegment[] = []
  let { snapshot, calls } = tail
  let first = 0
  for (const end of findSafeBoundaries(snapshot, placed)) {
    if (end - first < minFacts) {
      continue
    }
    const nextStart = placed[end]!.at
    const segmentFacts = placed.slice(first, end)
    const segmentCalls = calls.filter(({ metadata }) => metadata.occurredAt < nextStart)
    segments.push(createSegment(snapshot, segmentFacts, segmentCalls))
    snapshot = createNextSnapshot(snapshot, segmentFacts, nextStart)
    calls = calls.filter(({ metadata }) => metadata.occurredAt >= nextStart)
    first = end
  }
  return { segments, tail: { snapshot, facts: placed.slice(first).map(({ fact }) => fact), calls } }
}

const getSecond = (time: string): string => time.slice(0, 'yyyy-mm-ddThh:mm:ss'.length)

const listPossibleSeconds = (summary: FactSummary): readonly string[] => {
  const count = isCreateEventWithoutMilliseconds(summary) ? 1 : 1 + maxEarlyFindingMs / 1000
  const earlierCount = isOkFinding(summary) ? maxOkDelayMs / 1000 : 0
  return Array.from({ length: earlierCount + count }, (_, index) =>
    getSecond(addMilliseconds(summary.occurredAt, (index - earlierCount) * 1000)),
  )
}

/**
 * Yields the index of each fact at which a new segment can safely begin. A boundary is safe if later facts cannot change how the earlier
 * facts are interpreted: their order, their broadcast numbers, and the ownership periods that they start.
 */
function* findSafeBoundaries({ lifecycle }: SegmentSnapshot, placed: readonly TimelineFact[]): Generator<number> {
  // Never split within a second that contains a `RoomCreated` event whose timestamp has no milliseconds. That event may have to be moved
  // after a `RoomDestroyed` event in the same second. A destroy or an OK that a check has dated may move by a few seconds.
  const unsafeSeconds = new Set(placed.flatMap(({ summary }) => (mayMoveAfterCallback(summary) ? listPossibleSeconds(summary) : [])))
  /** Whether the room is known to be open. False does not mean closed: a later fact may show that a destroyed room was re-created. */
  let isKnownOpen = lifecycle.isOpen
  /** True while the order of simultaneous owner changes is undecided. The next fact that reports an owner decides the order. */
  let hasUnresolvedTie = false
  /**
   * The time at which the current owner's start time becomes final. If a reconciliation check found the owner, a callback dated up to a
   * minute after the check can still supply the exact start time.
   */
  let ownerSettlesAtMs = -Infinity
  /**
   * Maps each field whose latest value is known only from the vendor's OK to a command, to the time of that OK. The first report of the
   * field after that time decides how certain the value is, so no segment may end before it.
   */
  const unprovenFields = new Map<string, string>()
  let { owner } = lifecycle
  /** The OK finding that belongs with a command's callback from this time on may be among the facts that have not been added yet. */
  const recentSince = addMilliseconds(placed.at(-1)!.at, -maxOkDelayMs)

  for (const [index, current] of placed.entries()) {
    const { summary, at, beginsLife } = current
    const previous = placed[index - 1]
    const isNewTime = previous !== undefined && previous.at < at && !unsafeSeconds.has(getSecond(at))
    if (isNewTime && isKnownOpen && !hasUnresolvedTie && unprovenFields.size === 0 && Date.parse(at) > ownerSettlesAtMs) {
      yield index
    }
    if (summary.operationId !== undefined && at >= recentSince) {
      return
    }

    trackUnprovenFields(unprovenFields, current)
    if (beginsLife) {
      isKnownOpen = isCertainStart(current)
      hasUnresolvedTie = false
      ownerSettlesAtMs = -Infinity
      owner = undefined
    }
    if (summary.type === 'RoomDestroyed') {
      isKnownOpen = false
    }
    if (summary.to === undefined) {
      continue
    }
    hasUnresolvedTie = summary.type === 'OwnerChanged' && previous?.summary.type === 'OwnerChanged' && previous.at === at
    if (hasExactChangeTime(summary)) {
      ownerSettlesAtMs = -Infinity
    } else if (summary.to !== owner) {
      ownerSettlesAtMs = Date.parse(at) + maxVendorClockLeadMs
    }
    owner = summary.to
  }
}

const trackUnprovenFields = (fields: Map<string, string>, { fact, summary, at, beginsLife }: TimelineFact): void => {
  if (beginsLife) {
    fields.clear()
  }
  if (isOkFinding(summary)) {
    for (const field of summary.exists === false ? ['status'] : listReportedFields(fact)) {
      fields.set(field, at)
    }
  } else if (fields.size > 0 && summary.exists !== false) {
    for (const field of ['status', ...listReportedFields(fact)]) {
      if (fields.get(field) !== at) {
        fields.delete(field)
      }
    }
  }
}

const listReportedFields = (fact: RecordedFact): readonly string[] => getReportedValues(fact).map(([field]) => field)

/**
 * True if this fact, the first of its broadcast, proves that the broadcast has started, regardless of any later facts. For a re-created
 * room, the fact must be `RoomCreated` or a reconciliation check that reports the owner.
 */
const isCertainStart = ({ life, summary: { type, to } }: TimelineFact): boolean =>
  life === 1 || type === 'RoomCreated' || (type === 'RoomObserved' && to !== undefined)
