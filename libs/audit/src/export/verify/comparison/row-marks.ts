// Decides which rows of a report rest on an event that an older checkpoint does not vouch for.
import { getReportedOwners, type RecordedFact, type RoomEvent, type TimeBounds } from '#room'
import type { StatedOwnerChange, StatedOwnership } from '../../statement.js'
import type { ComparedLines } from './compare-checkpoint.js'

const rowMarks = ['rewritten', 'added'] as const
export type RowMark = (typeof rowMarks)[number]

export interface MarkedRow {
  /** Undefined without an older checkpoint. */
  readonly marks?: readonly RowMark[] | undefined
}

export interface MarkerContext {
  readonly comparison: ComparedLines
  /** True if the export's filter selects the request of each owner change that it selects. */
  readonly hasAllRequests: boolean
  readonly getLine: (fact: RoomEvent) => number
  readonly findRequestLine: (operationId: string) => number | undefined
}

const listBounds = (bounds: TimeBounds | undefined): readonly (string | null)[] => (bounds ? [bounds.after, bounds.by] : [])
const toDistinctMarks = (marks: readonly (RowMark | undefined)[]): readonly RowMark[] => rowMarks.filter((mark) => marks.includes(mark))

/** @param facts The room's facts that can name an owner, without duplicates. */
export const createRowMarker = (roomId: string, facts: readonly RecordedFact[], context: MarkerContext) => {
  const { comparison, hasAllRequests, getLine, findRequestLine } = context

  const markFact = (fact: RecordedFact | undefined): RowMark | undefined => {
    if (!fact || comparison.isUnchanged(getLine(fact))) {
      return undefined
    }
    if (!comparison.isAdded(getLine(fact))) {
      return 'rewritten'
    }
    return comparison.isBackdated(fact.metadata.occurredAt) ? 'added' : undefined
  }

  const markRequest = (operationId: string | undefined, fact: RecordedFact | undefined): RowMark | undefined => {
    if (operationId === undefined) {
      return undefined
    }
    const line = findRequestLine(operationId)
    if (line === undefined) {
      // A rewrite can make the request unrecognizable.
      const isLost = hasAllRequests && fact?.type === 'OwnerChanged' && comparison.summary.rewrittenRooms.has(roomId)
      return isLost ? 'rewritten' : undefined
    }
    if (comparison.isAdded(line)) {
      // The ledger records a request before the fact that confirms it.
      return fact && !comparison.isAdded(getLine(fact)) ? 'added' : undefined
    }
    return comparison.isUnchanged(line) ? undefined : 'rewritten'
  }

  const factsById = new Map<string | undefined, RecordedFact>(facts.map((fact) => [fact.id, fact]))
  const markedFactsByTime = Map.groupBy<string | null, RecordedFact>(facts.filter(markFact), ({ metadata }) => metadata.occurredAt)
  /** A row takes its times from facts, such as the destroy that ends an ownership. */
  const markTimes = (times: readonly (string | null)[]) => times.flatMap((time) => markedFactsByTime.get(time) ?? []).map(markFact)

  return {
    markOwnership: ({ eventId, since, sinceWithin, until, untilWithin }: StatedOwnership): readonly RowMark[] => {
      const fact = factsById.get(eventId)
      const times = [since, until, ...listBounds(sinceWithin), ...listBounds(untilWithin)]
      return toDistinctMarks([markFact(fact), markRequest(fact?.metadata.operationId, fact), ...markTimes(times)])
    },

    markTakedown: ({
      eventId,
      operationId,
    }: {
      readonly eventId: string | undefined
      readonly operationId?: string
    }): readonly RowMark[] => {
      const fact = factsById.get(eventId)
      return toDistinctMarks([markFact(fact), markRequest(operationId, fact)])
    },

    /** @param previousEventId The fact that named the previous owner. The row rests on it unless a callback reported that owner again. */
    markChange: ({ eventId, operationId, sinceWithin }: StatedOwnerChange, previousEventId?: string): readonly RowMark[] => {
      const fact = factsById.get(eventId)
      const reportsPreviousOwner = fact && !sinceWithin && getReportedOwners(fact).from !== undefined
      const previous = reportsPreviousOwner ? undefined : factsById.get(previousEventId)
      return toDistinctMarks([markFact(fact), markFact(previous), markRequest(operationId, fact), ...markTimes(listBounds(sinceWithin))])
    },
  }
}
