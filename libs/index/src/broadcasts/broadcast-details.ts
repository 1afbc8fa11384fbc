import type { DatabaseSync } from 'node:sqlite'
import { packTime } from '#index/projectors'
import type { AccountOwnership, OnAirPeriod, Ownership } from '#room'
import { ownerChangeView, toOwnerChange, type IndexedOwnerChange } from '../owners/owner-changes.js'
import { parseViewColumn } from '../common/paging.js'
import { broadcastViewColumns, parseBroadcast } from '../on-air/settled-periods.js'

/** The items of other lists that belong to one broadcast. */
export interface BroadcastDetails {
  readonly ownerships: readonly AccountOwnership[]
  readonly ownerChanges: readonly IndexedOwnerChange[]
  readonly onAirPeriods: readonly OnAirPeriod[]
}

export const createBroadcastDetailsReader = (db: DatabaseSync) => {
  const selectOwnerships = db.prepare(
    'SELECT account, view FROM ownerships WHERE room_id = ? AND life = ? ORDER BY account, since, event_id',
  )
  const selectOwnerChanges = db.prepare(
    `SELECT ${ownerChangeView} FROM owner_changes WHERE room_id = ? AND life = ? AND at BETWEEN ? AND ? ORDER BY at, sequence`,
  )
  const selectBroadcast = db.prepare(`SELECT ${broadcastViewColumns} FROM broadcasts WHERE room_id = ? AND life = ?`)
  const readBroadcastDetails = (roomId: string, life: number): BroadcastDetails => {
    const ownerships = selectOwnerships
      .all(roomId, life)
      .map((row) => ({ account: String(row['account']), ...parseViewColumn<Ownership>(row) }))
    // Every owner change starts an ownership, so these times limit the search to the broadcast's rows.
    const starts = ownerships.flatMap(({ since, sinceWithin }) => since ?? sinceWithin?.by ?? []).toSorted()
    return {
      ownerships,
      ownerChanges: selectOwnerChanges.all(roomId, life, packTime(starts[0] ?? ''), packTime(starts.at(-1) ?? '')).map(toOwnerChange),
      onAirPeriods: selectBroadcast.all(roomId, life).flatMap((row) => parseBroadcast(row).onAirPeriods ?? []),
    }
  }
  return { readBroadcastDetails }
}
