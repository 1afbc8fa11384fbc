import type { DatabaseSync } from 'node:sqlite'
import { ownershipsOf, type RoomState } from '#room'
import { namedOwners } from './ownerships.js'

/** Rows by their keys, as far as they are written. */
interface Rows {
  readonly ownerships: ReadonlyMap<string, readonly [account: string, since: string, roomId: string, eventId: string, view: string]>
  readonly named: ReadonlyMap<
    string,
    readonly [account: string, roomId: string, knownAt: string, since: string | null, until: string | null]
  >
}

/** Writes whose a room was. With each fact one or two intervals of a hundred change: only those are written. */
export const createOwnersWriter = (db: DatabaseSync) => {
  const dropOwnership = db.prepare('DELETE FROM ownerships WHERE account = ? AND since = ? AND room_id = ? AND event_id = ?')
  const putOwnership = db.prepare('INSERT OR REPLACE INTO ownerships VALUES (?, ?, ?, ?, ?)')
  const putNamed = db.prepare('INSERT OR REPLACE INTO named_owners VALUES (?, ?, ?, ?, ?)')
  // A long room is held without its past, in which the account may have owned it too. Its last time ends last.
  const widenNamed = db.prepare(
    `INSERT INTO named_owners VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET
       known_at = min(known_at, excluded.known_at), since = min(coalesce(since, excluded.since), coalesce(excluded.since, since)),
       until = CASE WHEN excluded.since IS NULL THEN until ELSE excluded.until END`,
  )
  return {
    /** @param previous the room as the rows show it so far; undefined when there are none */
    write: (roomId: string, state: RoomState, previous: RoomState | undefined): void => {
      const before = previous && toRows(roomId, previous)
      const { ownerships, named } = toRows(roomId, state)
      for (const [key, [account, since, , eventId]] of before?.ownerships ?? [])
        if (!ownerships.has(key)) dropOwnership.run(account, since, roomId, eventId)
      for (const [key, row] of ownerships) if (before?.ownerships.get(key)?.[4] !== row[4]) putOwnership.run(...row)
      // An account that was once named stays so.
      for (const [account, row] of named) if (!isSame(before?.named.get(account), row)) (state.past ? widenNamed : putNamed).run(...row)
    },
  }
}

const isSame = (one: readonly unknown[] | undefined, other: readonly unknown[]): boolean =>
  one !== undefined && one.every((value, index) => value === other[index])

const toRows = (roomId: string, state: RoomState): Rows => {
  const ownerships = ownershipsOf(roomId, state)
  return {
    ownerships: new Map(
      ownerships.map(({ account, ...ownership }) => {
        const { eventId, since } = ownership
        return [JSON.stringify([account, since, eventId]), [account, since ?? '', roomId, eventId, JSON.stringify(ownership)]]
      }),
    ),
    named: new Map(
      namedOwners(state.sorted, ownerships).map(({ account, knownAt, owned }) => [
        account,
        [account, roomId, knownAt, owned?.since ?? null, owned?.until ?? null],
      ]),
    ),
  }
}
