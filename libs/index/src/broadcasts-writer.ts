import type { DatabaseSync } from 'node:sqlite'
import { broadcastsOf, certainEndOf, certainTimesOf, longestOwnerOf, tellsOfBroadcasts, type Broadcast, type RoomState } from '#room'

/**
 * Writes what each life of a room came to. Its figures have a new number after each change: so a reader finds what has changed since it
 * last looked.
 */
export const createBroadcastsWriter = (db: DatabaseSync) => {
  const add = db.prepare('INSERT INTO broadcasts VALUES (NULL, ?, ?, ?, ?)')
  const update = db.prepare('UPDATE broadcasts SET change = ?, view = ? WHERE id = ?')
  const find = db.prepare('SELECT id, change, view FROM broadcasts WHERE room_id = ? AND life = ?')
  const drop = db.prepare('DELETE FROM broadcasts WHERE room_id = ? AND life > ? RETURNING id, change')
  const putFigures = db.prepare('INSERT INTO broadcast_figures VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)')
  const putNothing = db.prepare('INSERT INTO broadcast_figures (change, broadcast, life) VALUES (?, ?, 0)')
  const dropFigures = db.prepare('DELETE FROM broadcast_figures WHERE change = ?')
  let lastChange = Number(db.prepare('SELECT max(change) AS change FROM broadcast_figures').get()?.['change'])

  const write = (broadcast: Broadcast): void => {
    const { roomId, life, startedAt, startedWithin, endedAt, endedWithin, cause, seconds, statistics, uncertain, recordedAt } = broadcast
    const before = find.get(roomId, life)
    const view = JSON.stringify(broadcast)
    if (before?.['view'] === view) return
    const change = (lastChange += 1)
    if (before) update.run(change, view, before['id']!)
    const from = Date.parse(startedAt ?? startedWithin!.by)
    const to = certainEndOf(broadcast)
    const times = certainTimesOf(broadcast)
    const isOneOwners = times.length === 1 && times[0]!.from === from && times[0]!.to === to
    // In the order of the columns: to bind them by name takes four times as long.
    const figures = {
      change,
      broadcast: before?.['id'] ?? add.run(roomId, life, change, view).lastInsertRowid,
      owners: isOneOwners ? null : JSON.stringify(times),
      roomId,
      life,
      from,
      to,
      earliest: timeOf(startedAt ?? startedWithin!.after),
      latest: timeOf(endedAt ?? endedWithin?.by),
      seconds,
      cause,
      leader: longestOwnerOf(times),
      viewers: statistics?.totalViewers ?? null,
      giftsSent: statistics?.totalGiftsSent ?? null,
      giftCoins: statistics?.totalGiftCoins ?? null,
      giftSenders: statistics?.totalUniqueGiftSenders ?? null,
      likes: statistics?.totalLikesReceived ?? null,
      hasTotals: Number(Object.keys(statistics ?? {}).length > 0),
      isUncertain: Number(uncertain),
      recorded: timeOf(recordedAt),
    }
    putFigures.run(...Object.values(figures))
    if (before) dropFigures.run(before['change']!)
  }

  /** Drops the rows of all lives after one. */
  const dropAfter = (roomId: string, life: number): void => {
    for (const { id, change } of drop.all(roomId, life)) {
      putNothing.run((lastChange += 1), id!)
      dropFigures.run(change!)
    }
  }

  return {
    /** Forgets a room. */
    remove: (roomId: string): void => dropAfter(roomId, 0),
    /** @param previous the room as the rows show it so far; undefined when there are none */
    write: (roomId: string, state: RoomState, previous: RoomState | undefined): void => {
      if (previous && !mayChangeBroadcasts(previous, state)) return
      const rows = broadcastsOf(roomId, state)
      for (const row of rows) write(row)
      const lives = rows.at(-1)?.life ?? 0
      if (lives < (previous?.life?.life ?? 0)) dropAfter(roomId, lives)
    },
  }
}

const timeOf = (time: string | null | undefined): number | null => (time ? Date.parse(time) : null)

/** Not where facts of another kind came in their order, into a life that has a row: they are on none. */
const mayChangeBroadcasts = (
  { sorted: before, life: lifeBefore, operations }: RoomState,
  { sorted, life, operations: now }: RoomState,
): boolean => {
  const added = sorted.slice(before.length)
  return (
    life?.life !== lifeBefore?.life ||
    sorted[before.length - 1] !== before.at(-1) ||
    added.some((fact, index) => tellsOfBroadcasts(fact) || fact.revision < (added[index - 1]?.revision ?? 0)) ||
    (life?.status === 'destroyed' && operations !== now)
  )
}
