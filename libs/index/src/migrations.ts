import type { ReadModelSchema } from '#index/derived'

export const migrations: ReadModelSchema['migrations'] = {
  // Version 0.3.0 stored times, IDs, and views as text.
  26: {
    rooms: `room_id, status, pack_time(created_at), pack_time(updated_at), owner, activity_status, is_public_visible, categories,
      folded_id, folded_name`,
    ownerships: `account, pack_time(since), room_id, pack_id(event_id), view ->> 'life', view ->> 'link' = 'first', pack_json(view)`,
    owner_changes: `room_id, pack_time(at), sequence, life, view ->> 'revision', from_account, to_account, actor, requested_by,
      on_behalf_of, pack_json(view)`,
    actions: `room_id, revision, person, pack_time(at), operation_id, pack_json(json_array(type, event_id, role, is_imported))`,
    broadcasts: `id, room_id, life, end_ms, view -> 'roomName', pack_json(view)`,
    broadcast_figures: `change, broadcast, iif(owners IS NULL, NULL, pack_json(owners)), iif(on_air IS NULL, NULL, pack_json(on_air)),
      room_id, life, from_ms, to_ms, earliest_ms, latest_ms, seconds, cause, leader, viewers, gifts_sent, gift_coins, gift_senders, likes,
      has_totals, is_uncertain, recorded_ms, has_on_air_warnings`,
    on_air_events: `room_id, pack_time(occurred_at), pack_id(event_id), pack_json(view), retry_key`,
    anomalies: `room_id, pack_id(event_id), kind, pack_time(known_at), pack_time(occurred_at), is_reviewed, is_routine, pack_json(view)`,
    named_owners: `account, room_id, pack_time(known_at), pack_time(since), pack_time(until)`,
  },
}
