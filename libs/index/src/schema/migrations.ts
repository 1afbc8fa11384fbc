import type { DatabaseSync } from 'node:sqlite'
import type { ReadModelSchema } from '#index/projectors'
import { accessLogStream, isLostHeartbeat, roomExistsErrorCode, type OnAirEvent } from '#room'
import { createBroadcastsWriter } from '../broadcasts/broadcasts-writer.js'
import { parseViewColumn } from '../common/paging.js'

const operations = `*, view ->> '$.requestedBy.name'`

/**
 * Only the events tell whether an operation without a reason lost it to an erasure (before 0.6.0), whether an update that a check confirmed
 * lacks a callback, and whether a destroy callback closely followed the check that ended a broadcast (both before 0.10.0). The same holds for
 * whether a late callback was ambiguous, if the vendor did not respond with OK and the room has an operation of the same kind within a day,
 * and for the anomalies of a room that was already live at a create (both before 0.13.0).
 */
export const unmigratableRowsSql = `
  SELECT 1 FROM pragma_user_version, operations WHERE user_version < 28 AND folded_reason IS NULL AND instr(view, 'erased:')
  UNION ALL
  SELECT 1 FROM pragma_user_version, operations WHERE user_version < 30 AND view ->> 'kind' = 'update-room'
    AND view ->> '$.confirmation.source' = 'reconciliation' AND view ->> 'changedNothing' IS NULL
  UNION ALL
  SELECT 1 FROM pragma_user_version, broadcast_figures WHERE user_version < 30 AND is_uncertain
    AND cause <> 'Superseded' AND to_ms < latest_ms
  UNION ALL
  SELECT 1 FROM pragma_user_version, operations AS unclear WHERE user_version < 32 AND view ->> 'hasCallback'
    AND view ->> '$.vendor.errorCode' IS NOT 0 AND EXISTS (
      SELECT 1 FROM operations AS other
      WHERE other.room_id = unclear.room_id AND other.operation_id <> unclear.operation_id
        AND +(other.view ->> 'kind') = unclear.view ->> 'kind' AND abs(julianday(other.requested_at) - julianday(unclear.requested_at)) < 1
    )
  UNION ALL
  SELECT 1 FROM pragma_user_version, operations WHERE user_version < 32 AND status = 'confirmed'
    AND view ->> '$.vendor.errorCode' = ${roomExistsErrorCode}`

export const migrations: ReadModelSchema['migrations'] = {
  // Version 0.3.0 stored times, IDs, and views as text.
  26: {
    rooms: `room_id, status, pack_time(created_at), pack_time(updated_at), owner, activity_status, is_public_visible, categories,
      folded_id, folded_name`,
    ownerships: `account, pack_time(since), room_id, pack_id(event_id), view ->> 'life', view ->> 'link' = 'first', pack_json(view)`,
    owner_changes: `room_id, pack_time(at), sequence, life, view ->> 'revision', from_account, to_account, actor, requested_by,
      on_behalf_of, view ->> '$.requestedBy.name', pack_json(view)`,
    operations,
    actions: `room_id, revision, person, pack_time(at), operation_id, pack_json(json_array(type, event_id, role, is_imported))`,
    broadcasts: `id, room_id, life, end_ms, view -> 'roomName', pack_json(view)`,
    broadcast_figures: `change, broadcast, iif(owners IS NULL, NULL, pack_json(owners)), iif(on_air IS NULL, NULL, pack_json(on_air)),
      room_id, life, from_ms, to_ms, earliest_ms, latest_ms, seconds, cause, leader, viewers, gifts_sent, gift_coins, gift_senders, likes,
      has_totals, is_uncertain, recorded_ms, has_on_air_warnings`,
    on_air_events: `room_id, pack_time(occurred_at), pack_id(event_id), pack_json(view), retry_key`,
    anomalies: `room_id, pack_id(event_id), kind, pack_time(known_at), pack_time(occurred_at), is_reviewed, is_routine, pack_json(view)`,
    named_owners: `account, room_id, pack_time(known_at), pack_time(since), pack_time(until)`,
  },
  // Versions 0.4.0 and 0.5.0 had the requester's name only in the views.
  27: {
    operations,
    owner_changes: `room_id, at, sequence, life, revision, from_account, to_account, actor, requested_by, on_behalf_of,
      unpack_json(view) ->> '$.requestedBy.name', view`,
  },
  // Versions 0.6.0 to 0.9.0 lack only the table of settled periods, which a broadcast fills with its next event.
  28: {},
  29: {},
  // Versions 0.10.0 and 0.11.0 lack only the index of operations by kind.
  30: {},
  // Versions 0.12.0 and 0.13.0 have the same tables.
  31: {},
  32: {},
}

export const finishMigration = (db: DatabaseSync): void => {
  addRecoveryWarnings(db)
  // Versions up to 0.13.0 skip the writes to webhooks that a newer instance has logged, and those up to 0.9.0 skip denied writes. The indexer
  // reads a watched stream again before it reports that it has caught up.
  db.prepare('INSERT OR REPLACE INTO watched_streams (stream) SELECT ? FROM pragma_user_version WHERE user_version < 33').run(
    accessLogStream,
  )
}

/** Adds the warning about an unreported recovery, which versions up to 0.8.0 lack. */
const addRecoveryWarnings = (db: DatabaseSync): void => {
  if (!db.prepare('SELECT 1 FROM pragma_user_version WHERE user_version < 29').get()) {
    return
  }
  const broadcasts = createBroadcastsWriter(db)
  for (const row of db.prepare('SELECT room_id, view FROM on_air_events').iterate()) {
    const event = parseViewColumn<OnAirEvent>(row)
    if (isLostHeartbeat(event)) {
      const time = Date.parse(event.metadata.occurredAt)
      broadcasts.updateOnAir(String(row['room_id']), time, time)
    }
  }
}
