import { emptiedEventType, toRoomStreamName } from '#room'
import { getSaltPrefix, readFirstOwnEvent, StreamCache, type EventLog, type RecordedEvent } from '#store'
import { restoreMarksStream, roomMovesStream } from '../common/history-marks.js'
import { erasureJournalStream } from '../rewrite/rewrite-journal.js'

/** Identifies a state of a room, as its `ETag` does. */
export interface RoomVersion {
  /** The revision of the room's most recently recorded fact. */
  readonly revision: number
  /** A hexadecimal string. Undefined in the first generation, in which no other fact can have had this revision. */
  readonly generation: string | undefined
}

const maxCachedRooms = 15_000

const toGeneration = (event: RecordedEvent): string => Buffer.from(getSaltPrefix(event), 'base64').toString('hex', 0, 4)

/**
 * A revision can repeat if its fact was recorded after a restore, or if its stream began after retention or an erasure freed a room ID.
 * The generation is then the public part of the fact's random salt. A counter would not work, because a restore can lose it too.
 */
const readGeneration = async (log: EventLog, stream: string, revision: number): Promise<string | undefined> => {
  const markStreams = [restoreMarksStream, roomMovesStream, erasureJournalStream]
  const [restore, move, rewrite] = await Promise.all(markStreams.map((name) => readFirstOwnEvent(log, name)))
  const [fact, ...laterEvents] = restore || move || rewrite ? await Array.fromAsync(log.readStream(stream, { from: revision })) : []
  if (!fact) {
    return undefined
  }
  // If the most recently recorded facts were late and have expired, the room is back at this revision, but with a higher life.
  const lastEmptied = laterEvents.findLast(({ type }) => type === emptiedEventType)
  if (lastEmptied) {
    return toGeneration(lastEmptied)
  }
  const isAfterRestore = restore && fact.position > restore.position
  const beganAfterMove = move && ((await readFirstOwnEvent(log, stream)) ?? fact).position > move.position
  return isAfterRestore || beganAfterMove ? toGeneration(fact) : undefined
}

/** The returned function can throw StoreUnavailableError. */
export const createGenerationReader = (log: EventLog): ((roomId: string, revision: number) => Promise<string | undefined>) => {
  const cache = new StreamCache<RoomVersion>({ invalidation: log.invalidation, maxSize: maxCachedRooms, sizeOf: () => 1 })
  return async (roomId, revision) => {
    const cached = cache.get(roomId)
    if (cached?.revision === revision) {
      return cached.generation
    }
    const source = { stream: toRoomStreamName(roomId), version: cache.version }
    const generation = await readGeneration(log, source.stream, revision)
    cache.set(roomId, { revision, generation }, source)
    return generation
  }
}
