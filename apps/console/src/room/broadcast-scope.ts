import type { Schemas } from '../api/client.js'
import { createBroadcastFinder } from './broadcast-finder.js'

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

/** @param owners The room's whole owner trail, oldest first. It lacks any broadcast whose owner is unknown. */
export const createBroadcastScope = (owners: readonly Owner[], life: number, latestLife: number): BroadcastScope => {
  const finder = createBroadcastFinder(owners, latestLife)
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
        return (fact?.life ?? finder.findByRequestTime(request.occurredAt)) === life
      })
    },
    includesOperation: (operation) => finder.findByOperation(operation) === life,
  }
}

const shiftTime = (time: string | null | undefined, offsetMs: number): string | undefined =>
  time ? new Date(Date.parse(time) + offsetMs).toISOString() : undefined
