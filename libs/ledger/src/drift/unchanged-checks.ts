import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Observation, UnchangedRoomObservation } from '#room'

/**
 * The maximum number of cached rooms, at a few hundred bytes each. Evicting a room is safe. The only effect is that the next change that
 * reconciliation finds in that room is reported with a wider time range.
 */
const maxRooms = 100_000

/** A room ID can contain an account name, so the cache stores a hash and holds no personal data. */
const toKey = (roomId: string): string => hash('sha256', roomId, 'base64')

/**
 * Caches the last time that a reconciliation check found each room unchanged, because no event is written in that case. If a later check
 * finds a change, the cached time becomes the change's `occurredAfter`. For example, if a room is unchanged at 10:00 and has a new owner at
 * 10:05, the owner changed between those two times.
 */
export class UnchangedRoomCache {
  private readonly checks = new LRUCache<string, UnchangedRoomObservation>({ maxSize: maxRooms, sizeCalculation: () => 1 })

  get(roomId: string): UnchangedRoomObservation | undefined {
    return this.checks.get(toKey(roomId))
  }

  remember({ roomId, observedAt, owner, info = {} }: Observation): void {
    const fields = Object.entries({ ...info, owner }).flatMap(([field, value]) => (value === undefined ? [] : [field]))
    this.checks.set(toKey(roomId), { observedAt, fields })
  }
}
