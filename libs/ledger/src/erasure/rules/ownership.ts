import { mapWithoutBlocking } from '#async'
import { buildRoomTimeline, isFact, summarizeFact, toInMemoryFact, toRoomEvent } from '#room'
import type { RecordedEvent } from '#store'

export interface RoomOwnership {
  readonly hasOwnedRoom: boolean
  /** The IDs of the events from every broadcast (one life of the room) in which the account was the only owner. */
  readonly soleOwnerEventIds: ReadonlySet<string>
}

/**
 * Determines whether an account has ever owned a room, and during which broadcasts it was the only owner.
 * @param events All events of the room's stream.
 */
export const analyzeOwnership = async (events: readonly RecordedEvent[], isAccount: (owner: string) => boolean): Promise<RoomOwnership> => {
  const roomEvents = await mapWithoutBlocking(events, toRoomEvent)
  const timeline = buildRoomTimeline(await mapWithoutBlocking(roomEvents.filter(isFact), toInMemoryFact), summarizeFact)
  const listOwners = (entries: typeof timeline): readonly string[] =>
    entries.flatMap(({ summary }) => [summary.from, summary.to]).filter((owner) => owner !== undefined)

  const soleOwnerLives = new Set<number>()
  for (const [life, entries] of Map.groupBy(timeline, (entry) => entry.life)) {
    const owners = listOwners(entries.filter(({ afterDestroy }) => !afterDestroy))
    if (owners.length > 0 && owners.every(isAccount)) {
      soleOwnerLives.add(life)
    }
  }
  const soleOwnerEventIds = new Set(timeline.filter(({ life }) => soleOwnerLives.has(life)).map(({ fact }) => fact.id))

  // A request belongs to the same life of the room as the event that confirmed it. An unconfirmed update request belongs to the life that
  // was current when the request was recorded.
  const lifeByOperationId = new Map(timeline.map(({ fact, life }) => [fact.metadata.operationId, life]))
  for (const event of soleOwnerLives.size > 0 ? roomEvents : []) {
    if (event.type !== 'RoomUpdateRequested' && event.type !== 'RoomCreationRequested') {
      continue
    }
    let life = lifeByOperationId.get(event.data.operationId)
    if (life === undefined && event.type === 'RoomUpdateRequested') {
      life = timeline.findLast(({ at }) => at <= event.metadata.recordedAt)?.life
    }
    if (life !== undefined && soleOwnerLives.has(life)) {
      soleOwnerEventIds.add(event.id)
    }
  }
  return { hasOwnedRoom: listOwners(timeline).some(isAccount), soleOwnerEventIds }
}
