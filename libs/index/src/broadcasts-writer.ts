import type { DatabaseSync } from 'node:sqlite'
import {
  buildBroadcasts,
  getEarliestBroadcastEnd,
  getKnownOwnerPeriods,
  findLongestOwner,
  affectsBroadcasts,
  type RoomState,
  type StoredBroadcast,
} from '#room'
import type { RoomChange } from './room-change.js'

/**
 * Writes what each life of a room came to. Its figures are a new row after each change: so a reader finds what has changed since it
 * last looked.
 */
export const createBroadcastsWriter = (db: DatabaseSync) => {
  const putView = db.prepare(
    'INSERT INTO broadcasts VALUES (NULL, ?, ?, ?) ON CONFLICT DO UPDATE SET view = excluded.view WHERE view != excluded.view',
  )
  const putFigures = db.prepare(
    `INSERT OR REPLACE INTO broadcast_figures
     VALUES (NULL, (SELECT id FROM broadcasts WHERE room_id = ? AND life = ?), ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
  )
  const putNothing = db.prepare(
    'INSERT OR REPLACE INTO broadcast_figures (broadcast, life) SELECT id, 0 FROM broadcasts WHERE room_id = ? AND life > ?',
  )
  const drop = db.prepare('DELETE FROM broadcasts WHERE room_id = ? AND life > ?')

  const write = (broadcast: StoredBroadcast): void => {
    const { roomId, life, startedAt, startedWithin, endedAt, endedWithin, cause, seconds, statistics, uncertain, recordedAt } = broadcast
    if (putView.run(roomId, life, JSON.stringify(broadcast)).changes === 0) {
      return
    }
    const from = Date.parse(startedAt ?? startedWithin!.by)
    const to = getEarliestBroadcastEnd(broadcast)
    const times = getKnownOwnerPeriods(broadcast)
    const isOneOwners = times.length === 1 && times[0]!.from === from && times[0]!.to === to
    // In the order of the columns: to bind them by name takes four times as long.
    const figures = {
      owners: isOneOwners ? null : JSON.stringify(times),
      roomId,
      life,
      from,
      to,
      earliest: startedAt === null ? timeOf(startedWithin!.after) : from,
      latest: timeOf(endedAt ?? endedWithin?.by),
      seconds,
      cause,
      leader: findLongestOwner(times),
      viewers: statistics?.totalViewers ?? null,
      giftsSent: statistics?.totalGiftsSent ?? null,
      giftCoins: statistics?.totalGiftCoins ?? null,
      giftSenders: statistics?.totalUniqueGiftSenders ?? null,
      likes: statistics?.totalLikesReceived ?? null,
      hasTotals: Number(Object.keys(statistics ?? {}).length > 0),
      isUncertain: Number(uncertain),
      recorded: timeOf(recordedAt),
    }
    putFigures.run(roomId, life, ...Object.values(figures))
  }

  /** Drops the rows of all lives after one. */
  const remove = (roomId: string, life = 0): void => {
    putNothing.run(roomId, life)
    drop.run(roomId, life)
  }

  return {
    remove,
    write: ({ roomId, state, previous }: Omit<RoomChange, 'recordedAt'>): void => {
      if (previous && !mayChangeBroadcasts(previous, state)) {
        return
      }
      const rows = buildBroadcasts(roomId, state)
      for (const row of rows) {
        write(row)
      }
      const lives = rows.at(-1)?.life ?? 0
      if (lives < (previous?.life?.life ?? 0)) {
        remove(roomId, lives)
      }
    },
  }
}

const timeOf = (time: string | null | undefined): number | null => (time ? Date.parse(time) : null)

/** Not where facts of another kind came in their order, into a life that has a row: they are on none. */
const mayChangeBroadcasts = (
  { facts: before, life: lifeBefore, operations }: RoomState,
  { facts: sorted, life, operations: now }: RoomState,
): boolean => {
  const added = sorted.slice(before.length)
  return (
    life?.life !== lifeBefore?.life ||
    sorted[before.length - 1] !== before.at(-1) ||
    added.some((fact, index) => affectsBroadcasts(fact) || fact.revision < (added[index - 1]?.revision ?? 0)) ||
    (life?.status === 'destroyed' && operations !== now)
  )
}
