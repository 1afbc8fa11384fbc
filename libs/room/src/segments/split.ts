/** Decides where one segment of a room's timeline ends and the next begins. */
import { reportsChange } from '../as-of.js'
import { isSecondPrecisionCreateEvent, maxVendorClockLeadMs } from '../timeline.js'
import {
  createNextSnapshot,
  createSegment,
  placeFacts,
  type PlacedFact,
  type SegmentEvents,
  type SegmentSnapshot,
  type TimelineSegment,
} from './segment.js'

/** The events after the last complete segment. */
export interface TimelineTail extends SegmentEvents {
  readonly snapshot: SegmentSnapshot
}

/**
 * Splits complete segments off the start of `tail`.
 * @param minFacts a segment ends at the first safe point after this many facts
 * @returns the complete segments, and the remaining events
 */
export const splitIntoSegments = (
  tail: TimelineTail,
  minFacts: number,
): { readonly segments: readonly TimelineSegment[]; readonly tail: TimelineTail } => {
  if (tail.facts.length <= minFacts) {
    return { segments: [], tail }
  }
  const placed = placeFacts(tail.snapshot, tail.facts)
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

/**
 * Yields the index of each fact at which a new segment may begin. At such a point, no later fact can change the order of the earlier
 * facts, their lives, or the ownership periods that they begin.
 */
function* findSafeBoundaries({ lifecycle }: SegmentSnapshot, placed: readonly PlacedFact[]): Generator<number> {
  // A create with one-second precision may have to move after a destroy in the same second.
  const unsafeSeconds = new Set(
    placed.filter(({ summary }) => isSecondPrecisionCreateEvent(summary)).map(({ summary }) => getSecond(summary.occurredAt)),
  )
  /** After a destroy, a later fact may reveal that the room was created again. */
  let isInCertainLife = lifecycle.isOpen
  /** The order of simultaneous owner changes depends on the next fact that reports an owner. */
  let hasUnresolvedTie = false
  /** For a minute after a check has found a new owner, a callback may replace the check as the start of that ownership. */
  let ownerSettlesAtMs = -Infinity
  let { owner } = lifecycle

  for (const [index, current] of placed.entries()) {
    const { summary, at, beginsLife } = current
    const previous = placed[index - 1]
    const isNewTime = previous !== undefined && previous.at < at && !unsafeSeconds.has(getSecond(at))
    if (isNewTime && isInCertainLife && !hasUnresolvedTie && Date.parse(at) > ownerSettlesAtMs) {
      yield index
    }

    if (beginsLife) {
      isInCertainLife = isCertainStart(current)
      hasUnresolvedTie = false
      ownerSettlesAtMs = -Infinity
      owner = undefined
    }
    if (summary.type === 'RoomDestroyed') {
      isInCertainLife = false
    }
    if (summary.to === undefined) {
      continue
    }
    hasUnresolvedTie = summary.type === 'OwnerChanged' && previous?.summary.type === 'OwnerChanged' && previous.at === at
    if (reportsChange(summary)) {
      ownerSettlesAtMs = -Infinity
    } else if (summary.to !== owner) {
      ownerSettlesAtMs = Date.parse(at) + maxVendorClockLeadMs
    }
    owner = summary.to
  }
}

/** False if only later facts prove that the life began, or show who owned the room when it was created again. */
const isCertainStart = ({ life, summary: { type, to } }: PlacedFact): boolean =>
  life === 1 || type === 'RoomCreated' || (type === 'RoomObserved' && to !== undefined)
