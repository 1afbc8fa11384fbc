/** Says which facts decide where one life ends and the next begins, and how certain that is. */
import type { RoomLifeSpan } from './life-spans.js'
import { isOkFinding } from '../events/ok-finding.js'
import { isAbsence } from '../time/dated-fact.js'
import type { RoomTimelineEntry } from '../time/timeline.js'
import { addMilliseconds, maxTimestamp } from '../time/timestamps.js'
import { getWindow, maxShiftMs } from '../time/windows.js'

type Entry = RoomTimelineEntry<unknown>

const isMovedCreate = ({ summary, at }: Entry): boolean => summary.type === 'RoomCreated' && at !== summary.occurredAt

const showsRoomAfter = ({ summary, at }: Entry, time: string): boolean =>
  !isAbsence(summary) && at > time && (summary.window?.after ?? time) >= time

/** True if the life's create was moved after a destroy, and nothing saw the room open afterward. That destroy may be this life's own. */
export const mayOwnPreviousEnd = ({ placed, end }: RoomLifeSpan<unknown>): boolean =>
  isMovedCreate(placed[0]!) && end !== undefined && 'untilWithin' in end && !placed.some((entry) => showsRoomAfter(entry, placed[0]!.at))

/** Without a stored window, a finding crosses the start of a life only if it is an OK or an absence that is dated before that start. */
const mayCrossStart = ({ summary }: Entry, start: Entry): boolean =>
  summary.window !== undefined ||
  (summary.source === 'reconciliation' &&
    (isOkFinding(summary) || isAbsence(summary)) &&
    summary.occurredAt <= maxTimestamp(start.at, getWindow(start.summary)?.by ?? ''))

/**
 * Returns the time up to which facts can change the life before the one that begins at `startIndex`. It is undefined while any later fact
 * still can.
 */
export const findBoundaryHorizon = (timeline: readonly Entry[], startIndex: number): string | undefined => {
  const start = timeline[startIndex]!
  const findFromStart = (matches: (entry: Entry) => boolean): Entry | undefined => {
    let index = startIndex
    while (timeline[index] && !matches(timeline[index]!)) {
      index += 1
    }
    return timeline[index]
  }
  // A finding can be moved across the boundary by a fact that is just as near to it.
  const [earliest, latest] = [addMilliseconds(start.at, -maxShiftMs), addMilliseconds(start.at, maxShiftMs)]
  let first = startIndex
  while (first > 0 && timeline[first - 1]!.at >= earliest) {
    first -= 1
  }
  let hasFinding = false
  for (let index = first; timeline[index] && timeline[index]!.at <= latest; index += 1) {
    hasFinding ||= mayCrossStart(timeline[index]!, start)
  }
  const times = [
    hasFinding ? addMilliseconds(latest, maxShiftMs) : (getWindow(start.summary)?.by ?? start.at),
    // Until the proof of a life arrived, its facts belonged to the life before.
    start.provenBy ? findFromStart(({ summary }) => summary.eventId === start.provenBy)?.at : start.at,
    isMovedCreate(start)
      ? findFromStart((entry) => entry.summary.type === 'RoomDestroyed' || showsRoomAfter(entry, start.at))?.at
      : start.at,
  ]
  return times.includes(undefined) ? undefined : times.toSorted().at(-1)
}
