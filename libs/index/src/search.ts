import type { DatabaseSync } from 'node:sqlite'
import type { RoomView } from '#room'
import type { SearchResults } from './query-types.js'
import { textSearchCondition, normalizeForSearch } from './filters.js'
import { parseViewColumn } from './paging.js'

const [containsIt] = textSearchCondition('')

/** In the order of an index: the search ends with the last row that is wanted. */
export const searchRoomsSql = (status: RoomView['status']): string => `
  SELECT room_id FROM rooms WHERE status = '${status}' AND ${containsIt} ORDER BY updated_at DESC LIMIT ?`

export const searchAccountsSql = `
  SELECT DISTINCT account FROM named_owners WHERE instr(account, ?) OR instr(upper(account), ?) LIMIT ?`

/** Finds by a part of what somebody remembers. What the text names exactly comes first, then rooms that are active. */
export const createSearch = (db: DatabaseSync) => {
  const view = db.prepare('SELECT view FROM room_views WHERE room_id = ?')
  const active = db.prepare(searchRoomsSql('active'))
  const destroyed = db.prepare(searchRoomsSql('destroyed'))
  const accounts = db.prepare(searchAccountsSql)
  const named = db.prepare('SELECT account FROM named_owners WHERE account = ? LIMIT 1')
  const owned = db.prepare(`SELECT count(*) AS n FROM rooms WHERE owner = ? AND status = 'active'`)
  return {
    /** Rooms and accounts. @param limit of each */
    search: (text: string, limit: number): SearchResults => {
      const [, ...values] = textSearchCondition(text)
      const roomIds = new Set([text])
      for (const statement of [active, destroyed]) {
        if (roomIds.size <= limit) {
          for (const row of statement.all(...values, limit)) {
            roomIds.add(String(row['room_id']))
          }
        }
      }
      const rooms = [...roomIds].flatMap((roomId) => view.all(roomId).map(parseViewColumn<RoomView>))
      const found = [...named.all(text), ...accounts.all(text, normalizeForSearch(text), limit)].map((row) => String(row['account']))
      return {
        rooms: rooms.slice(0, limit).map(({ roomId, owner, status, info }) => ({ roomId, roomName: info.roomName ?? null, owner, status })),
        accounts: [...new Set(found)].slice(0, limit).map((account) => ({ account, activeRooms: Number(owned.get(account)?.['n']) })),
      }
    },
  }
}
