import type { FeedEvent, Schemas } from '#client'
import { findLongestServingOwner, getKnownOwnerPeriods } from '#room'
import type { Database } from './database.js'
import { toFlatColumns } from './flat-columns.js'
import { serializeRows } from './serialize-rows.js'

/** The tables whose rows each belong to one broadcast. */
const broadcastTables = ['broadcasts', 'ownerships', 'owner_changes', 'on_air']
const growingDurations = { secondsAtLeast: null, onAir: null, onAirSeconds: null }
/** This many characters of an event's cursor survive an erasure. */
const cursorPrefixLength = 24
const livesParameter = 'unnest($1::text[], $2::integer[]) AS changed (room_id, life)'
const broadcastSpan = 'sync_span(started_at, started_within, ended_at, ended_within)'
const overlapsGap = `EXISTS (
  SELECT FROM ${broadcastSpan} AS span, coverage_gaps
  WHERE brief_restart IS NOT TRUE AND resolution IS NULL AND "from" < upper(span) AND coalesce("to", 'infinity') > lower(span)
)`

const toBroadcastRow = ({
  ownerships: _ownerships,
  ownerChanges: _changes,
  onAirPeriods: _periods,
  ...broadcast
}: Schemas['Broadcast']): object => ({
  ...broadcast,
  ...broadcast.statistics,
  ...(broadcast.status === 'live' && growingDurations),
  ...toFlatColumns(broadcast.ending ?? {}),
  endingKind: broadcast.ending?.kind,
  seatsRecorded: broadcast.onAir !== null,
  creditedOwner: findLongestServingOwner(getKnownOwnerPeriods(broadcast)),
})

/** Identifies the content of an event. An erasure changes its `erasureid`, and an event that is recorded again has a new cursor. */
export const getEventVersion = ({ cursor, erasureid, initiator }: FeedEvent): string => [cursor, erasureid, initiator].join('')

/** The statements that change the warehouse. Call them inside a transaction. */
export class Tables {
  readonly #database: Database

  constructor(database: Database) {
    this.#database = database
  }

  /** Skips the events that the table already has. */
  addEvents(events: readonly FeedEvent[]): Promise<void> {
    return this.#database.insert('events', events, 'ON CONFLICT (id) DO NOTHING')
  }

  async deleteEvents(ids: readonly string[]): Promise<void> {
    await this.#database.query('DELETE FROM events WHERE id = ANY ($1)', ids)
  }

  /** Returns what `getEventVersion` returned for each stored event of the room, by event ID. */
  async readEventVersions(roomId: string): Promise<Map<string, string>> {
    const sql = 'SELECT id, concat(cursor, erasureid, initiator) AS version FROM events WHERE subject = $1'
    const rows = await this.#database.query<{ id: string; version: string }>(sql, roomId)
    return new Map(rows.map(({ id, version }) => [id, version]))
  }

  async replaceRooms(rooms: readonly Schemas['ListedRoom'][]): Promise<void> {
    const roomIds = rooms.map(({ roomId }) => roomId)
    await this.#database.query('DELETE FROM rooms WHERE room_id = ANY ($1)', roomIds)
    await this.#database.insert('rooms', rooms)
    // A late fact can merge two broadcasts, so that the last number is no longer used.
    await this.#deleteBroadcasts(rooms, '>')
  }

  /** @param broadcasts Items that were listed with `include=details`. */
  async replaceBroadcasts(broadcasts: readonly Schemas['Broadcast'][]): Promise<void> {
    const rowsByTable = {
      broadcasts: broadcasts.map(toBroadcastRow),
      ownerships: broadcasts.flatMap(({ ownerships }) => ownerships!),
      owner_changes: broadcasts
        .flatMap(({ ownerChanges }) => ownerChanges!)
        .map((change) => ({ ...change, ...toFlatColumns(change), fromOwner: change.from, toOwner: change.to })),
      on_air: broadcasts.flatMap(({ roomId, onAirPeriods }) => onAirPeriods!.map((period) => ({ roomId, ...period }))),
    }
    await this.#deleteBroadcasts(broadcasts, '=')
    for (const [table, rows] of Object.entries(rowsByTable)) {
      await this.#database.insert(table, rows)
    }
    await this.#markGapOverlaps(
      `(room_id, life) IN (SELECT * FROM ${livesParameter})`,
      broadcasts.map(({ roomId }) => roomId),
      broadcasts.map(({ life }) => life),
    )
  }

  /** Writes only the differences, because `--follow` calls this every few seconds. */
  async replaceCoverage({ since, items }: Pick<Schemas['CoveragePage'], 'since' | 'items'>): Promise<void> {
    const changedGaps = await this.#database.query<{ span: string }>(
      `WITH listed AS (SELECT * FROM json_populate_recordset(NULL::coverage_gaps, $1)),
         deleted AS (DELETE FROM coverage_gaps WHERE coverage_gaps::text NOT IN (SELECT listed::text FROM listed) RETURNING *),
         inserted AS (INSERT INTO coverage_gaps SELECT * FROM listed EXCEPT SELECT * FROM coverage_gaps RETURNING *)
       SELECT sync_span("from", NULL, "to", NULL) AS span FROM (TABLE deleted UNION TABLE inserted) AS changed WHERE brief_restart IS NOT TRUE`,
      serializeRows(items),
    )
    if (changedGaps.length > 0) {
      await this.#markGapOverlaps(
        `${broadcastSpan} && ANY ($1::tstzrange[])`,
        changedGaps.map(({ span }) => span),
      )
    }
    await this.#database.query('UPDATE sync_state SET coverage_since = $1', since)
  }

  async markUpToDate(): Promise<void> {
    await this.#database.query('UPDATE sync_state SET synced_at = now()')
  }

  markAllRoomsStale(): Promise<void> {
    return this.#markStale('SELECT subject FROM events UNION SELECT room_id FROM rooms UNION SELECT room_id FROM broadcasts')
  }

  /** Versions before 0.16.0 neither sent nor stored the `initiator` of an event. */
  markRoomsWithoutInitiatorStale(): Promise<void> {
    return this.#markStale(
      `SELECT DISTINCT subject FROM events WHERE type IN ('room-ledger.OwnerChanged', 'room-ledger.RoomDestroyed') AND initiator IS NULL`,
    )
  }

  /** Marks the rooms that `SubjectErased` events report, also under the IDs that they had before the erasure. */
  markErasedRoomsStale(notices: readonly FeedEvent<'SubjectErased'>[]): Promise<void> {
    return this.#markStale(
      `SELECT subject FROM events WHERE left(cursor, ${cursorPrefixLength}) = ANY ($1) UNION SELECT unnest($2::text[])`,
      notices.flatMap(({ data }) => data.cursors ?? []).map((cursor) => cursor.slice(0, cursorPrefixLength)),
      notices.map(({ subject }) => subject),
    )
  }

  /** A poll can copy a room before its first event. If that room is then renamed, no notice leads to its old ID. */
  markRoomsWithoutEventsStale(): Promise<void> {
    return this.#markStale(
      `SELECT room_id FROM (SELECT room_id FROM rooms UNION SELECT room_id FROM broadcasts) AS known
       WHERE NOT EXISTS (SELECT FROM events WHERE subject = room_id)`,
    )
  }

  /** Retention does not say which rooms it changed. Holds and the retention scope keep some of these rooms as they are. */
  markOldRoomsStale(expiredBefore: string): Promise<void> {
    return this.#markStale(
      `SELECT subject FROM events WHERE time < $1
       UNION SELECT room_id FROM broadcasts WHERE coalesce(started_at, (started_within ->> 'by')::timestamptz) < $1`,
      expiredBefore,
    )
  }

  markRoomsStale(roomIds: readonly string[]): Promise<void> {
    return this.#markStale('SELECT unnest($1::text[])', roomIds)
  }

  /** Remembers the rooms to reload once they are readable. It omits a room without rows in `events`, whose ID may have been erased. */
  async markRoomsDenied(roomIds: readonly string[]): Promise<void> {
    await this.#database.query(
      `INSERT INTO sync_denied_rooms SELECT room_id FROM unnest($1::text[]) AS room_id
       WHERE EXISTS (SELECT FROM events WHERE subject = room_id) ON CONFLICT DO NOTHING`,
      roomIds,
    )
  }

  async unmarkDeniedRooms(roomIds: readonly string[]): Promise<void> {
    await this.#database.query('DELETE FROM sync_denied_rooms WHERE room_id = ANY ($1)', roomIds)
  }

  /**
   * Returns the rooms whose latest fact is missing from `rooms` or `broadcasts`. Only the facts in `events` count, because those were read
   * before the lists. A later broadcast is enough, because a late fact can belong to one that has expired.
   */
  async selectUnlistedRooms(roomIds: readonly string[]): Promise<string[]> {
    const rows = await this.#database.query<{ room_id: string }>(
      `SELECT room_id FROM unnest($1::text[]) AS room (room_id), LATERAL (
         SELECT revision, life FROM room_history AS entry
         WHERE entry.room_id = room.room_id AND life > 0 AND EXISTS (SELECT FROM events WHERE id = entry.event_id COLLATE "C")
         ORDER BY revision DESC LIMIT 1
       ) AS latest
       WHERE NOT EXISTS (SELECT FROM rooms WHERE rooms.room_id = room.room_id AND rooms.revision >= latest.revision)
         OR NOT EXISTS (SELECT FROM broadcasts WHERE broadcasts.room_id = room.room_id AND broadcasts.life >= latest.life)`,
      roomIds,
    )
    return rows.map((row) => row.room_id)
  }

  async listDeniedRooms(): Promise<string[]> {
    const rows = await this.#database.query<{ room_id: string }>('SELECT room_id FROM sync_denied_rooms')
    return rows.map((row) => row.room_id)
  }

  async listStaleRooms(limit: number): Promise<string[]> {
    const rows = await this.#database.query<{ room_id: string }>('SELECT room_id FROM sync_stale_rooms LIMIT $1', limit)
    return rows.map((row) => row.room_id)
  }

  /** Deletes everything about the rooms except their events. */
  async clearRooms(roomIds: readonly string[]): Promise<void> {
    for (const table of ['sync_stale_rooms', 'rooms', ...broadcastTables]) {
      await this.#database.query(`DELETE FROM ${table} WHERE room_id = ANY ($1)`, roomIds)
    }
  }

  /** Derives `overlaps_gap` from the stored gaps, because `recordedSince` does not report the broadcasts that a gap has changed. */
  async #markGapOverlaps(condition: string, ...values: unknown[]): Promise<void> {
    const sql = `UPDATE broadcasts SET overlaps_gap = ${overlapsGap} WHERE ${condition} AND overlaps_gap IS DISTINCT FROM ${overlapsGap}`
    await this.#database.query(sql, ...values)
  }

  async #markStale(selectRoomIds: string, ...values: unknown[]): Promise<void> {
    await this.#database.query(`INSERT INTO sync_stale_rooms ${selectRoomIds} ON CONFLICT DO NOTHING`, ...values)
  }

  async #deleteBroadcasts(lives: readonly { readonly roomId: string; readonly life: number }[], comparison: '=' | '>'): Promise<void> {
    for (const table of broadcastTables) {
      await this.#database.query(
        `DELETE FROM ${table} AS stored USING ${livesParameter}
         WHERE stored.room_id = changed.room_id AND stored.life ${comparison} changed.life`,
        lives.map(({ roomId }) => roomId),
        lives.map(({ life }) => life),
      )
    }
  }
}
