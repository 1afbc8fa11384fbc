import type { DatabaseSync } from 'node:sqlite'
import { getRoomOwnerships, getReportedOwners, type RecordedFact, type RoomState } from '#room'
import type { TableWriter } from './room-change.js'

/** An account that facts of a room name as an owner, whatever came of it: seen from another time it may have owned the room. */
interface NamedOwner {
  /** When it was first recorded that it is named. */
  knownAt: string
  /** By all that is known it did not own the room before (`''`: nobody knows since when; `null`: it never did). */
  since: string | null
  /** Nor from then on (`null`: it still does, or never did). */
  until: string | null
}

/** Writes whose a room was. With each fact one or two intervals of a hundred change: only those are written. */
export const createOwnersWriter = (db: DatabaseSync): TableWriter => {
  const dropOwnership = db.prepare('DELETE FROM ownerships WHERE account = ? AND since = ? AND room_id = ? AND event_id = ?')
  const putOwnership = db.prepare('INSERT OR REPLACE INTO ownerships VALUES (?, ?, ?, ?, ?)')
  const putNamed = db.prepare('INSERT OR REPLACE INTO named_owners VALUES (?, ?, ?, ?, ?)')
  // A long room is held without its past, in which the account may have owned it too. Its last time ends last.
  const widenNamed = db.prepare(
    `INSERT INTO named_owners VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET
       known_at = min(known_at, excluded.known_at), since = min(coalesce(since, excluded.since), coalesce(excluded.since, since)),
       until = CASE WHEN excluded.since IS NULL THEN until ELSE excluded.until END`,
  )
  return ({ roomId, state, previous }) => {
    if (previous && !mayMoveOwnerships(previous, state)) {
      return
    }
    const before = previous && toRows(roomId, previous)
    const { ownerships, named } = toRows(roomId, state)
    for (const [key, { account, since, eventId }] of before?.ownerships ?? []) {
      if (!ownerships.has(key)) {
        dropOwnership.run(account, since, roomId, eventId)
      }
    }
    for (const [key, { account, since, eventId, view }] of ownerships) {
      if (before?.ownerships.get(key)?.view !== view) {
        putOwnership.run(account, since, roomId, eventId, view)
      }
    }
    // An account that was once named stays so.
    for (const [account, { knownAt, since, until }] of named) {
      const row = before?.named.get(account)
      if (row?.knownAt !== knownAt || row.since !== since || row.until !== until) {
        ;(state.snapshot ? widenNamed : putNamed).run(account, roomId, knownAt, since, until)
      }
    }
  }
}

const toRows = (roomId: string, state: RoomState) => {
  const ownerships = new Map<string, Readonly<Record<'account' | 'since' | 'eventId' | 'view', string>>>()
  const named = new Map<string, NamedOwner>()
  for (const fact of state.facts) {
    const { from, to } = getReportedOwners(fact)
    const { recordedAt: knownAt } = fact.metadata
    // The facts stand in the order in which they happened, not in that in which they were recorded.
    for (const account of [from, to]) {
      if (account !== undefined && knownAt <= (named.get(account)?.knownAt ?? knownAt)) {
        named.set(account, { knownAt, since: null, until: null })
      }
    }
  }
  for (const { account, ...ownership } of getRoomOwnerships(roomId, state)) {
    const { eventId, since, sinceWithin, until, untilWithin } = ownership
    ownerships.set(`${since} ${eventId} ${account}`, { account, since: since ?? '', eventId, view: JSON.stringify(ownership) })
    const owner = named.get(account)!
    const [first, last] = [since ?? sinceWithin?.after ?? '', until ?? untilWithin?.by ?? null]
    if (owner.since === null || last === null || (owner.until !== null && owner.until < last)) {
      owner.until = last
    }
    if (owner.since === null || first < owner.since) {
      owner.since = first
    }
  }
  return { ownerships, named }
}

const tellOfOwners = new Set<RecordedFact['type']>(['RoomCreated', 'OwnerChanged', 'RoomObserved', 'RoomDestroyed'])

/** Whether the facts that came in since can have moved an interval: those of another kind, at the end, cannot. */
const mayMoveOwnerships = ({ facts: before }: RoomState, { facts: sorted }: RoomState): boolean => {
  if (sorted.length === before.length) {
    return false
  }
  const onlyAtTheEnd = before.length > 0 && sorted[before.length - 1] === before.at(-1)
  return !onlyAtTheEnd || sorted.slice(before.length).some(({ type }) => tellOfOwners.has(type))
}
