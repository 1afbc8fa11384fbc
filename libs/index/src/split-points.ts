import { hash } from 'node:crypto'
import type { DatabaseSync, SQLOutputValue } from 'node:sqlite'
import { findSplitPoints, type SplitPoint } from '#room'
import { isUncertainOwnershipSql } from './schema.js'
import type { TableWriter } from './room-change.js'

/** Events between two cuts that are kept, at the least. */
const spacing = 25

/** Whole lives of a room, which can be read without the rest of its stream: what stands between two cuts. */
export interface RoomSegment {
  /** Undefined: from the stream's beginning. */
  readonly from?: SplitPoint | undefined
  /** Undefined: to its end. */
  readonly to?: SplitPoint | undefined
}

export interface SegmentRequest {
  /** The events or lives that the part must hold, by the number of those before them. */
  readonly by: 'revision' | 'life'
  readonly first: number
  readonly last: number
  /** RFC 3339: cuts from then on do not count. */
  readonly before: string
}

/** Keeps where the streams of rooms can be cut. */
export const createSplitPointWriter = (db: DatabaseSync): TableWriter => {
  const put = db.prepare('INSERT OR REPLACE INTO room_cuts VALUES (?, ?, ?, ?, ?)')
  const findLast = db.prepare('SELECT max(revision) AS revision FROM room_cuts WHERE room_id = ?')
  const drop = db.prepare('DELETE FROM room_cuts WHERE room_id = ? AND created_at >= ?')
  return ({ roomId, state, previous }) => {
    if (!previous && (state.life?.life ?? 0) < 2) {
      return
    }
    const added = state.facts.filter(({ revision }) => revision > (previous?.factRevision ?? -1))
    const [earliest] = added
    if (!earliest) {
      return
    }
    if (earliest.metadata.occurredAt <= (previous?.facts.at(-1)?.metadata.occurredAt ?? '')) {
      drop.run(roomId, earliest.metadata.occurredAt)
    }
    if (!added.some(({ type }) => type === 'RoomCreated')) {
      return
    }
    let last = Number(findLast.get(roomId)?.['revision'] ?? 0)
    for (const { revision, life, createdAt } of findSplitPoints(state)) {
      if (revision < last + spacing) {
        continue
      }
      put.run(roomId, revision, life, createdAt, checksumOf(roomId, revision, life, createdAt))
      last = revision
    }
  }
}

export const uncertainLivesSql = `
  SELECT DISTINCT json_extract(view, '$.life') AS life FROM ownerships WHERE room_id = ? AND ${isUncertainOwnershipSql} ORDER BY life`

export const createSplitPointReader = (db: DatabaseSync) => {
  const find = (condition: string, order: string) => {
    const prepare = (by: 'revision' | 'life') =>
      db.prepare(
        `SELECT revision, life, created_at, sha256 FROM room_cuts
         WHERE room_id = ? AND ${by} ${condition} ? AND created_at < ? ORDER BY ${by} ${order}`,
      )
    return { revision: prepare('revision'), life: prepare('life') }
  }
  const before = find('<=', 'DESC')
  const after = find('>', 'ASC')
  const doubtful = db.prepare(uncertainLivesSql)
  const view = db.prepare(`SELECT json_extract(view, '$.revision') AS revision FROM room_views WHERE room_id = ?`)
  /** One that is not as it was written is as good as none: the part is then longer. */
  const firstOf = (roomId: string, rows: Iterable<Record<string, SQLOutputValue>>): SplitPoint | undefined => {
    for (const row of rows) {
      const [revision, life, createdAt] = [Number(row['revision']), Number(row['life']), String(row['created_at'])]
      if (checksumOf(roomId, revision, life, createdAt) === row['sha256']) {
        return { revision, life, createdAt }
      }
    }
    return undefined
  }
  return {
    findSegment: (roomId: string, { by, first, last, before: until }: SegmentRequest): RoomSegment => ({
      from: firstOf(roomId, before[by].iterate(roomId, first, until)),
      to: firstOf(roomId, after[by].iterate(roomId, last, until)),
    }),
    lastFactRevisionOf: (roomId: string): number => Number(view.get(roomId)?.['revision'] ?? -1),
    /** Lives of a room of which an owner, or the end, is only known within bounds, in their order. */
    uncertainLives: (roomId: string): readonly number[] => doubtful.all(roomId).map(({ life }) => Number(life)),
  }
}

const checksumOf = (...row: readonly [roomId: string, revision: number, life: number, createdAt: string]): string =>
  hash('sha256', JSON.stringify(row))
