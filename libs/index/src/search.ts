import type { DatabaseSync } from 'node:sqlite'
import type { RoomView } from '#room'
import type { SearchResults } from './query-types.js'
import { textSearchCondition, normalizeForSearch } from './filters.js'
import { parseViewColumn } from './paging.js'

const [containsTextSql] = textSearchCondition('')

/** Builds the SQL that searches rooms by text. The sort order matches an index, so the scan stops as soon as it has enough rows. */
export const searchRoomsSql = (status: RoomView['status']): string => `
  SELECT room_id FROM rooms WHERE status = '${status}' AND ${containsTextSql} ORDER BY updated_at DESC LIMIT ?`

export const searchAccountsSql = `
  SELECT DISTINCT account FROM named_owners WHERE instr(account, ?) OR instr(upper(account), ?) LIMIT ?`

/** Creates the substring search over rooms and accounts. An exact match comes first, followed by active rooms. */
export const createSearchQueries = (db: DatabaseSync) => {
  const selectView = db.prepare('SELECT view FROM room_views WHERE room_id = ?')
  const searchActiveRooms = db.prepare(searchRoomsSql('active'))
  const searchDestroyedRooms = db.prepare(searchRoomsSql('destroyed'))
  const searchAccounts = db.prepare(searchAccountsSql)
  const selectExactAccount = db.prepare('SELECT account FROM named_owners WHERE account = ? LIMIT 1')
  const countOwnedRooms = db.prepare(`SELECT count(*) AS n FROM rooms WHERE owner = ? AND status = 'active'`)
  return {
    /** Returns up to `limit` rooms and up to `limit` accounts. */
    search: (text: string, limit: number): SearchResults => {
      const [, ...values] = textSearchCondition(text)
      const roomIds = new Set([text])
      for (const statement of [searchActiveRooms, searchDestroyedRooms]) {
        if (roomIds.size <= limit) {
          for (const row of statement.all(...values, limit)) {
            roomIds.add(String(row['room_id']))
          }
        }
      }
      const rooms = [...roomIds].flatMap((roomId) => selectView.all(roomId).map(parseViewColumn<RoomView>))
      const matchingAccounts = [...selectExactAccount.all(text), ...searchAccounts.all(text, normalizeForSearch(text), limit)].map((row) =>
        String(row['account']),
      )
      return {
        rooms: rooms.slice(0, limit).map(({ roomId, owner, status, info }) => ({ roomId, roomName: info.roomName ?? null, owner, status })),
        accounts: [...new Set(matchingAccounts)]
          .slice(0, limit)
          .map((account) => ({ account, activeRooms: Number(countOwnedRooms.get(account)?.['n']) })),
      }
    },
  }
}
