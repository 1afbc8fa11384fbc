import { getInitialLifecycle } from '../state/emptied-lives.js'
import type { RoomEvent } from '../events/events.js'
import { earlySeatToleranceMs } from '../on-air/periods.js'
import { getOperationId, isRequestOrOutcome } from '../attribution/operation.js'
import { extractReviews } from '../events/reviews.js'
import { foldRoom } from '../state/fold.js'
import { buildRoomTimeline, summarizeFact } from '../time/timeline.js'
import { addMilliseconds } from '../time/timestamps.js'
import { getVendorRequestTime } from '../time/vendor-time.js'

/** Tells which broadcast (life) of a room an event belongs to. */
export interface LifeLookup {
  /** When each broadcast began, oldest first. */
  readonly starts: readonly { readonly life: number; readonly at: string }[]
  /** Accepts the events of the room's stream and of its on-air stream. The time between two broadcasts belongs to the earlier one. */
  findLife(eventId: string, occurredAt: string): number
}

/** @param events All events in the room's stream. */
export const createLifeLookup = (events: readonly RoomEvent[]): LifeLookup => {
  const room = foldRoom(events)
  const timeline = buildRoomTimeline(room.facts, summarizeFact, getInitialLifecycle(room))
  const starts = timeline.flatMap(({ life, at, beginsLife }, index) =>
    beginsLife ? { life, at, seatsFrom: addMilliseconds(at, -earlySeatToleranceMs), previousEnd: timeline[index - 1]?.at ?? '' } : [],
  )
  const findByTime = (time: string): number => {
    const start = starts.findLast(({ at, seatsFrom, previousEnd }) => time >= at || (time >= seatsFrom && time > previousEnd))
    return (start ?? starts[0])?.life ?? 0
  }
  const livesById = new Map<string | undefined, number>(timeline.map(({ fact, life }) => [fact.id, life]))
  const operationsById = new Map(room.operations.map((operation) => [operation.operationId as string | undefined, operation]))
  for (const event of events) {
    const operation = isRequestOrOutcome(event) ? operationsById.get(getOperationId(event)) : undefined
    const life = operation
      ? (livesById.get(operation.confirmation?.eventId) ?? findByTime(getVendorRequestTime(operation)))
      : livesById.get(extractReviews(event)[0]?.eventId)
    if (life !== undefined) {
      livesById.set(event.id, life)
    }
  }
  return { starts, findLife: (eventId, occurredAt) => livesById.get(eventId) ?? findByTime(occurredAt) }
}
