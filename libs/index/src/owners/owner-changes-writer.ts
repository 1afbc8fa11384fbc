import type { DatabaseSync } from 'node:sqlite'
import { packJson, packTime } from '#index/projectors'
import { selectOwnerChanges, withRejectedCommand, type Operation, type OwnerChange, type OwnerTrailItem } from '#room'
import { parseViewColumn } from '../common/paging.js'
import type { RoomChange } from '../common/room-change.js'

/** A room's owner trail before and after a batch of events. */
interface TrailChange {
  readonly before: readonly OwnerTrailItem[]
  readonly after: readonly OwnerTrailItem[]
}

/** Maintains the `owner_changes` table. Call it after the room's operations are written, because it reads the requester from them. */
export const createOwnerChangesWriter = (db: DatabaseSync) => {
  const selectOperation = db.prepare('SELECT view FROM operations WHERE operation_id = ? AND room_id = ?')
  const upsertRow = db.prepare(
    `INSERT OR REPLACE INTO owner_changes (
       room_id, at, sequence, life, revision, from_account, to_account, actor, requested_by, on_behalf_of, requester_name, initiator, view
     )
     VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  )
  // Usually, only the end of the owner's period changes. Unlike the upsert, this statement leaves the table's indexes alone.
  const updateView = db.prepare(
    `UPDATE owner_changes SET view = ? WHERE room_id = ? AND at = ? AND sequence = ?
     AND (life, revision, +from_account, +to_account, +actor, +requested_by, +on_behalf_of, +requester_name, +initiator) IS (?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  )
  const deleteRow = db.prepare('DELETE FROM owner_changes WHERE room_id = ? AND at = ? AND sequence = ?')
  const selectLastSequence = db.prepare('SELECT max(sequence) AS sequence FROM owner_changes WHERE room_id = ? AND at = ?')

  const write = (roomId: string, found: OwnerChange, sequence: number, hasRow = true): void => {
    const row = found.operationId === undefined ? undefined : selectOperation.get(found.operationId, roomId)
    const linked = row && parseViewColumn<Operation>(row)
    // A compacted state may lack the operation.
    const change = linked?.status === 'rejected' ? withRejectedCommand(found) : found
    const { at, life, revision, from, to, actor, operationId, initiator } = change
    const operation = operationId === undefined ? undefined : linked
    const requestedBy = operation?.requestedBy
    const { reason, reasonErased } = operation ?? {}
    const view = packJson({ roomId, roomName: null, ...change, requestedBy, reason: reason ?? undefined, reasonErased })
    const people = [from, to, actor.id, requestedBy?.id ?? null, requestedBy?.onBehalfOf ?? null, requestedBy?.name ?? null]
    const columns = [roomId, packTime(at), sequence, life, revision, ...people, initiator]
    if (!hasRow || updateView.run(view, ...columns).changes === 0) {
      upsertRow.run(...columns, view)
    }
  }

  return ({ roomId, state }: RoomChange, trail: TrailChange): void => {
    const compactedUntil = state.snapshot?.until ?? ''
    const before = splitAtSnapshot(trail.before, compactedUntil)
    const after = splitAtSnapshot(trail.after, compactedUntil)
    if (after.lastCompacted && !isSameChange(before.lastCompacted, after.lastCompacted)) {
      write(roomId, after.lastCompacted, Number(selectLastSequence.get(roomId, packTime(after.lastCompacted.at))?.['sequence']))
    }
    for (const [at, changes] of before.recentByTime) {
      for (let sequence = after.recentByTime.get(at)?.length ?? 0; sequence < changes.length; sequence += 1) {
        deleteRow.run(roomId, packTime(at), sequence)
      }
    }
    for (const [at, changes] of after.recentByTime) {
      for (const [sequence, change] of changes.entries()) {
        if (!isSameChange(before.recentByTime.get(at)?.[sequence], change)) {
          write(roomId, change, sequence, before.recentByTime.has(at))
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
  a?.revision === b.revision && a.from === b.from && a.late === b.late && a.initiator === b.initiator && isSameOwnership(a, b)

/** Compares two versions of the ownership period that one event started. */
export const isSameOwnership = (a: OwnerTrailItem, b: OwnerTrailItem): boolean =>
  a.life === b.life &&
  a.link === b.link &&
  a.possible === b.possible &&
  a.timeSource === b.timeSource &&
  a.sinceWithin?.by === b.sinceWithin?.by &&
  a.until === b.until &&
  a.sinceWithin?.after === b.sinceWithin?.after &&
  a.untilWithin?.after === b.untilWithin?.after &&
  a.untilWithin?.by === b.untilWithin?.by
