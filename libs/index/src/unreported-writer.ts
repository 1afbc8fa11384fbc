import type { DatabaseSync } from 'node:sqlite'
import { latestAheadMs, unreportedChanges, type RecordedFact, type RoomState, type UnreportedChange } from '#room'
import { mayMoveOwnerships } from './ownerships.js'

/** Writes which changes no callback has reported, and when a callback last came. */
export const createUnreportedWriter = (db: DatabaseSync) => {
  const drop = db.prepare('DELETE FROM unreported_changes WHERE room_id = ? AND event_id = ?')
  const put = db.prepare('INSERT INTO unreported_changes VALUES (?, ?, ?, ?)')
  const heard = db.prepare('INSERT INTO callbacks_heard VALUES (1, ?) ON CONFLICT DO UPDATE SET at = max(at, excluded.at)')
  /** Of the states that are held in memory; they are the previous ones of the next batch. */
  const known = new WeakMap<RoomState, readonly UnreportedChange[]>()
  /** Of the callbacks that this process has seen in the log. */
  let heardAt = ''
  const changesOf = (state: RoomState, previous?: RoomState): readonly UnreportedChange[] => {
    const before = previous && known.get(previous)
    const changes = known.get(state) ?? (before && isUnaffected(before, previous, state) ? before : unreportedChanges(state))
    known.set(state, changes)
    return changes
  }
  return {
    /** @param previous the room as the rows show it so far; undefined when there are none */
    write: (roomId: string, state: RoomState, previous: RoomState | undefined): void => {
      const before = previous ? changesOf(previous) : []
      const changes = changesOf(state, previous)
      if (changes !== before && JSON.stringify(changes) !== JSON.stringify(before)) {
        for (const { eventId } of before) drop.run(roomId, eventId)
        for (const { eventId, recordedAt, isUnexplainedOwner } of changes) put.run(roomId, eventId, recordedAt, Number(isUnexplainedOwner))
      }
      for (const { metadata, backfilled } of addedTo(previous, state))
        if (metadata.source === 'callback' && !backfilled && metadata.recordedAt > heardAt) heardAt = metadata.recordedAt
    },
    /** To be called once a batch. */
    writeHeard: (): void => {
      if (heardAt !== '') heard.run(heardAt)
    },
  }
}

/** Whether the facts before are the same, and in the same places. */
const isExtended = ({ sorted: before }: RoomState, { sorted }: RoomState): boolean => sorted[before.length - 1] === before.at(-1)

/** The facts that were recorded since. */
const addedTo = (previous: RoomState | undefined, state: RoomState): readonly RecordedFact[] => {
  if (previous && isExtended(previous, state)) return state.sorted.slice(previous.sorted.length)
  return state.sorted.filter(({ revision }) => revision > (previous?.factRevision ?? -1))
}

/** Facts that come in their order, by callbacks, concern no change that was found a while before, unless they tell of owners. */
const isUnaffected = (before: readonly UnreportedChange[], previous: RoomState, state: RoomState): boolean => {
  if (!isExtended(previous, state) || mayMoveOwnerships(previous, state)) return false
  const added = addedTo(previous, state)
  if (added.some(({ metadata }) => metadata.source === 'reconciliation')) return false
  const from = Date.parse(added[0]?.metadata.occurredAt ?? '')
  return (
    before.length === 0 ||
    (state.operations === previous.operations && before.every(({ recordedAt }) => from - Date.parse(recordedAt) > latestAheadMs))
  )
}
