import { createHostDays } from './host-days.js'
import { beginningOfTime } from './position.js'

/**
 * The statements that bring the tables from each format to the next. The tables are a released interface, so add a migration instead of
 * editing one. A column is filled from the API field of the same name.
 *
 * Accounts have hash indexes, because the vendor does not limit their length, and a B-tree rejects long values.
 */
export const migrations: readonly string[] = [
  `
  CREATE TABLE events (
    id text COLLATE "C" PRIMARY KEY, type text, subject text, time timestamptz, notbefore timestamptz, recordedtime timestamptz,
    revision integer, life integer, origin text, imported boolean, timesource text, authtype text, authid text, correlationid text,
    causationid text, operationid text, attribution text, erasureid text, source text, cursor text COLLATE "C", data jsonb
  );
  CREATE INDEX ON events (subject);
  CREATE INDEX ON events (time);
  CREATE INDEX events_cursor_idx ON events (left(cursor, 24));

  CREATE TABLE rooms (
    room_id text PRIMARY KEY, life integer, status text, origin text, owner text, admins text[], info jsonb, metadata jsonb,
    created_at timestamptz, updated_at timestamptz, destroyed_at timestamptz, destroyed_within jsonb, destroy_cause text,
    statistics jsonb, statistics_source text, flags text[], pending_operations jsonb, vendor_heard_at timestamptz, erasures integer,
    revision integer, position text
  );
  CREATE INDEX ON rooms (status);
  CREATE INDEX ON rooms USING hash (owner);

  CREATE TABLE broadcasts (
    room_id text, life integer, room_name text, status text, started_at timestamptz, started_within jsonb, ended_at timestamptz,
    ended_within jsonb, seconds double precision, seconds_at_least double precision, cause text, owners jsonb, statistics jsonb,
    statistics_source text, uncertain boolean, includes_idle_time boolean, on_air jsonb, on_air_seconds double precision,
    on_air_warnings text[], recorded_at timestamptz, PRIMARY KEY (room_id, life)
  );
  CREATE INDEX ON broadcasts (status);
  CREATE INDEX ON broadcasts (started_at);
  CREATE INDEX ON broadcasts (ended_at);

  CREATE TABLE ownerships (
    room_id text, life integer, account text, since timestamptz, since_within jsonb, until timestamptz, until_within jsonb,
    link text, time_source text, event_id text
  );
  CREATE INDEX ON ownerships (room_id, life);
  CREATE INDEX ON ownerships (until);
  CREATE INDEX ON ownerships USING hash (account);

  CREATE TABLE owner_changes (
    room_id text, life integer, room_name text, at timestamptz, "from" text, "to" text, last_known_owner text, since timestamptz,
    since_within jsonb, until timestamptz, until_within jsonb, occurred_after timestamptz, claimed_at timestamptz, time_source text,
    source text, imported boolean, actor jsonb, operation_id text, attribution text, requested_by jsonb, reason text, link text,
    late boolean, recorded_at timestamptz, event_id text, position text
  );
  CREATE INDEX ON owner_changes (room_id, life);
  CREATE INDEX ON owner_changes (at);

  CREATE TABLE on_air (
    room_id text, life integer, account text, seat bigint, since timestamptz, since_within jsonb, until timestamptz, until_within jsonb,
    ended_by text
  );
  CREATE INDEX ON on_air (room_id, life);
  CREATE INDEX ON on_air (until);
  CREATE INDEX ON on_air USING hash (account);

  CREATE TABLE coverage_gaps ("from" timestamptz, "to" timestamptz, cause text);
  CREATE INDEX ON coverage_gaps ("from");

  CREATE TABLE sync_stale_rooms (room_id text PRIMARY KEY);
  CREATE TABLE sync_state (format integer NOT NULL, position jsonb, synced_at timestamptz, coverage_since timestamptz);
  INSERT INTO sync_state (format) VALUES (0);
  `,
  `
  ALTER TABLE broadcasts
    ADD overlaps_gap boolean, ADD seats_recorded boolean, ADD credited_owner text, ADD total_viewers bigint, ADD total_gifts_sent bigint,
    ADD total_gift_coins bigint, ADD total_unique_gift_senders bigint, ADD total_likes_received bigint;
  -- PostgreSQL rejects updates and deletes in a published table that has neither a key nor a replica identity.
  ALTER TABLE ownerships REPLICA IDENTITY FULL;
  ALTER TABLE owner_changes REPLICA IDENTITY FULL;
  ALTER TABLE on_air REPLICA IDENTITY FULL;
  ALTER TABLE coverage_gaps REPLICA IDENTITY FULL, ADD brief_restart boolean;
  ALTER TABLE sync_state REPLICA IDENTITY FULL, ADD lease_id uuid, ADD lease_pid integer, ADD lease_until timestamptz;

  -- The next poll copies every broadcast again. The index tells host_days whether any is left.
  UPDATE sync_state SET position = position || '{"changedSince": "${beginningOfTime}", "unfinishedPoll": null, "usesLease": true}';
  ALTER TABLE sync_state ADD CONSTRAINT needs_a_newer_room_ledger CHECK (position ? 'usesLease');
  CREATE INDEX broadcasts_unmigrated_idx ON broadcasts (life) WHERE seats_recorded IS NULL;

  -- The time in which a broadcast may have been open. The casts are immutable, because the API's times name their zone.
  CREATE FUNCTION sync_span(started_at timestamptz, started_within jsonb, ended_at timestamptz, ended_within jsonb)
  RETURNS tstzrange LANGUAGE plpgsql IMMUTABLE AS $$
  DECLARE
    earliest_start timestamptz := coalesce(started_at, (started_within ->> 'after')::timestamptz, '-infinity');
    latest_end timestamptz := coalesce(ended_at, (ended_within ->> 'by')::timestamptz, 'infinity');
  BEGIN
    RETURN tstzrange(least(earliest_start, latest_end), latest_end, '[]');
  END
  $$;
  CREATE INDEX ON broadcasts USING gist (sync_span(started_at, started_within, ended_at, ended_within));
  CREATE INDEX ON broadcasts USING hash (credited_owner);

  -- If the clocks go back to midnight, PostgreSQL chooses the second midnight. The end of the day before finds the first.
  CREATE FUNCTION sync_day_start(day date, zone text) RETURNS timestamptz LANGUAGE sql STABLE AS $$
    SELECT least(day::timestamp AT TIME ZONE zone, (day - interval '1 ms') AT TIME ZONE zone + interval '1 ms')
  $$;
  ${createHostDays}
  COMMENT ON FUNCTION host_days(text, date, date, double precision) IS
    'The pay statement: one row per account and day in a time zone, with times, totals, and warnings. Both days are included.';
  `,
  // Each run replaces the gaps that differ, which fills the new columns.
  'ALTER TABLE coverage_gaps ADD reason text, ADD resolution jsonb',
  // Replacing the function keeps its grants, and the views that use it.
  createHostDays,
  `
  ALTER TABLE broadcasts ADD ending jsonb, ADD category jsonb;
  CREATE TABLE operations (
    operation_id text PRIMARY KEY, room_id text, kind text, status text, doubtful boolean, requested_by jsonb, requested_at timestamptz,
    reason text, reason_erased boolean, parameters jsonb, vendor jsonb, confirmation jsonb, cause text, owner text, room_name text,
    position text
  );
  CREATE INDEX ON operations (room_id, requested_at);
  CREATE INDEX ON operations (requested_at);

  CREATE TABLE room_history (
    room_id text, revision integer, life integer, event_id text, type text, changes jsonb, erased_fields text[], omitted integer,
    occurred_at timestamptz, occurred_after timestamptz, claimed_at timestamptz, time_source text, recorded_at timestamptz,
    clock_offset_ms double precision, source text, imported boolean, actor jsonb, operation_id text, attribution text, requested_by jsonb,
    reason text, reason_erased boolean, late boolean, after_destroy boolean, position text, PRIMARY KEY (room_id, revision)
  );
  CREATE INDEX ON room_history (room_id, occurred_at);
  CREATE INDEX ON room_history (room_id, life, occurred_at);

  CREATE TABLE sync_changed_rooms (room_id text PRIMARY KEY, since timestamptz NOT NULL, changes_life boolean NOT NULL);
  CREATE TABLE sync_denied_rooms (room_id text PRIMARY KEY);
  ALTER TABLE sync_state ADD expired_before timestamptz;
  ${createHostDays}
  INSERT INTO sync_changed_rooms SELECT DISTINCT subject, '-infinity'::timestamptz, true FROM events;
  UPDATE sync_state SET position = position || '{"changedSince": "${beginningOfTime}", "unfinishedPoll": null}';
  `,
  `
  ALTER TABLE events ADD initiator text;
  ALTER TABLE broadcasts ADD ending_kind text, ADD is_takedown boolean, ADD actor_id text, ADD requested_by_id text, ADD on_behalf_of text;
  ALTER TABLE ownerships ADD possible boolean;
  ALTER TABLE owner_changes
    ADD from_owner text, ADD to_owner text, ADD initiator text, ADD actor_id text, ADD requested_by_id text, ADD on_behalf_of text,
    ADD possible boolean, ADD clock_offset_ms double precision, ADD reason_erased boolean;
  ALTER TABLE operations ADD requested_by_id text, ADD on_behalf_of text, ADD is_room_name_erased boolean;
  ALTER TABLE room_history ADD actor_id text, ADD requested_by_id text, ADD on_behalf_of text, ADD possible boolean;

  ALTER TABLE sync_changed_rooms ADD names_owner boolean NOT NULL DEFAULT true, ADD names_title boolean NOT NULL DEFAULT true;
  CREATE INDEX ON events (subject) WHERE origin = 'command';
  CREATE INDEX ON events (subject, time) WHERE type IN ('room-ledger.RoomCreated', 'room-ledger.OwnerChanged');
  CREATE INDEX ON room_history (room_id, occurred_at) WHERE changes @> '[{"field": "owner"}]';
  CREATE INDEX ON room_history (room_id, occurred_at) WHERE changes @> '[{"field": "roomName"}]';
  CREATE INDEX ON room_history (room_id, occurred_at) WHERE source = 'reconciliation' OR type IN ('RoomCreated', 'RoomDestroyed');

  -- It runs with its owner's privileges, so that a caller of host_days needs no grant on sync_state.
  CREATE OR REPLACE FUNCTION sync_expired_before() RETURNS timestamptz LANGUAGE sql STABLE SECURITY DEFINER SET search_path FROM CURRENT AS $$
    SELECT expired_before FROM sync_state
  $$;
  GRANT EXECUTE ON FUNCTION sync_expired_before TO PUBLIC;
  ${createHostDays}
  -- As after an upgrade of the service, the next pass reads everything again. That fills the new columns, and corrects overlaps_gap,
  -- which earlier versions could leave wrong with another DateStyle than ISO.
  UPDATE sync_state SET position = jsonb_set(position, '{status,version}', '""');
  `,
]
