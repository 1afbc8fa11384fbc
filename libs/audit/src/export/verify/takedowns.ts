// Finds the broadcasts that someone ended in the host's place. It uses the same rules as the list of broadcasts.
import {
  buildRoomTimeline,
  endAtAcceptedDestroy,
  findEndings,
  findLastOwner,
  getEndingAuthor,
  getReportedOwners,
  groupByRoomLife,
  isTakenOver,
  judgeEnding,
  summarizeFact,
  type Ending,
  type Operation,
  type RecordedFact,
  type TimeBounds,
} from '#room'
import type { StatedEnd } from '../statement.js'
import type { MarkedRow } from './comparison/row-marks.js'

export interface ListedTakedown extends Ending, MarkedRow {
  readonly roomId: string
  /** When the broadcast ended. If the time is known only within bounds, this is the upper bound. */
  readonly at: string
  readonly within: TimeBounds | undefined
  /** The last known owner. */
  readonly owner: string | undefined
  readonly eventId: string | undefined
  /** True if the owner and the kind of the ending are the ledger's statement, because the broadcast began before the export's period. */
  readonly isStated?: boolean
}

interface FoundTakedown {
  readonly takedown: ListedTakedown
  /** True if the export has the creation of the broadcast. */
  readonly hasCreation: boolean
  /** True if no earlier event could show that the end was the owner's wish. */
  readonly isProven: boolean
}

/** @param owner The last owner, if the export names one. */
const provesTakedown = (ending: Ending, owner: string | undefined): boolean => {
  const lacksRequest = ending.kind === 'command' && ending.requestedBy === undefined
  // An apparent takeover may have returned the room to the host who opened it.
  if (lacksRequest || ending.afterTakeover) {
    return false
  }
  return owner !== undefined || getEndingAuthor(ending) === undefined
}

/** @param operations The room's destroys and transfers. */
export const findTakedowns = (
  roomId: string,
  facts: readonly RecordedFact[],
  operations: readonly Operation[],
): readonly FoundTakedown[] => {
  const timeline = buildRoomTimeline(facts, summarizeFact)
  const spans = groupByRoomLife(timeline).map((span) => endAtAcceptedDestroy(span, operations))
  const endings = findEndings(
    spans,
    Map.groupBy(timeline, ({ life }) => life),
    operations,
  )
  return spans.flatMap((span, index) => {
    const { end, placed } = span
    const { fact, ending: found } = endings[index] ?? {}
    const { ending, isTakedown } = (found && judgeEnding(found, span, isTakenOver(span, operations))) ?? {}
    if (!end || !ending || !isTakedown) {
      return []
    }
    const within = 'untilWithin' in end ? end.untilWithin : undefined
    const owner = placed.map((entry) => getReportedOwners(entry.fact).to).findLast((account) => account !== undefined)
    const at = 'until' in end ? end.until : end.untilWithin.by
    const takedown = { ...ending, roomId, at, within, owner, eventId: fact?.id }
    return [{ takedown, hasCreation: placed[0]!.fact.type === 'RoomCreated', isProven: provesTakedown(ending, findLastOwner(span)) }]
  })
}

/**
 * Corrects the takedowns of the broadcasts that began before the export's period. The ledger's statement decides only what the events leave
 * open, so it cannot remove or reassign a takedown that they prove. The requester and the reason come from the events, if the export has them.
 */
export const applyStatedEnds = (takedowns: readonly FoundTakedown[], statedEnds: readonly StatedEnd[] = []): readonly ListedTakedown[] => {
  const candidatesByRoom = Map.groupBy(
    takedowns.filter(({ hasCreation }) => !hasCreation),
    ({ takedown }) => takedown.roomId,
  )
  const replaced = new Set<FoundTakedown | undefined>()
  const corrected = statedEnds.flatMap(({ roomId, at, takedown: stated }) => {
    const found = candidatesByRoom.get(roomId)?.find((candidate) => candidate.takedown.at <= at && !replaced.has(candidate))
    replaced.add(found)
    if (found?.isProven) {
      return [stated ? { ...found.takedown, owner: found.takedown.owner ?? stated.owner, isStated: true } : found.takedown]
    }
    if (!stated) {
      return []
    }
    const { kind, afterTakeover, owner, within } = stated
    return [{ ...stated, roomId, at, within, eventId: undefined, ...found?.takedown, kind, afterTakeover, owner, isStated: true }]
  })
  return [...corrected, ...takedowns.filter((found) => !replaced.has(found)).map(({ takedown }) => takedown)]
}
