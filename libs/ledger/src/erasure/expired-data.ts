import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { isRoomNotFound } from '#live-engine'
import {
  findExpiredRoomLives,
  foldRoom,
  isFact,
  isOnAirEventType,
  onAirStreamPrefix,
  parseOnAirStreamName,
  toRoomStreamName,
  isOperationOpen,
  readRoomEvents,
  roomStreamPrefix,
  type ExpiredRoomLives,
} from '#room'
import { withoutForeignEvents, type EventLog, type RecordedEvent } from '#store'
import { allowlistedCallbackStreamPrefix, callbackStreams, quarantinePrefix } from '../streams.js'
import { readWholeStream } from './own-events.js'

const dayMs = 24 * 3_600_000
/** A scan yields to the event loop after this many events. */
const eventsPerYield = 200
const storedCallbackTypes = new Set(['CallbackKept', 'CallbackQuarantined', 'CallbackReplayed'])

/** Returns the time before which data has expired. Both `now` and the result are RFC 3339 timestamps. */
export const getRetentionCutoff = (now: string, days: number): string => new Date(Date.parse(now) - days * dayMs).toISOString()

/**
 * Returns true if the room was destroyed before the cutoff, has not been created again, and has no open operation. Retention removes all
 * data of such a room.
 */
export const isRoomExpired = (events: readonly RecordedEvent[], cutoff: string): boolean => {
  const { life, operations } = foldRoom(readRoomEvents(events, isRoomNotFound))
  return life?.status === 'destroyed' && life.updatedAt < cutoff && !operations.some(isOperationOpen)
}

/** Finds a room's earlier lives (creation to destruction) that ended before the cutoff. The most recent life is never included. */
export const findExpiredLivesInStream = (events: readonly RecordedEvent[], cutoff: string): ExpiredRoomLives | undefined =>
  findExpiredRoomLives(readRoomEvents(events, isRoomNotFound), cutoff)

const isOlderThan = ({ metadata: { occurredAt, recordedAt } }: RecordedEvent, cutoff: string): boolean =>
  [occurredAt, recordedAt].some((time) => typeof time === 'string' && time < cutoff)

const isExpiredStoredCallback = (event: RecordedEvent, cutoff: string): boolean =>
  !event.stream.startsWith(roomStreamPrefix) && storedCallbackTypes.has(event.type) && isOlderThan(event, cutoff)

const hasFact = async (log: EventLog, roomId: string): Promise<boolean> => {
  for await (const event of withoutForeignEvents(log).readStream(toRoomStreamName(roomId))) {
    if (isFact(event)) {
      return true
    }
  }
  return false
}

/**
 * Creates a predicate for callbacks that expire individually, based on their age. Seat and presence events normally expire with their room.
 * They expire individually if the ledger does not know the room, as with a conference room.
 */
const createExpiredCallbackTest = (log: EventLog, cutoff: string) => {
  const isKnownByStream = new Map<string, boolean>()
  return async (event: RecordedEvent): Promise<boolean> => {
    const { stream } = event
    if (!stream.startsWith(onAirStreamPrefix)) {
      return isExpiredStoredCallback(event, cutoff)
    }
    if (!isOnAirEventType(event.type) || !isOlderThan(event, cutoff)) {
      return false
    }
    const isKnown = isKnownByStream.get(stream) ?? (await hasFact(log, parseOnAirStreamName(stream)))
    isKnownByStream.set(stream, isKnown)
    return !isKnown
  }
}

/** Reads the log in the background, and ends early if the signal is aborted. */
async function* scanLog(log: EventLog, prefixes: readonly string[], after: bigint, signal: AbortSignal): AsyncGenerator<RecordedEvent> {
  let scanned = 0
  for await (const event of log.readAll({ after, prefixes })) {
    if (signal.aborted) {
      return
    }
    yield event
    scanned += 1
    if (scanned % eventsPerYield === 0) {
      await yieldToEventLoop()
    }
  }
}

/**
 * Reads up to `limit` expired callbacks, starting after a log position. It covers only callbacks that expire by their own age rather than
 * with a room.
 */
export const readExpiredCallbacks = async (
  log: EventLog,
  cutoff: string,
  { after, limit, signal }: { readonly after: bigint; readonly limit: number; readonly signal: AbortSignal },
): Promise<readonly RecordedEvent[]> => {
  const events: RecordedEvent[] = []
  const isExpiredCallback = createExpiredCallbackTest(log, cutoff)
  for await (const event of scanLog(log, [allowlistedCallbackStreamPrefix, quarantinePrefix, onAirStreamPrefix], after, signal)) {
    if ((await isExpiredCallback(event)) && events.push(event) === limit) {
      break
    }
  }
  return events
}

/**
 * Finds the data that only `RETENTION_SCOPE=all` removes. If the signal is aborted, the result covers only part of the log.
 * @returns The number of expired lives (creation to destruction) in each room stream, and the number of expired callbacks.
 * @throws StoreUnavailableError
 */
export const findExpiredLivesAndCallbacks = async (log: EventLog, cutoff: string, signal: AbortSignal) => {
  const livesByStream = new Map<string, number>()
  const checkedStreams = new Set<string>()
  const isExpiredCallback = createExpiredCallbackTest(log, cutoff)
  let callbacks = 0
  for await (const event of scanLog(log, callbackStreams, -1n, signal)) {
    const { stream, type } = event
    if (await isExpiredCallback(event)) {
      callbacks += 1
    }
    // A room's life ends with `RoomDestroyed`. If that callback was lost, the life ends with the next `RoomCreated`.
    const mayEndLife = stream.startsWith(roomStreamPrefix) && (type === 'RoomDestroyed' || type === 'RoomCreated')
    if (!mayEndLife || checkedStreams.has(stream) || !isOlderThan(event, cutoff)) {
      continue
    }
    checkedStreams.add(stream)
    const events = await readWholeStream(log, stream)
    const expiredLives = findExpiredLivesInStream(events, cutoff)
    if (expiredLives && !isRoomExpired(events, cutoff)) {
      livesByStream.set(stream, expiredLives.count)
    }
  }
  return { livesByStream, callbacks }
}
