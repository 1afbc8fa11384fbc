import { hash } from 'node:crypto'
import type { DatabaseSync, SQLOutputValue } from 'node:sqlite'
import { findSplitPoints, type SplitPoint } from '#room'
import { isUncertainOwnershipSql } from './schema.js'
import type { TableWriter } from './room-change.js'

/** The minimum number of events between two stored split points. */
const minEventsBetweenSplits = 25

/** The events between two split points. A segment contains only whole broadcasts, so it can be read without the rest of the stream. */
export interface RoomSegment {
  /** Undefined if the segment starts at the beginning of the stream. */
  readonly from?: SplitPoint | undefined
  /** Undefined if the segment extends to the end of the stream. */
  readonly to?: SplitPoint | undefined
}

export interface SegmentRequest {
  /** Whether the requested range (`first` to `last`) is given in stream revisions or in zero-based broadcast numbers. */
  readonly by: 'revision' | 'life'
  readonly first: number
  readonly last: number
  /** Split points at or after this time (RFC 3339) are ignored. */
  readonly before: string
}

/** Maintains each room's split points: the revisions between two broadcasts at which the stream can be split and read in parts. */
export const createSplitPointWriter = (db: DatabaseSync): TableWriter => {
  const upsertSplitPoint = db.prepare('INSERT OR REPLACE INTO room_cuts VALUES (?, ?, ?, ?, ?)')
  const selectLastRevision = db.prepare('SELECT max(revision) AS revision FROM room_cuts WHERE room_id = ?')
  const deleteSplitPointsFrom = db.prepare('DELETE FROM room_cuts WHERE room_id = ? AND created_at >= ?')
  return ({ roomId, state, previous }) => {
    if (!previous && (state.life?.life ?? 0) < 2) {
      return
    }
    const added = state.facts.filter(({ revision }) => revision > (previous?.factRevision ?? -1))
    const [earliest] = added
    if (!earliest) {
      return
    }
    // An event that arrives late invalidates every split point at or after its `occurredAt`.
    if (earliest.metadata.occurredAt <= (previous?.facts.at(-1)?.metadata.occurredAt ?? '')) {
      deleteSplitPointsFrom.run(roomId, earliest.metadata.occurredAt)
    }
    if (!added.some(({ type }) => type === 'RoomCreated')) {
      return
    }
    let lastRevision = Number(selectLastRevision.get(roomId)?.['revision'] ?? 0)
    for (const { revision, life, createdAt } of findSplitPoints(state)) {
      if (revision < lastRevision + minEventsBetweenSplits) {
        continue
      }
      upsertSplitPoint.run(roomId, revision, life, createdAt, checksumOf(roomId, revision, life, createdAt))
      lastRevision = revision
    }
  }
}

export const uncertainBroadcastsSql = `
  SELECT DISTINCT json_extract(view, '$.life') AS life FROM ownerships WHERE room_id = ? AND ${isUncertainOwnershipSql} ORDER BY life`

export const createSplitPointReader = (db: DatabaseSync) => {
  const prepareLookups = (condition: string, order: string) => {
    const prepare = (by: 'revision' | 'life') =>
      db.prepare(
        `SELECT revision, life, created_at, sha256 FROM room_cuts
         WHERE room_id = ? AND ${by} ${condition} ? AND created_at < ? ORDER BY ${by} ${order}`,
      )
    return { revision: prepare('revision'), life: prepare('life') }
  }
  const atOrBefore = prepareLookups('<=', 'DESC')
  const after = prepareLookups('>', 'ASC')
  const selectUncertainLives = db.prepare(uncertainBroadcastsSql)
  const selectFactRevision = db.prepare(`SELECT json_extract(view, '$.revision') AS revision FROM room_views WHERE room_id = ?`)
  /** Returns the first split point with a valid checksum. Skipping a corrupt one is safe, because that only makes the segment longer. */
  const findFirstValid = (roomId: string, rows: Iterable<Record<string, SQLOutputValue>>): SplitPoint | undefined => {
    for (const row of rows) {
      const [revision, life, createdAt] = [Number(row['revision']), Number(row['life']), String(row['created_at'])]
      if (checksumOf(roomId, revision, life, createdAt) === row['sha256']) {
        return { revision, life, createdAt }
      }
    }
    return undefined
  }
  return {
    findSegment: (roomId: string, { by, first, last: lastRevision, before }: SegmentRequest): RoomSegment => ({
      from: findFirstValid(roomId, atOrBefore[by].iterate(roomId, first, before)),
      to: findFirstValid(roomId, after[by].iterate(roomId, lastRevision, before)),
    }),
    lastFactRevisionOf: (roomId: string): number => Number(selectFactRevision.get(roomId)?.['revision'] ?? -1),
    /**
     * Returns the numbers of the room's broadcasts in which the exact start or end of an ownership period is unknown, in ascending order.
     */
    uncertainLives: (roomId: string): readonly number[] => selectUncertainLives.all(roomId).map(({ life }) => Number(life)),
  }
}

const checksumOf = (...row: readonly [roomId: string, revision: number, life: number, createdAt: string]): string =>
  hash('sha256', JSON.stringify(row))
