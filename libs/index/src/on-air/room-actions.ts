import type { DatabaseSync } from 'node:sqlite'
import { packTime } from '#index/projectors'
import type { ActionLookup } from '#room'
import type { StoredAction } from '../activity/activity.js'
import { endOfTime } from './on-air-events.js'
import { parseViewColumn } from '../common/paging.js'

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

/**
 * Remembers who has not acted since a lost heartbeat. A long broadcast collects guests who never returned, and each replay asks about all of
 * them.
 */
export class CachedActionLookup {
  private readonly quietSince = new Map<string, string>()
  private readonly lookedUpAccounts = new Set<string>()

  constructor(private readonly lookUp: ActionLookup) {}

  readonly hasChangedRoom: ActionLookup = (account, after, by) => {
    if (this.quietSince.get(account) === after) {
      return false
    }
    this.lookedUpAccounts.add(account)
    const hasActed = this.lookUp(account, after, by)
    if (!hasActed && by === undefined) {
      this.quietSince.set(account, after)
    }
    return hasActed
  }

  wasLookedUp(account: string): boolean {
    return this.lookedUpAccounts.has(account)
  }

  noteAction(account: string): void {
    this.quietSince.delete(account)
  }
}
