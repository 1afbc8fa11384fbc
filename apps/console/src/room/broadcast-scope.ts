import type { Schemas } from '../api/client.js'

type Owner = Schemas['OwnersItem']
type Entry = Schemas['RoomHistoryItem']
type Operation = Schemas['Operation']

/** A request precedes its fact, an outcome can follow it, and both are timed by our clock instead of the vendor's. */
const marginMs = 300_000

/** Limits a room's history and operations to one broadcast. The API filters them only by time. */
export interface BroadcastScope {
  readonly life: number
  /** The time range to request. It can also contain parts of the neighboring broadcasts. */
  readonly range: { readonly from: string | undefined; readonly to: string | undefined }
  readonly selectEntries: (entries: readonly Entry[]) => readonly Entry[]
  readonly includesOperation: (operation: Operation) => boolean
}

/**
 * An operation belongs to the broadcast of the fact that confirmed it. Without such a fact, it belongs to the last broadcast that had begun
 * when it was requested.
 * @param owners The room's whole owner trail, oldest first. It lacks any broadcast whose owner is unknown.
 */
export const createBroadcastScope = (owners: readonly Owner[], life: number, latestLife: number): BroadcastScope => {
  const startMs = findStartMs(owners, life)
  const nextStartMs = life < latestLife ? findStartMs(owners, life + 1) : Infinity
  const includesTime = (time: string): boolean => Date.parse(time) >= startMs && Date.parse(time) < nextStartMs
  const livesByEvent = new Map(owners.map((owner) => [owner.eventId, owner.life]))
  const previousOwner = owners.findLast((owner) => owner.life < life)
  const nextOwner = owners.find((owner) => owner.life > life)
  return {
    life,
    range: {
      from: shiftTime(previousOwner?.until ?? previousOwner?.untilWithin?.after, -marginMs),
      to: shiftTime(nextOwner?.since ?? nextOwner?.sinceWithin?.by, marginMs),
    },
    selectEntries: (entries) => {
      const entriesByOperation = Map.groupBy(entries, ({ operationId }) => operationId)
      return entries.filter((entry) => {
        if (entry.life !== null) {
          return entry.life === life
        }
        const related = entriesByOperation.get(entry.operationId)!
        const fact = related.find((other) => other.life !== null)
        const request = related.find(({ type }) => type.endsWith('Requested')) ?? entry
        return fact ? fact.life === life : includesTime(request.occurredAt)
      })
    },
    includesOperation: ({ confirmation, requestedAt }) => {
      if (confirmation && livesByEvent.has(confirmation.eventId)) {
        return livesByEvent.get(confirmation.eventId) === life
      }
      // A check can confirm an operation much later, even during the next broadcast.
      return includesTime(confirmation?.source === 'callback' ? confirmation.occurredAt : requestedAt)
    },
  }
}

/** Returns the first millisecond that belongs to a broadcast. The time between two broadcasts belongs to the earlier one. */
const findStartMs = (owners: readonly Owner[], life: number): number => {
  if (life === 1) {
    return -Infinity
  }
  const firstOwner = owners.find((owner) => owner.life === life)
  const previousOwner = owners.findLast((owner) => owner.life < life)
  const start = firstOwner?.since ?? firstOwner?.sinceWithin?.after
  const previousEnd = previousOwner?.until ?? previousOwner?.untilWithin?.by
  return Math.max(start ? Date.parse(start) : -Infinity, previousEnd ? Date.parse(previousEnd) + 1 : -Infinity)
}

const shiftTime = (time: string | null | undefined, offsetMs: number): string | undefined =>
  time ? new Date(Date.parse(time) + offsetMs).toISOString() : undefined
