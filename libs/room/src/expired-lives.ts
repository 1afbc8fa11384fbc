/** Decides which events retention empties in a room whose ID is still in use. */
import { groupByRoomLife, type RoomLifeSpan } from './as-of.js'
import { getInitialLifecycle, type EmptiedEventData } from './emptied-lives.js'
import { isFact, type RecordedFact, type RoomEvent } from './events.js'
import { getOperationId, isOperationOpen, isRequestOrOutcome } from './operations.js'
import { extractReviews } from './reviews.js'
import { foldRoom } from './room.js'
import { buildRoomTimeline, maxTimestamp, summarizeFact, withPlausibleTime } from './timeline.js'

export interface ExpiredLives extends EmptiedEventData {
  /** The number of lives that expired since retention last emptied this room. */
  readonly count: number
  /** When the first remaining life began. */
  readonly nextLifeStart: string
  /** The IDs of the facts, requests, outcomes, and reviews to empty. */
  readonly eventIds: ReadonlySet<string>
}

const getLatestEnd = ({ end }: RoomLifeSpan<RecordedFact>): string | undefined => end && ('until' in end ? end.until : end.untilWithin.by)

/**
 * Finds the lives that ended before the cutoff, except for the room's last life. Returns undefined if there are none.
 * @param events the room's whole stream
 */
export const findExpiredLives = (events: readonly RoomEvent[], cutoff: string): ExpiredLives | undefined => {
  const room = foldRoom(events)
  const timeline = buildRoomTimeline(room.facts, summarizeFact, getInitialLifecycle(room))
  const spans = groupByRoomLife(timeline)
  const count = spans.slice(0, -1).findLastIndex((span) => (getLatestEnd(span) ?? cutoff) < cutoff) + 1
  if (count === 0) {
    return undefined
  }
  const lastExpired = spans[count - 1]!
  const nextLifeStart = spans[count]!.placed[0]!.at
  const expiredEntries = timeline.filter(({ life }) => life <= lastExpired.life)
  // A life without a destroy event may have lasted until the moment before the next life began.
  const lastEntry = lastExpired.placed.at(-1)!
  const beforeNextLife = new Date(Date.parse(nextLifeStart) - 1).toISOString()
  const until = lastEntry.fact.type === 'RoomDestroyed' ? lastEntry.at : maxTimestamp(lastEntry.at, beforeNextLife)

  const remainingFacts = timeline.slice(expiredEntries.length).map(({ fact }) => fact)
  const remainingFactIds = new Set(remainingFacts.map(({ id }) => id))
  // The timeline omits duplicates that earlier releases recorded, so select the facts from the stream.
  const expiredFacts = events
    .filter(isFact)
    .filter(({ id, metadata }) => !remainingFactIds.has(id) && withPlausibleTime(metadata).occurredAt <= expiredEntries.at(-1)!.at)
  const eventIds = new Set(expiredFacts.map(({ id }) => id))

  const operationIdsInUse = new Set(remainingFacts.map(getOperationId))
  const expiredOperations = room.operations.filter((operation) => {
    const { operationId, requestedAt, confirmation } = operation
    if (confirmation) {
      return eventIds.has(confirmation.eventId)
    }
    return !isOperationOpen(operation) && !operationIdsInUse.has(operationId) && requestedAt < cutoff && requestedAt < nextLifeStart
  })
  const expiredOperationIds = new Set<string | undefined>(expiredOperations.map(({ operationId }) => operationId))
  // A review follows the event that it refers to, so one pass finds the reviews of requests too.
  for (const event of events) {
    const isExpiredCall = isRequestOrOutcome(event) && expiredOperationIds.has(getOperationId(event))
    if (isExpiredCall || extractReviews(event).some(({ eventId }) => eventIds.has(eventId))) {
      eventIds.add(event.id)
    }
  }
  return { lives: lastExpired.life, until, count, nextLifeStart, eventIds }
}
