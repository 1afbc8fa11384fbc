import { randomUUID } from 'node:crypto'
import { isRoomNotFound } from '#live-engine'
import {
  earlySeatToleranceMs,
  onAirEventTypes,
  findExpiredRoomLives,
  foldRoom,
  getOperationId,
  isFact,
  isRequestOrOutcome,
  livesEmptiedEventType,
  isOperationOpen,
  onAirStreamPrefix,
  parseOnAirStreamName,
  parseRoomStreamName,
  readRoomEvents,
  roomStreamPrefix,
  toOnAirStreamName,
  toRoomStreamName,
  type RoomEvent,
  type RoomState,
} from '#room'
import { type EventLog, type RecordedEvent } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import type { ExpiredEvents, RoomExpiry } from '../rewrite/journal-entries.js'
import { callbackStreams, expiredRoomStreamPrefix, isStoredCallbackStream } from '../common/streams.js'
import { isForeignStream, readLastVisibleEvent, readStoredEvents, toOutline } from '../stored-events/stream-pages.js'

const dayMs = 24 * 3_600_000
/** Seats that are released this soon after a room has ended belong to that room, and not to the next use of its ID. */
const onAirGraceMs = 5 * 60_000
/** The suffix of the stream that receives an expired room's seat and presence events, as in `emptied-{uuid}-onAir`. */
export const expiredOnAirStreamSuffix = '-onAir'

/** Returns the time before which data has expired. Both `now` and the result are RFC 3339 timestamps. */
export const getRetentionCutoff = (now: string, days: number): string => new Date(Date.parse(now) - days * dayMs).toISOString()

export const toRanges = (revisions: readonly number[]): ExpiredEvents['ranges'] => {
  const ranges: [number, number][] = []
  for (const revision of revisions) {
    const last = ranges.at(-1)
    if (last?.[1] === revision - 1) {
      last[1] = revision
    } else {
      ranges.push([revision, revision])
    }
  }
  return ranges
}

export const toRevisions = (ranges: ExpiredEvents['ranges']): readonly number[] =>
  ranges.flatMap(([first, last]) => Array.from({ length: last - first + 1 }, (_, index) => first + index))

export const countExpiredEvents = (streams: readonly ExpiredEvents[]): number =>
  streams.flatMap(({ ranges }) => ranges).reduce((total, [first, last]) => total + last - first + 1, 0)

/**
 * Selects a room's seat and presence events from before a time. Most rooms have none, so an empty stream is trusted, without the slow search
 * of the log for events that were deleted on the server.
 * @param target The stream to move the events to if none of them is newer.
 */
const selectOnAirEvents = async (log: EventLog, roomId: string, before: string, target?: string): Promise<readonly ExpiredEvents[]> => {
  const stream = toOnAirStreamName(roomId)
  if (!(await readLastVisibleEvent(log, stream)) || (await isForeignStream(log, stream))) {
    return []
  }
  const allRevisions: number[] = []
  const oldRevisions: number[] = []
  let hasNewerEvents = false
  for await (const { revision, metadata, foreign } of readStoredEvents(log, stream)) {
    const { occurredAt } = metadata
    allRevisions.push(revision)
    if (typeof occurredAt === 'string' && occurredAt < before) {
      oldRevisions.push(revision)
    } else if (typeof occurredAt === 'string' && foreign === undefined) {
      hasNewerEvents = true
    }
  }
  return [
    target === undefined || hasNewerEvents
      ? { stream, ranges: toRanges(oldRevisions) }
      : { stream, ranges: toRanges(allRevisions), target },
  ]
}

const isRetentionRecord = ({ type }: RoomEvent): boolean => String(type) === livesEmptiedEventType

/** Leaves out the requests, with their outcomes, and the erasure notices that are themselves newer than the cutoff. */
const withoutRecentDecisions = (
  events: readonly RoomEvent[],
  operations: RoomState['operations'],
  cutoff: string,
): readonly RoomEvent[] => {
  const recentIds = new Set<unknown>(operations.filter(({ requestedAt }) => requestedAt >= cutoff).map(({ operationId }) => operationId))
  const isRecentNotice = ({ type, metadata }: RoomEvent): boolean => String(type) === 'SubjectErased' && metadata.recordedAt >= cutoff
  return events.filter((event) => !isRecentNotice(event) && !(isRequestOrOutcome(event) && recentIds.has(getOperationId(event))))
}

/**
 * Plans the expiry of a room ID that has no broadcast, such as one whose commands were all rejected. Events that are emptied in place refer
 * to a broadcast, so these streams can only move as a whole, once all their events are older than the cutoff.
 */
const planUnusedRoomIdExpiry = async (
  log: EventLog,
  roomId: string,
  events: readonly RoomEvent[],
  cutoff: string,
): Promise<RoomExpiry | undefined> => {
  // An event that another program wrote has neither time, so it fails this test and the stream does not expire.
  if (!events.every(({ metadata }) => metadata.recordedAt < cutoff && metadata.occurredAt < cutoff)) {
    return undefined
  }
  const target = `${expiredRoomStreamPrefix}${randomUUID()}`
  const onAir = await selectOnAirEvents(log, roomId, cutoff, target + expiredOnAirStreamSuffix)
  // A newer seat event means that the room is in use, although the ledger has not seen its create.
  if (onAir.some((expired) => expired.target === undefined)) {
    return undefined
  }
  const main = { stream: toRoomStreamName(roomId), ranges: toRanges(events.map(({ revision }) => revision)), target }
  return { roomId, isWholeRoom: false, isUnusedRoomId: true, lives: 0, streams: [...onAir, main] }
}

/**
 * Finds what has expired in a room, without regard to legal holds. A whole room has expired if it was destroyed before the cutoff, has not
 * been created or changed since, and has no open operation.
 * @throws StoreUnavailableError
 */
export const planRoomExpiry = async (
  log: EventLog,
  { roomId, cutoff }: { readonly roomId: string; readonly cutoff: string },
): Promise<RoomExpiry | undefined> => {
  const stream = toRoomStreamName(roomId)
  const events = readRoomEvents(await Array.fromAsync(readStoredEvents(log, stream), toOutline), isRoomNotFound)
  const { life, facts, operations, emptied } = foldRoom(events)
  if (!life && !emptied) {
    // A stream with only erasure records must stay, because they account for the rewritten events of other streams.
    const canExpire = facts.length + operations.length > 0 && !operations.some(isOperationOpen)
    return canExpire ? planUnusedRoomIdExpiry(log, roomId, events, cutoff) : undefined
  }
  // A change long after a destroy can be all that is known of a newer broadcast.
  const recentFacts = facts.filter(({ metadata }) => metadata.source === 'callback' && metadata.occurredAt >= cutoff)
  // A recent request stays, and it would be open again without the fact that confirmed it.
  const recentOperations = operations.filter(({ requestedAt }) => requestedAt >= cutoff)
  const isOver = life ? life.status === 'destroyed' && life.updatedAt < cutoff : emptied !== undefined && emptied.endedAt < cutoff
  if (
    isOver &&
    recentFacts.length === 0 &&
    !recentOperations.some(({ confirmation }) => confirmation) &&
    !operations.some(isOperationOpen)
  ) {
    const target = `${expiredRoomStreamPrefix}${randomUUID()}`
    const until = life?.updatedAt ?? emptied!.endedAt
    const expired = withoutRecentDecisions(events, operations, cutoff)
    // A newer seat event belongs to the next broadcast, whose create has not arrived yet.
    const onAirBefore = new Date(Math.max(Date.parse(cutoff), Date.parse(until) + onAirGraceMs)).toISOString()
    const onAir = await selectOnAirEvents(log, roomId, onAirBefore, target + expiredOnAirStreamSuffix)
    // The events that an earlier run emptied in place, in either stream, need their record for as long as they stay there.
    const isRecordNeeded = onAir.some((selection) => selection.target === undefined) && events.some(isRetentionRecord)
    // An expired stream moves to an anonymous name, but only as a whole. While one event must stay, the others are emptied in place.
    const moves = expired.length === events.length && !isRecordNeeded
    const ranges = toRanges(expired.filter((event) => moves || !isRetentionRecord(event)).map(({ revision }) => revision))
    const main = moves ? { stream, ranges, target } : life && { stream, ranges, data: { lives: life.life, until } }
    return main && { roomId, isWholeRoom: life !== undefined, lives: 0, streams: [...onAir, main] }
  }

  const expiredLives = findExpiredRoomLives(events, cutoff)
  const recentIds = [...recentFacts.map(({ id }) => id), ...recentOperations.map(({ requestEventId }) => requestEventId)]
  if (!expiredLives || recentIds.some((id) => expiredLives.eventIds.has(id))) {
    return undefined
  }
  const { lives, until, count, nextLifeStart, eventIds } = expiredLives
  // A seat that was taken just before the next create, and after the last expired broadcast, counts for the next broadcast.
  const nextLifeSeatsFromMs = Math.max(Date.parse(nextLifeStart) - earlySeatToleranceMs, Date.parse(until) + 1)
  const onAirBefore = new Date(Math.min(nextLifeSeatsFromMs, Date.parse(nextLifeStart), Date.parse(cutoff))).toISOString()
  const onAir = await selectOnAirEvents(log, roomId, onAirBefore)
  const ranges = toRanges(events.filter(({ id }) => eventIds.has(id)).map(({ revision }) => revision))
  return { roomId, isWholeRoom: false, lives: count, streams: [...onAir, { stream, ranges, data: { lives, until } }] }
}

/** An operation expires with the facts that decided its result, so a room's plan must not be carried out in part. */
export const containsHeldEvent = async ({ roomId, streams }: RoomExpiry, holdMatcher: HoldMatcher): Promise<boolean> => {
  const { ranges } = streams.find(({ stream }) => stream === toRoomStreamName(roomId))!
  return (await holdMatcher.findForRevisions(roomId, toRevisions(ranges))).length > 0
}

/**
 * Limits a room's expiry to what no hold covers. Broadcasts expire oldest first, so a held broadcast also keeps the later ones. It keeps an
 * earlier one if one of its operations would expire with that broadcast.
 * @param planBefore Plans the room's expiry with another cutoff.
 */
export const withoutHeldData = async (
  expiry: RoomExpiry,
  cutoff: string,
  holdMatcher: HoldMatcher,
  planBefore: (cutoff: string) => Promise<RoomExpiry | undefined>,
): Promise<RoomExpiry | undefined> => {
  const { holdIds, startsUpToHold } = await holdMatcher.loadRoom(expiry.roomId)
  if (holdIds.length === 0) {
    return expiry
  }
  for (const before of new Set(startsUpToHold.map((start) => (start < cutoff ? start : cutoff)))) {
    const plan = await planBefore(before)
    if (!plan || !(await containsHeldEvent(plan, holdMatcher))) {
      return plan
    }
  }
  return undefined
}

/** Yields the events of these types that occurred before `to`, in log order. */
export type OldEventReader = (query: { readonly types: readonly string[]; readonly to: string }) => AsyncIterable<RecordedEvent>

/** Creates a reader that searches the whole log, for a program that has no index. It ends early if the signal is aborted. */
export const createOldEventScanner = (log: EventLog, signal?: AbortSignal): OldEventReader =>
  async function* ({ types, to }) {
    for await (const event of log.raw.readAll({ prefixes: callbackStreams })) {
      if (signal?.aborted) {
        return
      }
      const { recordedAt, occurredAt = recordedAt } = event.metadata
      if (types.includes(event.type) && typeof occurredAt === 'string' && occurredAt < to) {
        yield event
      }
    }
  }

type EventQuery = Parameters<OldEventReader>[0]

/**
 * Selects the events that can end a broadcast, or a command for a room that has none. If the destroy callback was lost, a broadcast ends
 * with the next create or a reconciliation check.
 */
export const selectOldEndings = (cutoff: string): EventQuery => ({
  types: ['RoomDestroyed', 'RoomCreated', 'RoomObserved', 'RequestRejected'],
  to: cutoff,
})

/** Yields each room that has an event matching one of the queries. */
export async function* findRooms(readOldEvents: OldEventReader, queries: readonly EventQuery[]): AsyncGenerator<string> {
  const streams = new Set<string>()
  for (const query of queries) {
    for await (const { stream, foreign } of readOldEvents(query)) {
      if (foreign === undefined && stream.startsWith(roomStreamPrefix) && !streams.has(stream)) {
        streams.add(stream)
        yield parseRoomStreamName(stream)
      }
    }
  }
}

const hasFact = async (log: EventLog, roomId: string): Promise<boolean> => {
  for await (const event of log.readStream(toRoomStreamName(roomId))) {
    if (isFact(event)) {
      return true
    }
  }
  return false
}

/**
 * Yields the callbacks that expire by their own age and that no legal hold covers. Seat and presence events normally expire with their room.
 * They expire by age if the ledger does not know the room, as with a conference room.
 */
export async function* readExpiredCallbacks(
  log: EventLog,
  cutoff: string,
  readOldEvents = createOldEventScanner(log),
): AsyncGenerator<Pick<RecordedEvent, 'stream' | 'revision'>> {
  const holdMatcher = await HoldMatcher.load(log)
  const isKnownByStream = new Map<string, boolean>()
  const types = ['CallbackKept', 'CallbackQuarantined', 'CallbackReplayed', ...onAirEventTypes]
  for await (const event of readOldEvents({ types, to: cutoff })) {
    const { stream, foreign } = event
    if (stream.startsWith(onAirStreamPrefix) && !isKnownByStream.has(stream)) {
      isKnownByStream.set(stream, await hasFact(log, parseOnAirStreamName(stream)))
    }
    const expiresByAge = isStoredCallbackStream(stream) || isKnownByStream.get(stream) === false
    if (expiresByAge && foreign === undefined && (await holdMatcher.findForEvent(event)).length === 0) {
      // A batch collects thousands of callbacks, so their bodies must not stay in memory.
      yield { stream, revision: event.revision }
    }
  }
}
