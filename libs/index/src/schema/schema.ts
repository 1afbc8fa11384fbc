import type { ReadModelSchema } from '#index/projectors'

/**
 * The columns that rooms are filtered by. A search with few matches scans all rooms, so these columns are stored separately from the large
 * JSON views and are included in the indexes. Scanning 100,000 rooms then takes tens of milliseconds instead of seconds.
 */
const filterColumns = 'owner, activity_status, is_public_visible, categories, folded_id, folded_name'

/**
 * Every index on `rooms` starts with the status column, so one index serves both active and destroyed rooms. Listing all rooms merges the
 * two index ranges. The numeric columns have no declared type, so that an unexpected value from the vendor cannot stop the indexer.
 *
 * Columns of type ANY hold the results of `packTime` or `packId`, and BLOB columns hold the results of `packJson`.
 */
const tables = `
  CREATE TABLE rooms (
    room_id TEXT, status TEXT, created_at ANY NOT NULL, updated_at ANY NOT NULL, owner TEXT, activity_status, is_public_visible,
    categories TEXT NOT NULL, folded_id TEXT NOT NULL, folded_name TEXT NOT NULL, PRIMARY KEY (status, room_id)
  ) WITHOUT ROWID;
  CREATE INDEX rooms_by_update ON rooms (status, updated_at, room_id, ${filterColumns});
  CREATE INDEX rooms_by_creation ON rooms (status, created_at, room_id, updated_at, ${filterColumns});
  CREATE INDEX rooms_of_owner_by_update ON rooms (status, owner, updated_at, room_id);
  CREATE INDEX rooms_of_owner_by_creation ON rooms (status, owner, created_at, room_id);
  CREATE INDEX rooms_of_owner ON rooms (status, owner, room_id);
  CREATE TABLE room_views (room_id TEXT PRIMARY KEY, recorded_at TEXT NOT NULL, view TEXT NOT NULL) STRICT;
  CREATE INDEX rooms_by_recording ON room_views (recorded_at, room_id);

  CREATE TABLE room_states (
    room_id TEXT PRIMARY KEY, revision INTEGER NOT NULL, position INTEGER NOT NULL, state TEXT NOT NULL, sha256 TEXT NOT NULL
  ) STRICT;

  CREATE TABLE rooms_to_ask_about (room_id TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;

  CREATE TABLE unreported_changes (
    room_id TEXT NOT NULL, event_id TEXT NOT NULL, recorded_at TEXT NOT NULL, is_unexplained_owner INTEGER NOT NULL, PRIMARY KEY (room_id, event_id)
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX unreported_changes_by_time ON unreported_changes (recorded_at, is_unexplained_owner);
  CREATE TABLE callbacks_heard (id INTEGER PRIMARY KEY, at TEXT NOT NULL) STRICT;

  CREATE TABLE operations (
    operation_id TEXT PRIMARY KEY, room_id TEXT NOT NULL, status TEXT NOT NULL, is_open INTEGER NOT NULL, requested_by TEXT NOT NULL,
    requested_at TEXT NOT NULL, on_behalf_of TEXT, folded_reason TEXT, view TEXT NOT NULL, requester_name TEXT
  ) STRICT;
  CREATE INDEX operations_by_time ON operations (requested_at, operation_id);
  CREATE INDEX operations_of_room ON operations (room_id, requested_at, operation_id);
  CREATE INDEX operations_of_status ON operations (status, requested_at, operation_id);
  CREATE INDEX operations_of_kind ON operations (view ->> 'kind', requested_at, operation_id, status);
  CREATE INDEX operations_of_requester ON operations (requested_by, requested_at, operation_id);
  CREATE INDEX operations_of_requester_name ON operations (requester_name, requested_at, operation_id) WHERE requester_name IS NOT NULL;
  CREATE INDEX operations_on_behalf_of ON operations (on_behalf_of, requested_at, operation_id) WHERE on_behalf_of IS NOT NULL;
  CREATE INDEX operation_reasons ON operations (requested_at, folded_reason) WHERE folded_reason IS NOT NULL;
  CREATE INDEX open_operations ON operations (requested_at, operation_id) WHERE is_open = 1;

  CREATE TABLE ownerships (
    account TEXT NOT NULL, since ANY NOT NULL, room_id TEXT NOT NULL, event_id ANY NOT NULL, life INTEGER NOT NULL,
    is_first INTEGER NOT NULL, view BLOB NOT NULL, PRIMARY KEY (account, since, room_id, event_id)
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX ownerships_of_room ON ownerships (room_id, life, is_first);

  CREATE TABLE owner_changes (
    room_id TEXT NOT NULL, at ANY NOT NULL, sequence INTEGER NOT NULL, life INTEGER NOT NULL, revision INTEGER NOT NULL, from_account TEXT,
    to_account TEXT NOT NULL, actor TEXT NOT NULL, requested_by TEXT, on_behalf_of TEXT, requester_name TEXT,
    initiator TEXT NOT NULL, view BLOB NOT NULL, PRIMARY KEY (room_id, at, sequence)
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX owner_changes_by_time ON owner_changes (at, room_id, sequence);
  CREATE INDEX owner_changes_of_initiator ON owner_changes (initiator, at, room_id, sequence);
  CREATE INDEX owner_changes_from ON owner_changes (from_account, at, room_id, sequence);
  CREATE INDEX owner_changes_to ON owner_changes (to_account, at, room_id, sequence);
  CREATE INDEX owner_changes_of_actor ON owner_changes (actor, at, room_id, sequence);
  CREATE INDEX owner_changes_of_requester ON owner_changes (requested_by, at, room_id, sequence) WHERE requested_by IS NOT NULL;
  CREATE INDEX owner_changes_of_requester_name ON owner_changes (requester_name, at, room_id, sequence) WHERE requester_name IS NOT NULL;
  CREATE INDEX owner_changes_on_behalf_of ON owner_changes (on_behalf_of, at, room_id, sequence) WHERE on_behalf_of IS NOT NULL;

  CREATE TABLE actions (
    room_id TEXT, revision INTEGER, person TEXT, at ANY NOT NULL, operation_id TEXT, view BLOB NOT NULL,
    PRIMARY KEY (room_id, revision, person)
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX actions_of_person ON actions (person, at, room_id, revision);
  CREATE TABLE people (person TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
  CREATE TRIGGER remove_person_without_actions AFTER DELETE ON actions
  WHEN NOT EXISTS (SELECT 1 FROM actions WHERE person = old.person) BEGIN
    DELETE FROM people WHERE person = old.person;
  END;

  CREATE TABLE broadcasts (
    id INTEGER PRIMARY KEY, room_id TEXT, life INTEGER, end_ms REAL, room_name_json TEXT, view BLOB, UNIQUE (room_id, life)
  ) STRICT;
  CREATE INDEX broadcasts_of_room_by_end ON broadcasts (room_id, end_ms, life);
  CREATE TABLE broadcast_figures (
    change INTEGER PRIMARY KEY, broadcast INTEGER UNIQUE, owners BLOB, on_air BLOB, room_id TEXT, life INTEGER,
    from_ms INTEGER, to_ms INTEGER, earliest_ms INTEGER, latest_ms INTEGER, seconds NUMERIC, cause TEXT, leader TEXT,
    viewers NUMERIC, gifts_sent NUMERIC, gift_coins NUMERIC, gift_senders NUMERIC, likes NUMERIC,
    has_totals INTEGER, is_uncertain INTEGER, recorded_ms INTEGER, has_on_air_warnings INTEGER, ending TEXT, categories TEXT,
    taken_down_by TEXT, has_several_owners INTEGER
  );
  CREATE INDEX deleted_broadcasts ON broadcast_figures (broadcast) WHERE life = 0;
  CREATE TABLE untimed_owners (room_id TEXT, life INTEGER, account TEXT, PRIMARY KEY (room_id, life, account)) STRICT, WITHOUT ROWID;
  CREATE INDEX untimed_owners_by_account ON untimed_owners (account);
  CREATE TABLE on_air_events (
    room_id TEXT, occurred_at ANY, event_id ANY, view BLOB NOT NULL, retry_key TEXT, PRIMARY KEY (room_id, occurred_at, event_id)
  ) STRICT, WITHOUT ROWID;
  CREATE INDEX on_air_events_by_retry_key ON on_air_events (room_id, retry_key) WHERE retry_key IS NOT NULL;
  CREATE TABLE settled_on_air (
    batch INTEGER PRIMARY KEY AUTOINCREMENT, room_id TEXT NOT NULL, life INTEGER NOT NULL, periods TEXT NOT NULL
  ) STRICT;
  CREATE INDEX settled_on_air_of_broadcast ON settled_on_air (room_id, life);
  CREATE TABLE on_air_streams (room_id TEXT PRIMARY KEY, revision INTEGER NOT NULL, position TEXT NOT NULL) STRICT, WITHOUT ROWID;

  CREATE TABLE anomalies (
    room_id TEXT NOT NULL, event_id ANY NOT NULL, kind TEXT NOT NULL, known_at ANY NOT NULL, occurred_at ANY NOT NULL,
    is_reviewed INTEGER NOT NULL, is_routine INTEGER NOT NULL, outsider TEXT NOT NULL, view BLOB NOT NULL,
    PRIMARY KEY (room_id, event_id, kind)
  ) STRICT;
  CREATE INDEX anomalies_by_time ON anomalies (known_at, occurred_at, room_id, event_id, kind, is_reviewed, is_routine);
  CREATE INDEX anomalies_of_kind ON anomalies (kind, known_at, occurred_at, room_id, event_id, is_reviewed, is_routine);
  CREATE INDEX anomalies_of_room ON anomalies (room_id, known_at, occurred_at, event_id, kind, is_reviewed, is_routine);
  CREATE INDEX reviewed_anomalies ON anomalies (known_at, occurred_at, room_id, event_id, kind, is_routine) WHERE is_reviewed = 1;
  CREATE TABLE anomaly_counts (
    kind TEXT NOT NULL, is_reviewed INTEGER NOT NULL, is_routine INTEGER NOT NULL, outsider TEXT NOT NULL, count INTEGER NOT NULL,
    PRIMARY KEY (kind, is_reviewed, is_routine, outsider)
  ) STRICT, WITHOUT ROWID;
  CREATE TRIGGER count_new_anomaly AFTER INSERT ON anomalies BEGIN
    INSERT INTO anomaly_counts VALUES (new.kind, new.is_reviewed, new.is_routine, new.outsider, 1) ON CONFLICT DO UPDATE SET count = count + 1;
  END;
  CREATE TRIGGER count_lost_anomaly AFTER DELETE ON anomalies BEGIN
    UPDATE anomaly_counts SET count = count - 1
    WHERE (kind, is_reviewed, is_routine, outsider) = (old.kind, old.is_reviewed, old.is_routine, old.outsider);
    DELETE FROM anomaly_counts
    WHERE (kind, is_reviewed, is_routine, outsider, count) = (old.kind, old.is_reviewed, old.is_routine, old.outsider, 0);
  END;

  CREATE TABLE watched_streams (
    stream TEXT PRIMARY KEY, problem TEXT, first_revision INTEGER, position TEXT, reason TEXT, checked_at INTEGER
  ) STRICT, WITHOUT ROWID;
  CREATE TABLE foreign_events (
    stream TEXT PRIMARY KEY, revision INTEGER NOT NULL, position TEXT NOT NULL, reason TEXT NOT NULL
  ) STRICT, WITHOUT ROWID;

  CREATE TABLE named_owners (
    account TEXT NOT NULL, room_id TEXT NOT NULL, known_at ANY NOT NULL, since ANY, until ANY, PRIMARY KEY (account, room_id)
  ) STRICT, WITHOUT ROWID;

  CREATE TABLE participants (
    id INTEGER PRIMARY KEY AUTOINCREMENT, room_id TEXT NOT NULL, account TEXT NOT NULL, role TEXT NOT NULL, UNIQUE (room_id, account, role)
  ) STRICT;
`

/** The tables that have rows for each room, other than `rooms`, `named_owners`, `participants`, and the broadcast tables. */
export const perRoomTables = [
  'room_views',
  'room_states',
  'rooms_to_ask_about',
  'unreported_changes',
  'operations',
  'ownerships',
  'owner_changes',
  'actions',
  'anomalies',
]

/** Increment `formatVersion` whenever the tables above or their contents change. The next start then rebuilds the index. */
export const roomIndexSchema: ReadModelSchema = { formatVersion: 38, tables }

/** Selects the newest `recorded_at`. This value never decreases, because the indexer corrects for clock skew. */
export const newestRecordedAtSql = 'SELECT max(recorded_at) AS recorded_at FROM room_views'
