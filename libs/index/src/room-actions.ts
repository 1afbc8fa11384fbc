import type { DatabaseSync } from 'node:sqlite'
import { packTime } from '#index/derived'
import type { ActionLookup } from '#room'
import type { StoredAction } from './activity.js'
import { endOfTime } from './on-air-events.js'
import { parseViewColumn } from './paging.js'

/** Looks up who changed a room in the `actions` table, because a room's snapshot has dropped the facts that say so. */
export const createActionLookup = (db: DatabaseSync): ((roomId: string) => ActionLookup) => {
  const selectActions = db.prepare(
    'SELECT view FROM actions INDEXED BY actions_of_person WHERE person = ? AND at > ? AND at <= ? AND room_id = ?',
  )
  return (roomId) => (account, after, by) =>
    selectActions
      .all(account, packTime(after), packTime(by ?? endOfTime), roomId)
      .map(parseViewColumn<StoredAction>)
      // A create belongs to the next broadcast, although its time can be this broadcast's end.
      .some(([type, , role]) => role === 'actor' && type !== 'RoomCreated')
}
