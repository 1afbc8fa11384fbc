import type { DatabaseSync } from 'node:sqlite'
import type { Operation, RoomView } from '#room'
import type { SearchResults } from './common/query-types.js'
import { foldText } from '#formats'
import { textSearchCondition } from './common/filters.js'
import { parseViewColumn } from './common/paging.js'

/** Builds the SQL that searches rooms by text. The sort order matches an index, so the scan stops as soon as it has enough rows. */
export const searchRoomsSql = (status: RoomView['status'], text = ''): string => `
  SELECT room_id FROM rooms WHERE status = '${status}' AND ${textSearchCondition(text)[0]} ORDER BY updated_at DESC LIMIT ?`

export const searchAccountsSql = `
  SELECT DISTINCT account FROM named_owners WHERE instr(account, ?) OR instr(upper(account), ?) LIMIT ?`

/** Creates the substring search over rooms and accounts. An exact match comes first, followed by active rooms. */
export const createSearchQueries = (db: DatabaseSync) => {
  const selectView = db.prepare('SELECT view FROM room_views WHERE room_id = ?')
  const searchAccounts = db.prepare(searchAccountsSql)
  const searchPeople = db.prepare('SELECT person AS account FROM people WHERE instr(person, ?) OR instr(upper(person), ?) LIMIT ?')
  const selectExactAccount = db.prepare(
    'SELECT account FROM named_owners WHERE account = :text UNION ALL SELECT person FROM people WHERE person = :text LIMIT 1',
  )
  const searchReasons = db.prepare(
    `SELECT operation_id AS operationId, room_id AS roomId FROM operations INDEXED BY operation_reasons
     WHERE folded_reason IS NOT NULL AND instr(folded_reason, ?) ORDER BY requested_at DESC LIMIT ?`,
  )
  const countOwnedRooms = db.prepare(`SELECT count(*) AS n FROM rooms WHERE owner = ? AND status = 'active'`)
  return {
    isKnownRoom: (roomId: string): boolean => selectView.get(roomId) !== undefined,
    /** Returns true if an event names this exact ID as an owner, an actor, a requester, or an `On-Behalf-Of` value. */
    isKnownPerson: (text: string): boolean => selectExactAccount.get({ text }) !== undefined,
    /** Returns the newest operations whose reason contains the text, such as a ticket number. */
    searchReasons: (text: string, limit: number) =>
      searchReasons.all(foldText(text), limit) as unknown as readonly Pick<Operation, 'operationId' | 'roomId'>[],
    /** Returns up to `limit` rooms and up to `limit` accounts. */
    search: (text: string, limit: number): SearchResults => {
      const [, ...values] = textSearchCondition(text)
      const roomIds = new Set([text])
      for (const status of ['active', 'destroyed'] as const) {
        if (roomIds.size <= limit) {
          for (const row of db.prepare(searchRoomsSql(status, text)).all(...values, limit)) {
            roomIds.add(String(row['room_id']))
          }
        }
      }
      const rooms = [...roomIds].flatMap((roomId) => selectView.all(roomId).map(parseViewColumn<RoomView>))
      const partialMatches = [searchAccounts, searchPeople].flatMap((statement) => statement.all(text, foldText(text), limit))
      const matchingAccounts = [...selectExactAccount.all({ text }), ...partialMatches].map((row) => String(row['account']))
      return {
        rooms: rooms.slice(0, limit).map(({ roomId, owner, status, info }) => ({ roomId, roomName: info.roomName ?? null, owner, status })),
        accounts: [...new Set(matchingAccounts)]
          .slice(0, limit)
          .map((account) => ({ account, activeRooms: Number(countOwnedRooms.get(account)?.['n']) })),
      }
    },
  }
}
