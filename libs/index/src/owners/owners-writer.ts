import type { DatabaseSync } from 'node:sqlite'
import { packId, packJson, packTime } from '#index/projectors'
import {
  addMilliseconds,
  isWithinBounds,
  getOwnerTrailItems,
  getReportedOwners,
  hasDisownedCallback,
  mayMoveRecentFinding,
  toAccountOwnership,
  ownerFactTypes,
  type OwnerTrailItem,
  type RoomState,
  type TimeBounds,
} from '#room'
import { createOwnerChangesWriter, isSameOwnership } from './owner-changes-writer.js'
import type { TableWriter } from '../common/room-change.js'

/**
 * An account that at least one event mentions as a room's owner. Such an account may be missing from the current owner trail. It can still
 * appear as the owner in a query that considers only the events known at an earlier time (`knownAt`).
 */
interface NamedOwner {
  /** When the first event that mentions the account was recorded. */
  knownAt: string
  /** The earliest time at which the account may have owned the room. It is `''` if unknown, and `null` if the account never owned it. */
  since: string | null
  /** The latest time at which the account's ownership may have ended. It is `null` if the account still owns the room or never owned it. */
  until: string | null
}

/**
 * Maintains the `ownerships`, `named_owners`, and `owner_changes` tables. An event typically changes only one or two of a room's ownership
 * periods, so only the changed rows are written.
 */
export const createOwnersWriter = (db: DatabaseSync): TableWriter => {
  const deleteOwnership = db.prepare('DELETE FROM ownerships WHERE account = ? AND since = ? AND room_id = ? AND event_id = ?')
  const upsertOwnership = db.prepare(
    'INSERT OR REPLACE INTO ownerships (account, since, room_id, event_id, life, is_first, view) VALUES (?, ?, ?, ?, ?, ?, ?)',
  )
  // Unlike the upsert, this statement leaves the table's index alone.
  const updateOwnership = db.prepare(
    'UPDATE ownerships SET view = ? WHERE (account, since, room_id, event_id, +life, +is_first) = (?, ?, ?, ?, ?, ?)',
  )
  const insertParticipant = db.prepare(`INSERT OR IGNORE INTO participants (id, room_id, account, role) VALUES (NULL, ?, ?, 'owner')`)
  const replaceNamedOwner = db.prepare(
    'INSERT OR REPLACE INTO named_owners (account, room_id, known_at, since, until) VALUES (?, ?, ?, ?, ?)',
  )
  // Extend the stored time range instead of replacing it. A compacted state lacks the room's older events, and the same account may have
  // owned the room back then too. The newest ownership period always has the latest end.
  const extendNamedOwner = db.prepare(
    `INSERT INTO named_owners (account, room_id, known_at, since, until) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET
       known_at = min(known_at, excluded.known_at), since = min(coalesce(since, excluded.since), coalesce(excluded.since, since)),
       until = CASE WHEN excluded.since IS NULL THEN until ELSE excluded.until END`,
  )
  const writeOwnerChanges = createOwnerChangesWriter(db)
  const writeOwnership = (roomId: string, item: OwnerTrailItem, hasRow: boolean): void => {
    const { account, ...ownership } = toAccountOwnership(roomId, item)
    const columns = [account, packTime(item.since ?? ''), roomId, packId(item.eventId), item.life, Number(item.link === 'first')]
    const view = packJson(ownership)
    if (!hasRow || updateOwnership.run(view, ...columns).changes === 0) {
      upsertOwnership.run(...columns, view)
    }
  }
  return (change) => {
    const { roomId, state, previous } = change
    if (previous && !mayChangeOwnerships(previous, state) && !hasDisownedCallback(previous.operations, state.operations)) {
      return
    }
    const trail = { before: previous ? getOwnerTrailItems(previous) : [], after: getOwnerTrailItems(state) }
    writeOwnerChanges(change, trail)
    const before = previous && toRows(previous, trail.before)
    const { ownerships, named: namedOwners } = toRows(state, trail.after)
    for (const [key, { to: account, since, eventId }] of before?.ownerships ?? []) {
      if (!ownerships.has(key)) {
        deleteOwnership.run(account, packTime(since ?? ''), roomId, packId(eventId))
      }
    }
    for (const [key, item] of ownerships) {
      const existing = before?.ownerships.get(key)
      if (!existing || !isSameOwnership(existing, item)) {
        writeOwnership(roomId, item, existing !== undefined)
      }
    }
    // Rows in `named_owners` are never deleted here, because the events that mention those accounts stay in the stream.
    for (const [account, { knownAt, since, until }] of namedOwners) {
      const row = before?.named.get(account)
      if (row?.knownAt !== knownAt || row.since !== since || row.until !== until) {
        ;(state.snapshot ? extendNamedOwner : replaceNamedOwner).run(account, roomId, packTime(knownAt), packTime(since), packTime(until))
      }
      if (!row) {
        insertParticipant.run(roomId, account)
      }
    }
  }
}

/** Returns the first time that is certainly after the bounds. Equal bounds leave their own millisecond in doubt. */
const getEndOfDoubt = (bounds: TimeBounds | undefined): string | null => {
  if (!bounds) {
    return null
  }
  return isWithinBounds(bounds.by, bounds) ? addMilliseconds(bounds.by, 1) : bounds.by
}

const toRows = (state: RoomState, trail: readonly OwnerTrailItem[]) => {
  const ownerships = new Map<string, OwnerTrailItem>()
  const namedOwners = new Map<string, NamedOwner>()
  for (const fact of state.facts) {
    const { from, to } = getReportedOwners(fact)
    const { recordedAt: knownAt } = fact.metadata
    // Events are sorted by `occurredAt`, not `recordedAt`, so compare the recording times to find the earliest mention.
    for (const account of [from, to]) {
      if (account !== undefined && knownAt <= (namedOwners.get(account)?.knownAt ?? knownAt)) {
        namedOwners.set(account, { knownAt, since: null, until: null })
      }
    }
  }
  for (const item of trail) {
    const { to: account, eventId, since, sinceWithin, until, untilWithin } = item
    ownerships.set(`${since} ${eventId} ${account}`, item)
    const owner = namedOwners.get(account)!
    const [earliestStart, latestEnd] = [since ?? sinceWithin?.after ?? '', until ?? getEndOfDoubt(untilWithin)]
    if (owner.since === null || latestEnd === null || (owner.until !== null && owner.until < latestEnd)) {
      owner.until = latestEnd
    }
    if (owner.since === null || earliestStart < owner.since) {
      owner.since = earliestStart
    }
  }
  return { ownerships, named: namedOwners }
}

/** Returns false if there are no new events, or if they all come after the existing events and cannot affect the owner. */
const mayChangeOwnerships = ({ facts: before }: RoomState, { facts }: RoomState): boolean => {
  if (facts.length === before.length) {
    return false
  }
  const wereAppendedInOrder = before.length > 0 && facts[before.length - 1] === before.at(-1)
  const added = facts.slice(before.length)
  return !wereAppendedInOrder || added.some(({ type }) => ownerFactTypes.has(type)) || mayMoveRecentFinding(before, added[0]!)
}
