/** Says which events belong in evidence. */
import { anyType } from '#audit'
import type { RoomLedger } from '#ledger'
import {
  buildBroadcasts,
  emptiedEventType,
  getTimeRangeOfLife,
  listEventIdsOfLives,
  onAirEventTypes,
  reviewEventType,
  roomEventTypes,
  toOnAirStreamName,
} from '#room'
import { readFirstOwnEvent, type EventStore } from '#store'
import type { GetEvidenceDto } from './get-evidence.dto.js'

/** @param needsRejections True if a rejection decides who made an owner change. Otherwise, it would disclose other commands for nothing. */
export const selectTypes = async (
  store: EventStore,
  { content, roomId, from, to }: GetEvidenceDto,
  needsRejections: boolean,
): Promise<string[] | undefined> => {
  if (content === 'owner-changes') {
    return ['OwnerChanged', 'OwnerChangeRequested', ...(needsRejections ? ['RequestRejected'] : [])]
  }
  const types = [...roomEventTypes, ...onAirEventTypes]
  if (roomId === undefined) {
    // A period would otherwise include the access log and viewers' stored callbacks, which an audit of rooms does not need.
    return (from ?? to) === undefined ? undefined : types
  }
  // The export of a room has on-air events only if its filter names them.
  const hasOnAirEvents = (await readFirstOwnEvent(store, toOnAirStreamName(roomId))) !== undefined
  return hasOnAirEvents ? [anyType, ...types, reviewEventType, emptiedEventType, 'LivesEmptied'] : undefined
}

/** Returns the IDs of the facts, commands, and on-air events of these broadcasts. */
export const listEventIdsOfBroadcasts = async (
  store: EventStore,
  ledger: RoomLedger,
  roomId: string,
  lives: ReadonlySet<number>,
): Promise<readonly string[]> => {
  const state = await ledger.load(roomId)
  const ranges = buildBroadcasts(roomId, state).flatMap((broadcast, index, all) => {
    const previousEnd = all[index - 1]?.endedAt ?? all[index - 1]?.endedWithin?.by
    return lives.has(broadcast.life) ? getTimeRangeOfLife({ ...broadcast, previousEnd }) : []
  })
  const eventIds = [...listEventIdsOfLives(state, lives)]
  for await (const { id, metadata } of store.readStream(toOnAirStreamName(roomId))) {
    const { occurredAt: at } = metadata
    if (typeof at === 'string' && ranges.some(({ from = '', to }) => from <= at && (to === undefined || at < to))) {
      eventIds.push(id)
    }
  }
  return eventIds
}
