import { forEachWithoutBlocking, mapWithoutBlocking } from '#async'
import { isFact, iterateRoomTimeline, summarizeFact, toInMemoryFact, toRoomEvent } from '#room'
import type { RecordedEvent } from '#store'

export interface RoomOwnership {
  readonly hasOwnedRoom: boolean
  /** True if the room has had a broadcast with known owners, none of whom was the account. */
  readonly hasOthersBroadcasts: boolean
  /** The IDs of the events from every broadcast (one life of the room) in which the account was the only owner. */
  readonly soleOwnerEventIds: ReadonlySet<string>
}

/**
 * Determines whether an account has ever owned a room, and during which broadcasts it was the only owner.
 * @param events All events of the room's stream.
 */
export const analyzeOwnership = async (events: readonly RecordedEvent[], isAccount: (owner: string) => boolean): Promise<RoomOwnership> => {
  const roomEvents = await mapWithoutBlocking(events, toRoomEvent)
  const facts = await mapWithoutBlocking(roomEvents.filter(isFact), toInMemoryFact)
  const summarized = await mapWithoutBlocking(facts, (fact) => ({ fact, summary: summarizeFact(fact) }))
  const timeline = await mapWithoutBlocking(iterateRoomTimeline(summarized), (entry) => entry)

  const ownedLives = new Set<number>()
  const isSoleOwnerByLife = new Map<number, boolean>()
  await forEachWithoutBlocking(timeline, ({ summary, life, afterDestroy }) => {
    const owners = [summary.from, summary.to].filter((owner) => owner !== undefined)
    if (owners.some(isAccount)) {
      ownedLives.add(life)
    }
    if (owners.length > 0 && !afterDestroy) {
      isSoleOwnerByLife.set(life, isSoleOwnerByLife.get(life) !== false && owners.every(isAccount))
    }
  })

  const soleOwnerEventIds = new Set<string>()
  const lifeByOperationId = new Map<string | undefined, number>()
  await forEachWithoutBlocking(timeline, ({ fact, life }) => {
    lifeByOperationId.set(fact.metadata.operationId, life)
    if (isSoleOwnerByLife.get(life)) {
      soleOwnerEventIds.add(fact.id)
    }
  })

  // A request belongs to the same life of the room as the event that confirmed it. An unconfirmed update request belongs to the life that
  // was current when the request was recorded.
  await forEachWithoutBlocking(soleOwnerEventIds.size > 0 ? roomEvents : [], (event) => {
    if (event.type !== 'RoomUpdateRequested' && event.type !== 'RoomCreationRequested') {
      return
    }
    let life = lifeByOperationId.get(event.data.operationId)
    if (life === undefined && event.type === 'RoomUpdateRequested') {
      life = timeline.findLast(({ at }) => at <= event.metadata.recordedAt)?.life
    }
    if (life !== undefined && isSoleOwnerByLife.get(life)) {
      soleOwnerEventIds.add(event.id)
    }
  })
  const hasOthersBroadcasts = isSoleOwnerByLife.keys().some((life) => !ownedLives.has(life))
  return { hasOwnedRoom: ownedLives.size > 0, hasOthersBroadcasts, soleOwnerEventIds }
}
