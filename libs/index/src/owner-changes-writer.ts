import type { DatabaseSync } from 'node:sqlite'
import { selectOwnerChanges, type Operation, type OwnerChange, type OwnerTrailItem } from '#room'
import { parseViewColumn } from './paging.js'
import type { RoomChange } from './room-change.js'

/** A room's owner trail before and after a batch of events. */
interface TrailChange {
  readonly before: readonly OwnerTrailItem[]
  readonly after: readonly OwnerTrailItem[]
}

/** Maintains the `owner_changes` table. Call it after the room's operations are written, because it reads the requester from them. */
export const createOwnerChangesWriter = (db: DatabaseSync) => {
  const selectOperation = db.prepare('SELECT view FROM operations WHERE operation_id = ? AND room_id = ?')
  const upsertRow = db.prepare('INSERT OR REPLACE INTO owner_changes VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)')
  const deleteRow = db.prepare('DELETE FROM owner_changes WHERE room_id = ? AND at = ? AND sequence = ?')
  const selectLastSequence = db.prepare('SELECT max(sequence) AS sequence FROM owner_changes WHERE room_id = ? AND at = ?')

  const write = (roomId: string, change: OwnerChange, sequence: number): void => {
    const { at, life, from, to, actor, operationId } = change
    const row = operationId === undefined ? undefined : selectOperation.get(operationId, roomId)
    const operation = row && parseViewColumn<Operation>(row)
    const requestedBy = operation?.requestedBy
    const view = JSON.stringify({ roomId, roomName: null, ...change, requestedBy, reason: operation?.reason ?? undefined })
    upsertRow.run(roomId, at, sequence, life, from, to, actor.id, requestedBy?.id ?? null, requestedBy?.onBehalfOf ?? null, view)
  }

  return ({ roomId, state }: RoomChange, trail: TrailChange): void => {
    const compactedUntil = state.snapshot?.until ?? ''
    const before = splitAtSnapshot(trail.before, compactedUntil)
    const after = splitAtSnapshot(trail.after, compactedUntil)
    if (after.lastCompacted && !isSameChange(before.lastCompacted, after.lastCompacted)) {
      write(roomId, after.lastCompacted, Number(selectLastSequence.get(roomId, after.lastCompacted.at)?.['sequence']))
    }
    for (const [at, changes] of before.recentByTime) {
      for (let sequence = after.recentByTime.get(at)?.length ?? 0; sequence < changes.length; sequence += 1) {
        deleteRow.run(roomId, at, sequence)
      }
    }
    for (const [at, changes] of after.recentByTime) {
      for (const [sequence, change] of changes.entries()) {
        if (!isSameChange(before.recentByTime.get(at)?.[sequence], change)) {
          write(roomId, change, sequence)
        }
      }
    }
  }
}

/**
 * The trail of a compacted room has holes before the end of its snapshot, so those rows must stay as they are. The exception is the last
 * one, because a new event can end that owner's period.
 */
const splitAtSnapshot = (trail: readonly OwnerTrailItem[], compactedUntil: string) => {
  const changes = selectOwnerChanges(trail)
  const recent = changes.filter(({ at }) => at > compactedUntil)
  return { lastCompacted: changes.at(-recent.length - 1), recentByTime: Map.groupBy(recent, ({ at }) => at) }
}

/** Compares the event, and the fields that depend on other events. */
const isSameChange = (a: OwnerChange | undefined, b: OwnerChange): boolean =>
  a?.revision === b.revision &&
  a.life === b.life &&
  a.link === b.link &&
  a.from === b.from &&
  a.late === b.late &&
  a.until === b.until &&
  a.sinceWithin?.after === b.sinceWithin?.after &&
  a.untilWithin?.after === b.untilWithin?.after &&
  a.untilWithin?.by === b.untilWithin?.by
