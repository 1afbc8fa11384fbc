/** Groups a room's timeline by broadcast, and finds what is known about the start and the end of each. */
import { isOkFinding } from '../events/ok-finding.js'
import type { TimeBounds } from './room-state.js'
import { isDestroyEventFromReconciliation } from '../time/estimated-times.js'
import { getEarliestChangeTime, type RoomTimelineEntry } from '../time/timeline.js'

/** The events of one broadcast, from the room's creation to its destruction, and what is known about its start and end times. */
export interface RoomLifeSpan<T> {
  readonly life: number
  /** The events that took effect, in the order they occurred. */
  readonly placed: readonly RoomTimelineEntry<T>[]
  /** The earliest time at which the room could have been created, or `null` if there is no known lower bound. */
  readonly earliestStart: string | null
  readonly end: SpanEnd
  /** The periods in which the room may have been ended: the vendor had accepted a destroy, but the life seems to have gone on. */
  readonly possibleBreaks: readonly PossibleBreak[]
}

/** It lasts from the vendor's OK to the next fact. */
export interface PossibleBreak {
  readonly after: string
  readonly by: string
  /** The ID of the OK finding. */
  readonly eventId: string
}

/**
 * The end of a time span. It is an exact time (`until`), a range of possible times (`untilWithin`), or undefined if the span is ongoing.
 */
export type SpanEnd = { readonly until: string } | { readonly untilWithin: TimeBounds } | undefined

/** Groups sorted events by broadcast (from the room's creation to its destruction), and determines when each broadcast began and ended. */
export const groupByRoomLife = <T>(placed: readonly RoomTimelineEntry<T>[]): readonly RoomLifeSpan<T>[] => {
  const lives: RoomLifeSpan<T>[] = []
  let lastAbsentAt: string | null = null
  for (const [life, facts] of Map.groupBy(placed, (placedFact) => placedFact.life)) {
    const effective = facts.filter(({ summary, afterDestroy }) => !afterDestroy && summary.exists !== false)
    // Skip a group in which no event took effect. Such events precede the room's first broadcast, or follow a broadcast that was removed by
    // the retention policy.
    if (effective.length === 0) {
      continue
    }
    const { summary, at } = effective[0]!
    const previous = lives.at(-1)
    // The previous broadcast has no `RoomDestroyed` event. It must have ended between its last event and the start of this broadcast.
    if (previous && !previous.end) {
      lives[lives.length - 1] = { ...previous, end: endBetween(previous.placed.at(-1)!.at, at) }
    }
    const earliestStart = summary.type === 'RoomCreated' ? at : lastAbsentAt
    lives.push({ life, placed: effective, earliestStart, end: getLifeEnd(effective), possibleBreaks: findPossibleBreaks(facts, effective) })
    lastAbsentAt = facts.findLast((fact) => fact.summary.type === 'RoomDestroyed' || fact.summary.exists === false)?.at ?? null
  }
  return lives
}

const findPossibleBreaks = <T>(
  facts: readonly RoomTimelineEntry<T>[],
  effective: readonly RoomTimelineEntry<T>[],
): readonly PossibleBreak[] =>
  facts.length === effective.length
    ? []
    : facts.flatMap(({ summary, at }) => {
        const next = summary.exists === false && isOkFinding(summary) ? effective.find((entry) => entry.at > at) : undefined
        return next ? [{ after: at, by: next.at, eventId: summary.eventId }] : []
      })

const endBetween = (after: string, by: string): SpanEnd => (after < by ? { untilWithin: { after, by } } : { until: by })

const getLifeEnd = <T>(effective: readonly RoomTimelineEntry<T>[]): SpanEnd => {
  const { summary, at } = effective.at(-1)!
  if (summary.type !== 'RoomDestroyed') {
    return undefined
  }
  if (!isDestroyEventFromReconciliation(summary)) {
    return { until: at }
  }
  const previous = effective.at(-2)
  return { untilWithin: { after: previous ? getEarliestChangeTime(summary, previous.at) : null, by: at } }
}
