// Finds the broadcasts that a command or another account has ended. It uses the same rules as the list of broadcasts.
import {
  buildRoomTimeline,
  endAtAcceptedDestroy,
  findEndings,
  foldOperations,
  getReportedOwners,
  groupByRoomLife,
  isImported,
  summarizeFact,
  type Ending,
  type RecordedFact,
  type RoomEvent,
  type TimeBounds,
} from '#room'
import type { MarkedRow } from './comparison/row-marks.js'

export interface ListedTakedown extends Ending, MarkedRow {
  readonly roomId: string
  /** When the broadcast ended. If the time is known only within bounds, this is the upper bound. */
  readonly at: string
  readonly within: TimeBounds | undefined
  /** The last known owner. */
  readonly owner: string | undefined
  readonly eventId: string | undefined
  readonly imported: boolean
}

/** @param calls The room's destroy requests, and their outcomes. */
export const findTakedowns = (roomId: string, facts: readonly RecordedFact[], calls: readonly RoomEvent[]): readonly ListedTakedown[] => {
  const timeline = buildRoomTimeline(facts, summarizeFact)
  const operations = calls.length > 0 ? foldOperations(facts, calls) : []
  const spans = groupByRoomLife(timeline).map((span) => endAtAcceptedDestroy(span, operations))
  const endings = findEndings(
    spans,
    Map.groupBy(timeline, ({ life }) => life),
    operations,
  )
  return spans.flatMap(({ end, placed }, index) => {
    const { ending, fact } = endings[index] ?? {}
    if (!end || (ending?.kind !== 'command' && ending?.kind !== 'other')) {
      return []
    }
    const within = 'untilWithin' in end ? end.untilWithin : undefined
    const owner = placed.map((entry) => getReportedOwners(entry.fact).to).findLast((account) => account !== undefined)
    const at = 'until' in end ? end.until : end.untilWithin.by
    return [{ ...ending, roomId, at, within, owner, eventId: fact?.id, imported: fact !== undefined && isImported(fact) }]
  })
}
