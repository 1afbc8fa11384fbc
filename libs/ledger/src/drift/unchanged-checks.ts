import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Observation, UnchangedCheck } from '#room'

/** An entry takes a few hundred bytes. An evicted entry only widens the bounds of the room's next unreported change. */
const maxRooms = 100_000

/** A room ID can contain an account name, so the cache stores a hash and holds no personal data. */
const toKey = (roomId: string): string => hash('sha256', roomId, 'base64')

/**
 * Caches each room's latest reconciliation check that found no change. Such a check writes no event. Its time becomes durable as
 * the `occurredAfter` of the change that a later check finds.
 */
export class UnchangedCheckCache {
  private readonly checks = new LRUCache<string, UnchangedCheck>({ maxSize: maxRooms, sizeCalculation: () => 1 })

  get(roomId: string): UnchangedCheck | undefined {
    return this.checks.get(toKey(roomId))
  }

  remember({ roomId, observedAt, owner, info = {} }: Observation): void {
    const fields = Object.entries({ ...info, owner }).flatMap(([field, value]) => (value === undefined ? [] : [field]))
    this.checks.set(toKey(roomId), { observedAt, fields })
  }
}
