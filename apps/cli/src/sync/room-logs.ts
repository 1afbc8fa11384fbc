import type { FeedEvent, Schemas } from '#client'
import { maxShiftMs, ownerFactTypes, roomEventTypes } from '#room'
import type { Database } from './database.js'
import { toFlatColumns } from './flat-columns.js'
import { isPlainChange } from './plain-changes.js'
import { serializeRows } from './serialize-rows.js'

/** Names the rows of a room that must be read again. A time is undefined if all rows must. */
export interface ChangedRoom {
  readonly roomId: string
  readonly historyFrom?: string | undefined
  readonly operationsFrom?: string | undefined
  readonly hasOperations: boolean
}

export type HistoryRow = Schemas['RoomHistoryItem'] & { readonly roomId: string }

/** A request's time is on the service's clock, which can differ from the vendor's by a minute. */
const clockAllowance = `interval '2 minutes'`

/** A command's row shows the room just before its callback, which can come long after the request. */
const firstAffectedRequest = `least(judged.since, (
  SELECT min((SELECT requested_at FROM operations WHERE operation_id = entry.operation_id)) FROM room_history AS entry
  WHERE room_id = judged.room_id AND occurred_at >= judged.since
))`

const previousLifeStart = `(
  SELECT min(occurred_at) FROM room_history WHERE room_id = judged.room_id AND life >= (
    SELECT life - 1 FROM room_history WHERE room_id = judged.room_id AND occurred_at < judged.since ORDER BY occurred_at DESC, life LIMIT 1
  )
)`

const toEventType = ({ type }: FeedEvent): string => type.replace('room-ledger.', '')

/** Says which parts of the past an event may change. */
const describeReach = (event: FeedEvent) => {
  const type = toEventType(event)
  const namesOwner = type === 'OwnerChanged'
  const { info } = event.data as { readonly info?: { readonly roomName?: unknown } }
  return {
    changesLife: event.origin === 'reconciliation' || (ownerFactTypes.has(type) && !namesOwner),
    namesOwner,
    namesTitle: info?.roomName !== undefined,
  }
}

/** Returns a time as RFC 3339, or NULL if it is before any plausible event. */
const formatTime = (time: string): string =>
  `CASE WHEN ${time} > '2000-01-01' THEN to_char((${time}) AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') END`

/**
 * The statements that maintain `room_history` and `operations`. Call them inside a transaction.
 *
 * A new event can change the history from just before its own time. If it names an owner, or begins or ends a life, it can change any entry
 * of that life and of the one before it. Any fact can show that the room before a command of that life is uncertain. `isPlainChange` finds
 * the common case in which neither happens.
 */
export class RoomLogs {
  readonly #database: Database

  constructor(database: Database) {
    this.#database = database
  }

  async markChanged(events: readonly FeedEvent[]): Promise<void> {
    const changes = events
      .filter((event) => roomEventTypes.includes(toEventType(event)))
      .map((event) => ({
        roomId: event.subject,
        time: event.time,
        recordedtime: event.recordedtime,
        operationId: event.operationid,
        ...describeReach(event),
      }))
    await this.#database.query(
      `INSERT INTO sync_changed_rooms AS marked
       SELECT event.room_id, min(least(time, recordedtime, requested_at)) - interval '${maxShiftMs} ms',
         bool_or(changes_life), bool_or(names_owner), bool_or(names_title)
       FROM json_to_recordset($1) AS event (
         room_id text, time timestamptz, recordedtime timestamptz, operation_id text, changes_life boolean, names_owner boolean, names_title boolean
       )
       LEFT JOIN operations USING (operation_id) GROUP BY event.room_id
       ON CONFLICT (room_id) DO UPDATE SET since = least(marked.since, excluded.since), changes_life = marked.changes_life OR excluded.changes_life,
         names_owner = marked.names_owner OR excluded.names_owner, names_title = marked.names_title OR excluded.names_title`,
      serializeRows(changes),
    )
  }

  markWhollyChanged(roomIds: readonly string[]): Promise<void> {
    return this.#markFromStart('SELECT unnest($1::text[])', roomIds)
  }

  markAllChanged(): Promise<void> {
    return this.#markFromStart('SELECT DISTINCT subject FROM events')
  }

  async hasChanged(): Promise<boolean> {
    return (await this.#database.query('SELECT FROM sync_changed_rooms LIMIT 1')).length > 0
  }

  /** Unmarks some rooms, and deletes their rows that may have changed. */
  async takeChanged(selection: { readonly limit: number } | { readonly roomIds: readonly string[] }): Promise<readonly ChangedRoom[]> {
    const [condition, value] = 'limit' in selection ? ['LIMIT $1', selection.limit] : ['WHERE room_id = ANY ($1)', selection.roomIds]
    const rooms = await this.#database.query<
      Record<'room_id' | 'history_from' | 'operations_from', string | null> & { has_operations: boolean }
    >(
      `WITH taken AS (DELETE FROM sync_changed_rooms WHERE room_id IN (SELECT room_id FROM sync_changed_rooms ${condition}) RETURNING *),
         judged AS MATERIALIZED (SELECT *, ${isPlainChange} AS is_plain FROM taken),
         dated AS MATERIALIZED (SELECT *, CASE WHEN is_plain THEN ${firstAffectedRequest} ELSE ${previousLifeStart} END AS start FROM judged)
       SELECT room_id, ${formatTime('CASE WHEN NOT is_plain AND (changes_life OR names_owner) THEN start ELSE since END')} AS history_from,
         ${formatTime(`start - ${clockAllowance}`)} AS operations_from,
         EXISTS (SELECT FROM events WHERE subject = room_id AND origin = 'command') AS has_operations
       FROM dated`,
      value,
    )
    const parameters = [
      rooms.map((room) => room.room_id),
      rooms.map((room) => room.history_from),
      rooms.map((room) => room.operations_from),
    ]
    await this.#database.query(
      `WITH changed AS (SELECT * FROM unnest($1::text[], $2::timestamptz[], $3::timestamptz[]) AS changed (room_id, history_from, operations_from)),
         history AS (
           DELETE FROM room_history AS stored USING changed
           WHERE stored.room_id = changed.room_id AND occurred_at >= coalesce(history_from, '-infinity')
         )
       DELETE FROM operations AS stored USING changed
       WHERE stored.room_id = changed.room_id AND requested_at >= coalesce(operations_from, '-infinity')`,
      ...parameters,
    )
    return rooms.map((room) => ({
      roomId: room.room_id!,
      historyFrom: room.history_from ?? undefined,
      operationsFrom: room.operations_from ?? undefined,
      hasOperations: room.has_operations,
    }))
  }

  /** A newer event than those in `events` may have moved an entry into the period that was read. That event marks the room again. */
  async addHistory(entries: readonly HistoryRow[]): Promise<void> {
    await this.#database.insert(
      'room_history',
      entries.map((entry) => ({ ...entry, ...toFlatColumns(entry) })),
      'ON CONFLICT DO NOTHING',
    )
  }

  /** An erasure can rename an operation's room before the row under the former ID is deleted. */
  async addOperations(operations: readonly Schemas['Operation'][]): Promise<void> {
    if (operations.length > 0) {
      await this.#database.query(
        'DELETE FROM operations WHERE operation_id = ANY ($1)',
        operations.map(({ operationId }) => operationId),
      )
      await this.#database.insert(
        'operations',
        operations.map((operation) => ({ ...operation, ...toFlatColumns(operation) })),
      )
    }
  }

  async #markFromStart(selectRoomIds: string, ...values: unknown[]): Promise<void> {
    await this.#database.query(
      `INSERT INTO sync_changed_rooms SELECT *, '-infinity', true FROM (${selectRoomIds}) AS room
       ON CONFLICT (room_id) DO UPDATE SET since = excluded.since`,
      ...values,
    )
  }
}
