/**
 * Selects the events whose content the retention policy must delete. This applies when a room ID has been reused and its oldest broadcasts
 * have expired.
 */
import { buildOperations } from '../attribution/fold-operations.js'
import { getOperationId, isOperationOpen, isRequestOrOutcome } from '../attribution/operation.js'
import { buildBroadcasts } from './broadcasts.js'
import type { RecordedFact, RoomEvent } from '../events/events.js'
import { isFact } from '../events/fact-types.js'
import { extractReviews } from '../events/reviews.js'
import { emptiedEventType, getInitialLifecycle, type EmptiedEventData } from '../state/emptied-lives.js'
import { foldRoom } from '../state/fold.js'
import { getLatestEnd, groupByRoomLife, type RoomLifeSpan } from '../state/life-spans.js'
import type { RoomState } from '../state/room-state.js'
import { buildRoomTimeline, summarizeFact, withPlausibleTime, type RoomTimelineEntry } from '../time/timeline.js'
import { maxTimestamp } from '../time/timestamps.js'
import { getVendorRequestTime } from '../time/vendor-time.js'

export interface ExpiredRoomLives extends EmptiedEventData {
  /** The number of broadcasts that have expired since the retention policy was last applied to this room. */
  readonly count: number
  /** When the oldest remaining broadcast began. */
  readonly nextLifeStart: string
  /** The IDs of the events whose content must be deleted. They include facts, requests, outcomes, and anomaly reviews. */
  readonly eventIds: ReadonlySet<string>
}

interface RoomRecord {
  readonly events: readonly RoomEvent[]
  readonly room: RoomState
  readonly timeline: readonly RoomTimelineEntry<RecordedFact>[]
  readonly spans: readonly RoomLifeSpan<RecordedFact>[]
}

/**
 * Finds the broadcasts that ended before the cutoff, or returns undefined if there are none. The room's latest broadcast is never included.
 * Nor is one whose removal would move a remaining fact to another broadcast, or make an uncertain broadcast appear certain. It expires
 * together with the later broadcast that depends on it.
 * @param events All events in the room's stream.
 */
export const findExpiredRoomLives = (events: readonly RoomEvent[], cutoff: string): ExpiredRoomLives | undefined => {
  const room = foldRoom(events)
  const timeline = buildTimeline(room)
  const spans = groupByRoomLife(timeline)
  const endedCount = spans.slice(0, -1).findLastIndex((span) => (getLatestEnd(span) ?? cutoff) < cutoff) + 1
  const uncertainLives = endedCount === 0 ? [] : listUncertainLives(room)
  for (let count = endedCount; count > 0; count -= 1) {
    const expired = selectEvents({ events, room, timeline, spans }, count, cutoff)
    const emptiedRoom = foldEmptiedRoom(events, expired)
    const remainingEntries = timeline.filter(({ life }) => life > expired.lives)
    const remainingUncertainLives = uncertainLives.filter((life) => life > expired.lives)
    if (keepsLifeNumbers(remainingEntries, emptiedRoom) && keepsDoubt(remainingUncertainLives, emptiedRoom)) {
      return expired
    }
  }
  return undefined
}

const buildTimeline = (room: RoomState): readonly RoomTimelineEntry<RecordedFact>[] =>
  buildRoomTimeline(room.facts, summarizeFact, getInitialLifecycle(room))

const listUncertainLives = (room: RoomState): readonly number[] =>
  buildBroadcasts('', room).flatMap(({ life, uncertain }) => (uncertain ? [life] : []))

/** Returns the room as it would be after the removal. */
const foldEmptiedRoom = (events: readonly RoomEvent[], { lives, until, eventIds }: ExpiredRoomLives): RoomState => {
  const toEmptied = (event: RoomEvent) => ({ ...event, type: emptiedEventType, data: { lives, until } }) as unknown as RoomEvent
  return foldRoom(events.map((event) => (eventIds.has(event.id) ? toEmptied(event) : event)))
}

/**
 * True if every remaining fact stays in its broadcast. A fact without an exact time is placed by the facts before it, and `until` cannot
 * replace all of them. For example, a callback after a destroy can be the only sign that the room was open again.
 */
const keepsLifeNumbers = (remainingEntries: readonly RoomTimelineEntry<RecordedFact>[], emptiedRoom: RoomState): boolean => {
  const livesByFactId = new Map(buildTimeline(emptiedRoom).map(({ fact, life }) => [fact.id, life]))
  return remainingEntries.every(({ fact, life }) => livesByFactId.get(fact.id) === life)
}

const keepsDoubt = (remainingUncertainLives: readonly number[], emptiedRoom: RoomState): boolean => {
  if (remainingUncertainLives.length === 0) {
    return true
  }
  const stillUncertain = new Set(listUncertainLives(emptiedRoom))
  return remainingUncertainLives.every((life) => stillUncertain.has(life))
}

/** Selects the events of the room's first `count` remaining broadcasts. */
const selectEvents = ({ events, room, timeline, spans }: RoomRecord, count: number, cutoff: string): ExpiredRoomLives => {
  const lastExpired = spans[count - 1]!
  const nextLifeStart = spans[count]!.placed[0]!.at
  const expiredEntries = timeline.filter(({ life }) => life <= lastExpired.life)
  // If a broadcast has no `RoomDestroyed` event, assume that it lasted until just before the next broadcast began.
  const lastEntry = lastExpired.placed.at(-1)!
  const beforeNextLife = new Date(Date.parse(nextLifeStart) - 1).toISOString()
  const end = lastEntry.fact.type === 'RoomDestroyed' ? lastEntry.at : maxTimestamp(lastEntry.at, beforeNextLife)
  // A rounded create keeps the time to which the timeline has moved it.
  const nextStart = spans[count]!.placed[0]!.fact
  const until = nextStart.type === 'RoomCreated' && nextStart.metadata.occurredAt < nextLifeStart ? nextLifeStart : end

  const remainingFacts = timeline.slice(expiredEntries.length).map(({ fact }) => fact)
  const remainingFactIds = new Set(remainingFacts.map(({ id }) => id))
  // Select the facts from the stream rather than the timeline, because the timeline omits duplicates that earlier releases stored.
  const expiredFacts = events
    .filter(isFact)
    .filter(({ id, metadata }) => !remainingFactIds.has(id) && withPlausibleTime(metadata).occurredAt <= expiredEntries.at(-1)!.at)
  // An OK finding can be dated after the end of its broadcast.
  const eventIds = new Set([...expiredFacts, ...expiredEntries.map(({ fact }) => fact)].map(({ id }) => id))

  const operationIdsInUse = new Set(remainingFacts.map(getOperationId))
  const operationsWithoutExpiredFacts = buildOperations(events.filter(({ id }) => !eventIds.has(id)))
  const statusesWithoutExpiredFacts = new Map(operationsWithoutExpiredFacts.map(({ operationId, status }) => [operationId, status]))
  const expiredOperations = room.operations.filter((operation) => {
    const { operationId, status, requestedAt, confirmation } = operation
    if (isOperationOpen(operation)) {
      return false
    }
    // An operation expires with the facts that its result depends on. For example, a check in a later broadcast can confirm it only
    // because its own broadcast has ended.
    if (statusesWithoutExpiredFacts.get(operationId) !== status) {
      return true
    }
    if (confirmation) {
      return eventIds.has(confirmation.eventId)
    }
    return !operationIdsInUse.has(operationId) && requestedAt < cutoff && getVendorRequestTime(operation) < nextLifeStart
  })
  const expiredOperationIds = new Set<string | undefined>(expiredOperations.map(({ operationId }) => operationId))
  // A single pass is enough, because a review always comes later in the stream than the event that it refers to.
  for (const event of events) {
    const isExpiredCall = isRequestOrOutcome(event) && expiredOperationIds.has(getOperationId(event))
    if (isExpiredCall || extractReviews(event).some(({ eventId }) => eventIds.has(eventId))) {
      eventIds.add(event.id)
    }
  }
  return { lives: lastExpired.life, until, count, nextLifeStart, eventIds }
}
