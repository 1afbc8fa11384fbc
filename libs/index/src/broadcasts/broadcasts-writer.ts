import type { DatabaseSync } from 'node:sqlite'
import { packJson } from '#index/projectors'
import {
  buildRecentBroadcasts,
  getKnownOnAirInterval,
  maxTimestamp,
  mayMoveRecentFinding,
  getEarliestBroadcastEnd,
  getEndingAuthor,
  getKnownOwnerPeriods,
  findLongestServingOwner,
  affectsBroadcasts,
  getTimeRangeOfLife,
  type RoomState,
  type StoredBroadcast,
} from '#room'
import { createOnAirEventTable } from '../on-air/on-air-events.js'
import { createOnAirReplayer } from '../on-air/on-air-replayer.js'
import { parseViewColumn } from '../common/paging.js'
import type { RoomChange } from '../common/room-change.js'

/**
 * Writes the broadcast tables. A room has one broadcast for each time it was created. Every change inserts a new row into
 * `broadcast_figures`, so that a reader can load only the rows that have changed since its last read. Call `write` after the
 * room's view, ownerships, and actions are written.
 */
export const createBroadcastsWriter = (db: DatabaseSync) => {
  // A new broadcast reuses the number of a deleted one. Otherwise, the reader's arrays would grow whenever retention rewrites a room.
  const upsertView = db.prepare(
    `INSERT INTO broadcasts (id, room_id, life, end_ms, room_name_json, view)
     VALUES ((SELECT min(broadcast) FROM broadcast_figures WHERE life = 0), ?, ?, ?, ?, ?)
     ON CONFLICT (room_id, life) DO UPDATE SET end_ms = excluded.end_ms, room_name_json = excluded.room_name_json, view = excluded.view
     WHERE view != excluded.view`,
  )
  const replaceFigures = db.prepare(
    `INSERT OR REPLACE INTO broadcast_figures (
       change, broadcast, owners, on_air, room_id, life, from_ms, to_ms, earliest_ms, latest_ms, seconds, cause, leader, viewers,
       gifts_sent, gift_coins, gift_senders, likes, has_totals, is_uncertain, recorded_ms, has_on_air_warnings, ending, categories,
       taken_down_by, has_several_owners
     )
     VALUES (NULL, (SELECT id FROM broadcasts WHERE room_id = ? AND life = ?), ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  )
  const markFiguresDeleted = db.prepare(
    'INSERT OR REPLACE INTO broadcast_figures (broadcast, life) SELECT id, 0 FROM broadcasts WHERE room_id = ? AND life > ?',
  )
  const deleteBroadcasts = db.prepare('DELETE FROM broadcasts WHERE room_id = ? AND life > ?')
  const selectEndingAfter = db.prepare('SELECT view FROM broadcasts WHERE room_id = ? AND end_ms > ? ORDER BY end_ms, life')
  const selectRecordedBetween = db.prepare(
    'SELECT id FROM broadcasts JOIN broadcast_figures ON broadcast = id WHERE broadcasts.room_id = ? AND recorded_ms >= ? AND recorded_ms < ?',
  )
  const updateRecordedAt = db.prepare(
    'UPDATE broadcast_figures SET change = (SELECT max(change) + 1 FROM broadcast_figures), recorded_ms = ? WHERE broadcast = ?',
  )
  const selectLatestEnd = db.prepare(
    'SELECT latest_ms FROM broadcasts JOIN broadcast_figures ON broadcast = id WHERE broadcasts.room_id = ? AND broadcasts.life = ?',
  )
  const selectRoomRecordedAt = db.prepare('SELECT recorded_at FROM room_views WHERE room_id = ?')
  const deleteUntimedOwners = db.prepare('DELETE FROM untimed_owners WHERE room_id = ? AND life BETWEEN ? AND ?')
  const insertUntimedOwners = db.prepare(
    `INSERT OR IGNORE INTO untimed_owners SELECT room_id, life, account FROM ownerships
     WHERE room_id = ? AND life = ? AND account NOT IN (SELECT value FROM json_each(?))`,
  )
  const onAirEvents = createOnAirEventTable(db)
  const replayer = createOnAirReplayer(db, onAirEvents)

  /** Reads the end from the table, because a room's snapshot does not contain its earlier broadcasts. */
  const findPreviousEnd = ({ roomId, life }: StoredBroadcast): string | undefined => {
    const endMs = selectLatestEnd.get(roomId, life - 1)?.['latest_ms']
    return typeof endMs === 'number' ? new Date(endMs).toISOString() : undefined
  }

  const addOnAirPeriods = (stored: StoredBroadcast): { broadcast: StoredBroadcast; hasChangedSettledPeriods: boolean } => {
    if (!stored.onAirPeriods && !stored.onAirWarnings && !onAirEvents.hasEvents(stored.roomId)) {
      return { broadcast: stored, hasChangedSettledPeriods: false }
    }
    const { onAirPeriods: _outdatedPeriods, onAirWarnings: _outdatedWarnings, ...broadcast } = stored
    const { periods, warnings, recordedAt, hasChangedSettledPeriods } = replayer.replay({
      ...broadcast,
      previousEnd: findPreviousEnd(broadcast),
    })
    if (!periods && warnings.length === 0) {
      return { broadcast, hasChangedSettledPeriods }
    }
    const onAirFields = { ...(periods && { onAirPeriods: periods }), ...(warnings.length > 0 && { onAirWarnings: warnings }) }
    return {
      broadcast: { ...broadcast, recordedAt: maxTimestamp(broadcast.recordedAt, recordedAt), ...onAirFields },
      hasChangedSettledPeriods,
    }
  }

  /** Returns the time that `recordedSince` compares. Any fact can raise a live broadcast's warning, but not every fact moves `recordedAt`. */
  const findLastChangeTime = ({ roomId, status, onAirWarnings, recordedAt }: StoredBroadcast): string =>
    status === 'live' && onAirWarnings?.includes('report-missing')
      ? maxTimestamp(recordedAt, String(selectRoomRecordedAt.get(roomId)?.['recorded_at'] ?? ''))
      : recordedAt

  const write = (stored: StoredBroadcast): void => {
    const { broadcast, hasChangedSettledPeriods } = addOnAirPeriods(stored)
    const { roomId, life, startedAt, startedWithin, endedAt, endedWithin, cause, seconds, statistics, uncertain } = broadcast
    const latestEnd = parseTime(endedAt ?? endedWithin?.by)
    const { changes } = upsertView.run(roomId, life, latestEnd ?? Infinity, JSON.stringify(broadcast.roomName), packJson(broadcast))
    if (changes === 0 && !hasChangedSettledPeriods) {
      return
    }
    const from = Date.parse(startedAt ?? startedWithin!.by)
    const to = getEarliestBroadcastEnd(broadcast)
    const periods = getKnownOwnerPeriods(broadcast)
    const hasSingleOwner = periods.length === 1 && periods[0]!.from === from && periods[0]!.to === to
    // The keys must be in the order of `replaceFigures`. Values are bound by position, because binding by name takes four times as long.
    const figures = {
      owners: hasSingleOwner ? null : packJson(periods),
      onAir: broadcast.onAirPeriods ? packJson(broadcast.onAirPeriods.map(getKnownOnAirInterval)) : null,
      roomId,
      life,
      from,
      to,
      earliest: startedAt === null ? parseTime(startedWithin!.after) : from,
      latest: latestEnd,
      seconds,
      cause,
      leader: findLongestServingOwner(periods),
      viewers: statistics?.totalViewers ?? null,
      giftsSent: statistics?.totalGiftsSent ?? null,
      giftCoins: statistics?.totalGiftCoins ?? null,
      giftSenders: statistics?.totalUniqueGiftSenders ?? null,
      likes: statistics?.totalLikesReceived ?? null,
      hasTotals: Number(Object.keys(statistics ?? {}).length > 0),
      isUncertain: Number(uncertain),
      recorded: parseTime(findLastChangeTime(broadcast)),
      hasOnAirWarnings: Number(broadcast.onAirWarnings !== undefined),
      ending: broadcast.ending?.kind ?? null,
      categories: [...new Set(broadcast.category)].join() || null,
      takenDownBy: broadcast.isTakedown ? (getEndingAuthor(broadcast.ending!) ?? '') : null,
      hasSeveralOwners: Number(new Set(broadcast.owners.flatMap(({ account }) => account ?? [])).size > 1),
    }
    replaceFigures.run(roomId, life, ...Object.values(figures))
  }

  /** Stores the accounts of the owner trail that have no known time as owner. The list's `owner` filter finds them, and no total counts them. */
  const writeUntimedOwners = (broadcast: StoredBroadcast): void => {
    const { roomId, life } = broadcast
    const timedOwners = new Set(getKnownOwnerPeriods(broadcast).flatMap(({ account }) => account ?? []))
    deleteUntimedOwners.run(roomId, life, life)
    insertUntimedOwners.run(roomId, life, JSON.stringify([...timedOwners]))
  }

  /** Keeps the room's first `life` broadcasts and removes the rest. By default, removes all of them. */
  const remove = (roomId: string, life = 0): void => {
    markFiguresDeleted.run(roomId, life)
    deleteBroadcasts.run(roomId, life)
    deleteUntimedOwners.run(roomId, life + 1, Infinity)
    replayer.remove(roomId, life)
  }

  /** Recomputes the on-air periods of the room's broadcasts that touch the range from `since` to `until` (Unix milliseconds). */
  const replayBroadcasts = (roomId: string, since: number, until = Infinity): void => {
    const affected: StoredBroadcast[] = []
    for (const row of selectEndingAfter.iterate(roomId, since)) {
      const broadcast = parseViewColumn<StoredBroadcast>(row)
      if ((parseTime(getTimeRangeOfLife(broadcast).from) ?? 0) > until) {
        break
      }
      affected.push(broadcast)
    }
    affected.forEach(write)
  }

  return {
    onAirEvents,
    remove,
    /**
     * Raises the recording time that the `recordedSince` filter uses for the room's broadcasts. Times between `recordedAt` and
     * `correctedAt` are changed to `correctedAt`.
     */
    raiseRecordedAt: (roomId: string, recordedAt: string, correctedAt: string): void => {
      const correctedMs = Date.parse(correctedAt)
      for (const { id } of selectRecordedBetween.all(roomId, Date.parse(recordedAt), correctedMs)) {
        updateRecordedAt.run(correctedMs, id!)
      }
    },
    /** Call this after on-air events that occurred from `since` to `until` (Unix milliseconds) were added or removed. */
    updateOnAir: (roomId: string, since = 0, until = Infinity): void => {
      replayer.noteOnAirEvents(roomId, since)
      replayBroadcasts(roomId, since, until)
    },
    write: ({ roomId, state, previous }: Omit<RoomChange, 'recordedAt'>): void => {
      replayer.noteFacts({ roomId, state, previous })
      if (previous && !mayChangeBroadcasts(previous, state)) {
        // A fact of any type shows that its operator was online, even in the millisecond in which a broadcast ended.
        const firstNewFact = state.facts[previous.facts.length]
        if (firstNewFact && onAirEvents.hasEvents(roomId)) {
          replayBroadcasts(roomId, Date.parse(firstNewFact.metadata.occurredAt) - 1)
        }
        return
      }
      const rows = buildRecentBroadcasts(roomId, state)
      for (const row of rows) {
        write(row)
        writeUntimedOwners(row)
      }
      const lastLife = rows.at(-1)?.life ?? 0
      if (lastLife < (previous?.life?.life ?? 0)) {
        remove(roomId, lastLife)
      }
    },
  }
}
export type BroadcastsWriter = ReturnType<typeof createBroadcastsWriter>

const parseTime = (time: string | null | undefined): number | null => (time ? Date.parse(time) : null)

/**
 * Returns true if the new events may affect a broadcast. They cannot if all of the following are true: they arrived in order, they did not
 * re-create the room or move a finding, and their types are irrelevant to broadcasts.
 */
const mayChangeBroadcasts = (
  { facts: previousFacts, life: previousLife, operations: previousOperations }: RoomState,
  { facts, life, operations }: RoomState,
): boolean => {
  const added = facts.slice(previousFacts.length)
  return (
    life?.life !== previousLife?.life ||
    facts[previousFacts.length - 1] !== previousFacts.at(-1) ||
    added.some((fact, index) => affectsBroadcasts(fact) || fact.revision < (added[index - 1]?.revision ?? 0)) ||
    (added.length > 0 && mayMoveRecentFinding(previousFacts, added[0]!)) ||
    (life?.status === 'destroyed' && (previousOperations !== operations || added.length > 0)) ||
    // The outcome of a destroy command can arrive after the room was opened again.
    operations.some((operation, index) => operation.kind === 'destroy-room' && operation !== previousOperations[index])
  )
}
