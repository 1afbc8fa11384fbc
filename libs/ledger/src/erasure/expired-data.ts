import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { isRoomNotFound } from '#live-engine'
import { findExpiredLives, foldRoom, isOperationOpen, readRoomEvents, roomStreamPrefix, type ExpiredLives } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { allowlistedCallbackStreamPrefix, callbackStreams, quarantinePrefix } from '../streams.js'
import { readWholeStream } from './own-events.js'

const dayMs = 24 * 3_600_000
/** A scan yields to the event loop after this many events. */
const eventsPerYield = 200
const storedCallbackTypes = new Set(['CallbackKept', 'CallbackQuarantined', 'CallbackReplayed'])

/** Returns the time before which data has expired. Both `now` and the result are RFC 3339 timestamps. */
export const getRetentionCutoff = (now: string, days: number): string => new Date(Date.parse(now) - days * dayMs).toISOString()

/** True if the room's last life ended before the cutoff and no operation is open. Retention empties such a room completely. */
export const isRoomExpired = (events: readonly RecordedEvent[], cutoff: string): boolean => {
  const { life, operations } = foldRoom(readRoomEvents(events, isRoomNotFound))
  return life?.status === 'destroyed' && life.updatedAt < cutoff && !operations.some(isOperationOpen)
}

/** Finds the expired lives among the events of a room's stream. The room's last life is never included. */
export const findExpiredLivesIn = (events: readonly RecordedEvent[], cutoff: string): ExpiredLives | undefined =>
  findExpiredLives(readRoomEvents(events, isRoomNotFound), cutoff)

const isOlderThan = ({ metadata: { occurredAt, recordedAt } }: RecordedEvent, cutoff: string): boolean =>
  [occurredAt, recordedAt].some((time) => typeof time === 'string' && time < cutoff)

const isExpiredCallback = (event: RecordedEvent, cutoff: string): boolean =>
  !event.stream.startsWith(roomStreamPrefix) && storedCallbackTypes.has(event.type) && isOlderThan(event, cutoff)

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

/** Reads up to `limit` kept and quarantined callbacks that were received before the cutoff, starting after a log position. */
export const readExpiredCallbacks = async (
  log: EventLog,
  cutoff: string,
  { after, limit, signal }: { readonly after: bigint; readonly limit: number; readonly signal: AbortSignal },
): Promise<readonly RecordedEvent[]> => {
  const events: RecordedEvent[] = []
  for await (const event of scanLog(log, [allowlistedCallbackStreamPrefix, quarantinePrefix], after, signal)) {
    if (isExpiredCallback(event, cutoff) && events.push(event) === limit) {
      break
    }
  }
  return events
}

/**
 * Finds the data that only `RETENTION_SCOPE=all` removes. If the signal is aborted, the result covers only a part of the log.
 * @returns the number of expired lives by room stream, and the number of expired callbacks
 * @throws StoreUnavailableError
 */
export const findDataBeyondDefaultScope = async (log: EventLog, cutoff: string, signal: AbortSignal) => {
  const livesByStream = new Map<string, number>()
  const checkedStreams = new Set<string>()
  let callbacks = 0
  for await (const event of scanLog(log, callbackStreams, -1n, signal)) {
    const { stream, type } = event
    if (isExpiredCallback(event, cutoff)) {
      callbacks += 1
    }
    // A life ends with a destroy event or, if that was lost, with the next create event.
    const mayEndLife = stream.startsWith(roomStreamPrefix) && (type === 'RoomDestroyed' || type === 'RoomCreated')
    if (!mayEndLife || checkedStreams.has(stream) || !isOlderThan(event, cutoff)) {
      continue
    }
    checkedStreams.add(stream)
    const events = await readWholeStream(log, stream)
    const expiredLives = findExpiredLivesIn(events, cutoff)
    if (expiredLives && !isRoomExpired(events, cutoff)) {
      livesByStream.set(stream, expiredLives.count)
    }
  }
  return { livesByStream, callbacks }
}
