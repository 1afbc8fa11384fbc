import type { DatabaseSync } from 'node:sqlite'
import { packTime } from '#index/projectors'
import type { OnAirEvent, RoomEventMetadata } from '#room'
import { parseViewColumn } from '../common/paging.js'

/** `timeSource` and `claimedAt` are present only if the event is dated by its time of receipt. */
export type IndexedOnAirEvent = OnAirEvent & { readonly metadata: Partial<Pick<RoomEventMetadata, 'timeSource' | 'claimedAt'>> }

export type OnAirHistoryQuery =
  /** Selects the events that occurred at or after this time. */
  | { readonly since: string }
  /** Selects the events that could be duplicates of a callback. See `getOnAirRetryKey`. */
  | { readonly retryKeys: readonly string[] }

/** Lets the ledger look up a room's older on-air events, so that it does not have to read or cache the whole stream. */
export const createOnAirHistoryReader = (db: DatabaseSync) => {
  const selectHead = db.prepare('SELECT revision, position FROM on_air_streams WHERE room_id = ?')
  const selectSeatHolders = db.prepare(`SELECT account FROM participants WHERE room_id = ? AND role = 'seat'`)
  const selectSince = db.prepare('SELECT view FROM on_air_events WHERE room_id = ? AND occurred_at >= ?')
  const selectByRetryKey = db.prepare(`
    SELECT view FROM on_air_events WHERE room_id = :roomId AND occurred_at = :time UNION ALL
    SELECT view FROM on_air_events INDEXED BY on_air_events_by_retry_key WHERE room_id = :roomId AND retry_key = :key`)
  const getHead = (roomId: string) => {
    const row = selectHead.get(roomId)
    return row && { revision: Number(row['revision']), position: BigInt(String(row['position'])) }
  }
  return {
    /** Returns the last indexed event of the room's on-air stream. */
    getHead,
    listSeatHolders: (roomId: string): readonly string[] => selectSeatHolders.all(roomId).map(({ account }) => String(account)),
    /** Returns undefined if the index has not reached `minRevision`, as during a rebuild. */
    findEvents: (roomId: string, minRevision: number, query: OnAirHistoryQuery): readonly IndexedOnAirEvent[] | undefined => {
      if ((getHead(roomId)?.revision ?? -1) < minRevision) {
        return undefined
      }
      const rows =
        'since' in query
          ? selectSince.all(roomId, packTime(query.since))
          : query.retryKeys.flatMap((key) => selectByRetryKey.all({ roomId, key, time: packTime(key) }))
      return rows.map(parseViewColumn<IndexedOnAirEvent>)
    },
  }
}
export type OnAirHistoryReader = ReturnType<typeof createOnAirHistoryReader>
