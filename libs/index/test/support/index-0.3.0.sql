-- A dump of the room index that version 0.3.0 built from migration-events.ts.
BEGIN;
PRAGMA user_version = 26;
CREATE TABLE checkpoint (position TEXT NOT NULL, stream TEXT NOT NULL, revision INTEGER NOT NULL, event_id TEXT NOT NULL) STRICT;
INSERT INTO checkpoint VALUES ('7', 'onAir-show', 0, 'ce63370a-bd85-5bc5-8bec-13737c5b45ac');
CREATE TABLE rooms (
    room_id TEXT, status TEXT, created_at TEXT NOT NULL, updated_at TEXT NOT NULL, owner TEXT, activity_status, is_public_visible,
    categories TEXT NOT NULL, folded_id TEXT NOT NULL, folded_name TEXT NOT NULL, PRIMARY KEY (status, room_id)
  ) WITHOUT ROWID;
INSERT INTO rooms VALUES ('old', 'active', '', '2026-03-26T17:00:40.000Z', 'ben', NULL, NULL, '', 'OLD', '');
INSERT INTO rooms VALUES ('show', 'destroyed', '2026-03-26T17:00:00.000Z', '2026-03-26T17:00:30.000Z', 'dora', NULL, NULL, '', 'SHOW', '晚会 "LIVE"');
CREATE TABLE room_views (room_id TEXT PRIMARY KEY, recorded_at TEXT NOT NULL, view TEXT NOT NULL) STRICT;
INSERT INTO room_views VALUES ('old', '2026-03-26T17:00:40.000Z', '{"roomId":"old","life":1,"status":"active","origin":"observed","owner":"ben","admins":[],"info":{},"metadata":{},"createdAt":null,"updatedAt":"2026-03-26T17:00:40.000Z","destroyedAt":null,"destroyCause":null,"statistics":null,"statisticsSource":null,"revision":0,"vendorHeardAt":"2026-03-26T17:00:40.000Z","pendingOperations":[],"flags":[]}');
INSERT INTO room_views VALUES ('show', '2026-03-26T17:00:30.000Z', '{"roomId":"show","life":1,"status":"destroyed","origin":"created","owner":"dora","admins":[],"info":{"roomName":"晚会 \"live\""},"metadata":{},"createdAt":"2026-03-26T17:00:00.000Z","updatedAt":"2026-03-26T17:00:30.000Z","destroyedAt":"2026-03-26T17:00:30.000Z","destroyCause":"Destroy","statistics":null,"statisticsSource":null,"revision":4,"vendorHeardAt":"2026-03-26T17:00:30.000Z","pendingOperations":[],"flags":["gap","anomaly"]}');
CREATE TABLE room_states (
    room_id TEXT PRIMARY KEY, revision INTEGER NOT NULL, position INTEGER NOT NULL, state TEXT NOT NULL, sha256 TEXT NOT NULL
  ) STRICT;
CREATE TABLE rooms_to_ask_about (room_id TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
CREATE TABLE unreported_changes (
    room_id TEXT NOT NULL, event_id TEXT NOT NULL, recorded_at TEXT NOT NULL, is_unexplained_owner INTEGER NOT NULL, PRIMARY KEY (room_id, event_id)
  ) STRICT, WITHOUT ROWID;
INSERT INTO unreported_changes VALUES ('show', '108b4e2a-64f5-5dca-8d84-56294e634476', '2026-03-26T17:00:10.000Z', 1);
CREATE TABLE callbacks_heard (id INTEGER PRIMARY KEY, at TEXT NOT NULL) STRICT;
INSERT INTO callbacks_heard VALUES (1, '2026-03-26T17:00:40.000Z');
CREATE TABLE operations (
    operation_id TEXT PRIMARY KEY, room_id TEXT NOT NULL, status TEXT NOT NULL, is_open INTEGER NOT NULL, requested_by TEXT NOT NULL,
    requested_at TEXT NOT NULL, on_behalf_of TEXT, folded_reason TEXT, view TEXT NOT NULL
  ) STRICT;
INSERT INTO operations VALUES ('op1', 'show', 'confirmed', 0, 'dashboard', '2026-03-26T17:00:19.000Z', NULL, NULL, '{"operationId":"op1","roomId":"show","kind":"change-owner","status":"confirmed","requestedBy":{"kind":"apiKey","id":"dashboard"},"requestedAt":"2026-03-26T17:00:19.000Z","reason":null,"parameters":{"newOwner":"dora"},"vendor":null,"confirmation":{"eventId":"80975db5-e4f6-5202-8811-d0394f228676","source":"callback","occurredAt":"2026-03-26T17:00:20.000Z","recordedAt":"2026-03-26T17:00:20.000Z","attribution":"unique"},"cause":null,"answeredAt":null,"seen":["newOwner"],"requestEventId":"fefb6066-b85f-5c21-8f41-839b60b7726f","revision":3}');
CREATE TABLE ownerships (
    account TEXT NOT NULL, since TEXT NOT NULL, room_id TEXT NOT NULL, event_id TEXT NOT NULL, view TEXT NOT NULL,
    PRIMARY KEY (account, since, room_id, event_id)
  ) STRICT, WITHOUT ROWID;
INSERT INTO ownerships VALUES ('anna', '', 'old', '4edc42b9-0930-5c91-8260-df69752069ae', '{"roomId":"old","life":1,"since":null,"sinceWithin":{"after":null,"by":"2026-03-26T17:00:40.000Z"},"until":"2026-03-26T17:00:40.000Z","timeSource":"eventTime","eventId":"4edc42b9-0930-5c91-8260-df69752069ae","link":"inferred"}');
INSERT INTO ownerships VALUES ('anna', '2026-03-26T17:00:00.000Z', 'show', 'a8d862a2-8bf8-5ab0-81ab-94b82ee28fdc', '{"roomId":"show","life":1,"since":"2026-03-26T17:00:00.000Z","until":null,"untilWithin":{"after":"2026-03-26T17:00:00.000Z","by":"2026-03-26T17:00:10.000Z"},"timeSource":"eventTime","eventId":"a8d862a2-8bf8-5ab0-81ab-94b82ee28fdc","link":"first"}');
INSERT INTO ownerships VALUES ('ben', '', 'show', '108b4e2a-64f5-5dca-8d84-56294e634476', '{"roomId":"show","life":1,"since":null,"sinceWithin":{"after":"2026-03-26T17:00:00.000Z","by":"2026-03-26T17:00:10.000Z"},"until":null,"untilWithin":{"after":"2026-03-26T17:00:10.000Z","by":"2026-03-26T17:00:20.000Z"},"timeSource":"eventTime","eventId":"108b4e2a-64f5-5dca-8d84-56294e634476","link":"gap"}');
INSERT INTO ownerships VALUES ('ben', '2026-03-26T17:00:40.000Z', 'old', '4edc42b9-0930-5c91-8260-df69752069ae', '{"roomId":"old","life":1,"since":"2026-03-26T17:00:40.000Z","until":null,"timeSource":"eventTime","eventId":"4edc42b9-0930-5c91-8260-df69752069ae","link":"first"}');
INSERT INTO ownerships VALUES ('carla', '', 'show', '80975db5-e4f6-5202-8811-d0394f228676', '{"roomId":"show","life":1,"since":null,"sinceWithin":{"after":"2026-03-26T17:00:10.000Z","by":"2026-03-26T17:00:20.000Z"},"until":"2026-03-26T17:00:20.000Z","timeSource":"eventTime","eventId":"80975db5-e4f6-5202-8811-d0394f228676","link":"inferred"}');
INSERT INTO ownerships VALUES ('dora', '2026-03-26T17:00:20.000Z', 'show', '80975db5-e4f6-5202-8811-d0394f228676', '{"roomId":"show","life":1,"since":"2026-03-26T17:00:20.000Z","until":"2026-03-26T17:00:30.000Z","timeSource":"eventTime","eventId":"80975db5-e4f6-5202-8811-d0394f228676","link":"gap"}');
CREATE TABLE owner_changes (
    room_id TEXT NOT NULL, at TEXT NOT NULL, sequence INTEGER NOT NULL, life INTEGER NOT NULL, from_account TEXT, to_account TEXT NOT NULL,
    actor TEXT NOT NULL, requested_by TEXT, on_behalf_of TEXT, view TEXT NOT NULL, PRIMARY KEY (room_id, at, sequence)
  ) STRICT;
INSERT INTO owner_changes VALUES ('old', '2026-03-26T17:00:40.000Z', 0, 1, 'anna', 'ben', 'anna', NULL, NULL, '{"roomId":"old","roomName":null,"at":"2026-03-26T17:00:40.000Z","life":1,"from":"anna","to":"ben","since":"2026-03-26T17:00:40.000Z","until":null,"timeSource":"eventTime","actor":{"kind":"account","id":"anna"},"source":"callback","eventId":"4edc42b9-0930-5c91-8260-df69752069ae","recordedAt":"2026-03-26T17:00:40.000Z","revision":0,"link":"first","late":false}');
INSERT INTO owner_changes VALUES ('show', '2026-03-26T17:00:10.000Z', 0, 1, NULL, 'ben', 'anna', NULL, NULL, '{"roomId":"show","roomName":null,"at":"2026-03-26T17:00:10.000Z","life":1,"from":null,"to":"ben","since":null,"sinceWithin":{"after":"2026-03-26T17:00:00.000Z","by":"2026-03-26T17:00:10.000Z"},"until":null,"untilWithin":{"after":"2026-03-26T17:00:10.000Z","by":"2026-03-26T17:00:20.000Z"},"timeSource":"eventTime","actor":{"kind":"account","id":"anna"},"source":"reconciliation","eventId":"108b4e2a-64f5-5dca-8d84-56294e634476","recordedAt":"2026-03-26T17:00:10.000Z","revision":1,"link":"gap","late":false}');
INSERT INTO owner_changes VALUES ('show', '2026-03-26T17:00:20.000Z', 0, 1, NULL, 'carla', 'unknown', NULL, NULL, '{"roomId":"show","roomName":null,"at":"2026-03-26T17:00:20.000Z","life":1,"from":null,"to":"carla","since":null,"sinceWithin":{"after":"2026-03-26T17:00:10.000Z","by":"2026-03-26T17:00:20.000Z"},"until":"2026-03-26T17:00:20.000Z","timeSource":"eventTime","actor":{"kind":"system","id":"unknown"},"source":"callback","eventId":"80975db5-e4f6-5202-8811-d0394f228676","recordedAt":"2026-03-26T17:00:20.000Z","revision":3,"link":"inferred","late":false}');
INSERT INTO owner_changes VALUES ('show', '2026-03-26T17:00:20.000Z', 1, 1, 'carla', 'dora', 'anna', 'dashboard', NULL, '{"roomId":"show","roomName":null,"at":"2026-03-26T17:00:20.000Z","life":1,"from":"carla","to":"dora","since":"2026-03-26T17:00:20.000Z","until":"2026-03-26T17:00:30.000Z","timeSource":"eventTime","actor":{"kind":"account","id":"anna"},"source":"callback","operationId":"op1","eventId":"80975db5-e4f6-5202-8811-d0394f228676","recordedAt":"2026-03-26T17:00:20.000Z","revision":3,"link":"gap","late":false,"requestedBy":{"kind":"apiKey","id":"dashboard"}}');
CREATE TABLE actions (
    room_id TEXT, revision INTEGER, person TEXT, at TEXT NOT NULL, role TEXT NOT NULL, type TEXT NOT NULL, event_id TEXT NOT NULL,
    operation_id TEXT, is_imported INTEGER NOT NULL, PRIMARY KEY (room_id, revision, person)
  ) STRICT, WITHOUT ROWID;
INSERT INTO actions VALUES ('old', 0, 'anna', '2026-03-26T17:00:40.000Z', 'actor', 'OwnerChanged', '4edc42b9-0930-5c91-8260-df69752069ae', NULL, 0);
INSERT INTO actions VALUES ('show', 0, 'anna', '2026-03-26T17:00:00.000Z', 'actor', 'RoomCreated', 'a8d862a2-8bf8-5ab0-81ab-94b82ee28fdc', NULL, 0);
INSERT INTO actions VALUES ('show', 1, 'anna', '2026-03-26T17:00:10.000Z', 'actor', 'RoomObserved', '108b4e2a-64f5-5dca-8d84-56294e634476', NULL, 0);
INSERT INTO actions VALUES ('show', 2, 'dashboard', '2026-03-26T17:00:19.000Z', 'requester', 'OwnerChangeRequested', 'fefb6066-b85f-5c21-8f41-839b60b7726f', 'op1', 0);
INSERT INTO actions VALUES ('show', 3, 'anna', '2026-03-26T17:00:20.000Z', 'actor', 'OwnerChanged', '80975db5-e4f6-5202-8811-d0394f228676', 'op1', 0);
INSERT INTO actions VALUES ('show', 4, 'anna', '2026-03-26T17:00:30.000Z', 'actor', 'RoomDestroyed', 'da47d7d4-e735-53cf-892b-7ab9b170f0ca', NULL, 0);
CREATE TABLE people (person TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
INSERT INTO people VALUES ('anna');
INSERT INTO people VALUES ('dashboard');
CREATE TABLE broadcasts (id INTEGER PRIMARY KEY, room_id TEXT, life INTEGER, end_ms REAL, view TEXT, UNIQUE (room_id, life)) STRICT;
INSERT INTO broadcasts VALUES (1, 'old', 1, 9.0e+999, '{"roomId":"old","life":1,"roomName":null,"status":"live","startedAt":null,"startedWithin":{"after":null,"by":"2026-03-26T17:00:40.000Z"},"endedAt":null,"seconds":null,"cause":null,"owners":[{"account":null,"since":null,"until":"2026-03-26T17:00:40.000Z","seconds":null},{"account":"ben","since":"2026-03-26T17:00:40.000Z","until":null,"seconds":null}],"statistics":null,"statisticsSource":null,"uncertain":true,"recordedAt":"2026-03-26T17:00:40.000Z"}');
INSERT INTO broadcasts VALUES (2, 'show', 1, 1774544430000.0, '{"roomId":"show","life":1,"roomName":"晚会 \"live\"","status":"ended","startedAt":"2026-03-26T17:00:00.000Z","endedAt":"2026-03-26T17:00:30.000Z","seconds":30,"cause":"Destroy","owners":[{"account":null,"since":"2026-03-26T17:00:00.000Z","until":"2026-03-26T17:00:10.000Z","seconds":10},{"account":null,"since":"2026-03-26T17:00:10.000Z","until":"2026-03-26T17:00:20.000Z","seconds":10},{"account":"dora","since":"2026-03-26T17:00:20.000Z","until":"2026-03-26T17:00:30.000Z","seconds":10}],"statistics":null,"statisticsSource":null,"uncertain":true,"recordedAt":"2026-03-26T17:00:30.000Z","onAirPeriods":[{"account":"anna","seat":0,"since":"2026-03-26T17:00:01.000Z","until":"2026-03-26T17:00:30.000Z","endedBy":"room-ended"}],"onAirWarnings":["owner-never-seated"]}');
CREATE TABLE broadcast_figures (
    change INTEGER PRIMARY KEY, broadcast INTEGER UNIQUE, owners TEXT, on_air TEXT, room_id TEXT, life INTEGER,
    from_ms, to_ms, earliest_ms, latest_ms, seconds, cause TEXT, leader TEXT,
    viewers, gifts_sent, gift_coins, gift_senders, likes, has_totals, is_uncertain, recorded_ms, has_on_air_warnings
  );
INSERT INTO broadcast_figures VALUES (1, 1, NULL, NULL, 'old', 1, 1774544440000.0, NULL, NULL, NULL, NULL, NULL, 'ben', NULL, NULL, NULL, NULL, NULL, 0.0, 1.0, 1774544440000.0, 0.0);
INSERT INTO broadcast_figures VALUES (3, 2, '[{"account":null,"from":1774544400000,"to":1774544410000},{"account":null,"from":1774544410000,"to":1774544420000},{"account":"dora","from":1774544420000,"to":1774544430000}]', '[{"account":"anna","from":1774544401000,"to":1774544430000}]', 'show', 1, 1774544400000.0, 1774544430000.0, 1774544400000.0, 1774544430000.0, 30.0, 'Destroy', NULL, NULL, NULL, NULL, NULL, NULL, 0.0, 1.0, 1774544440000.0, 1.0);
CREATE TABLE on_air_events (
    room_id TEXT, occurred_at TEXT, event_id TEXT, view TEXT NOT NULL, retry_key TEXT, PRIMARY KEY (room_id, occurred_at, event_id)
  ) STRICT, WITHOUT ROWID;
INSERT INTO on_air_events VALUES ('show', '2026-03-26T17:00:01.000Z', 'ce63370a-bd85-5bc5-8bec-13737c5b45ac', '{"id":"ce63370a-bd85-5bc5-8bec-13737c5b45ac","type":"SeatsChanged","data":{"roomId":"show","seats":[{"index":0,"account":"anna"}]},"metadata":{"occurredAt":"2026-03-26T17:00:01.000Z","recordedAt":"2026-03-26T17:00:01.000Z","source":"callback"}}', NULL);
CREATE TABLE on_air_streams (room_id TEXT PRIMARY KEY, revision INTEGER NOT NULL, position TEXT NOT NULL) STRICT, WITHOUT ROWID;
INSERT INTO on_air_streams VALUES ('show', 0, '7');
CREATE TABLE anomalies (
    room_id TEXT NOT NULL, event_id TEXT NOT NULL, kind TEXT NOT NULL, known_at TEXT NOT NULL, occurred_at TEXT NOT NULL,
    is_reviewed INTEGER NOT NULL, is_routine INTEGER NOT NULL, view TEXT NOT NULL, PRIMARY KEY (room_id, event_id, kind)
  ) STRICT;
INSERT INTO anomalies VALUES ('show', '80975db5-e4f6-5202-8811-d0394f228676', 'owner-gap', '2026-03-26T17:00:20.000Z', '2026-03-26T17:00:20.000Z', 0, 0, '{"kind":"owner-gap","roomId":"show","life":1,"occurredAt":"2026-03-26T17:00:20.000Z","recordedAt":"2026-03-26T17:00:20.000Z","knownAt":"2026-03-26T17:00:20.000Z","expected":"ben","found":"carla","eventIds":["108b4e2a-64f5-5dca-8d84-56294e634476","80975db5-e4f6-5202-8811-d0394f228676"]}');
INSERT INTO anomalies VALUES ('show', '108b4e2a-64f5-5dca-8d84-56294e634476', 'owner-change-unreported', '2026-03-26T17:00:10.000Z', '2026-03-26T17:00:10.000Z', 0, 0, '{"kind":"owner-change-unreported","roomId":"show","life":1,"expected":"anna","found":"ben","within":{"after":"2026-03-26T17:00:00.000Z","by":"2026-03-26T17:00:10.000Z"},"eventIds":["a8d862a2-8bf8-5ab0-81ab-94b82ee28fdc","108b4e2a-64f5-5dca-8d84-56294e634476"],"occurredAt":"2026-03-26T17:00:10.000Z","recordedAt":"2026-03-26T17:00:10.000Z","knownAt":"2026-03-26T17:00:10.000Z"}');
CREATE TABLE anomaly_counts (
    kind TEXT NOT NULL, is_reviewed INTEGER NOT NULL, is_routine INTEGER NOT NULL, count INTEGER NOT NULL,
    PRIMARY KEY (kind, is_reviewed, is_routine)
  ) STRICT, WITHOUT ROWID;
INSERT INTO anomaly_counts VALUES ('owner-change-unreported', 0, 0, 1);
INSERT INTO anomaly_counts VALUES ('owner-gap', 0, 0, 1);
CREATE TABLE watched_streams (
    stream TEXT PRIMARY KEY, problem TEXT, first_revision INTEGER, position TEXT, reason TEXT, checked_at INTEGER
  ) STRICT, WITHOUT ROWID;
CREATE TABLE foreign_events (
    stream TEXT PRIMARY KEY, revision INTEGER NOT NULL, position TEXT NOT NULL, reason TEXT NOT NULL
  ) STRICT, WITHOUT ROWID;
CREATE TABLE named_owners (
    account TEXT NOT NULL, room_id TEXT NOT NULL, known_at TEXT NOT NULL, since TEXT, until TEXT, PRIMARY KEY (account, room_id)
  ) STRICT, WITHOUT ROWID;
INSERT INTO named_owners VALUES ('anna', 'old', '2026-03-26T17:00:40.000Z', '', '2026-03-26T17:00:40.000Z');
INSERT INTO named_owners VALUES ('anna', 'show', '2026-03-26T17:00:00.000Z', '2026-03-26T17:00:00.000Z', '2026-03-26T17:00:10.000Z');
INSERT INTO named_owners VALUES ('ben', 'old', '2026-03-26T17:00:40.000Z', '2026-03-26T17:00:40.000Z', NULL);
INSERT INTO named_owners VALUES ('ben', 'show', '2026-03-26T17:00:10.000Z', '2026-03-26T17:00:00.000Z', '2026-03-26T17:00:20.000Z');
INSERT INTO named_owners VALUES ('carla', 'show', '2026-03-26T17:00:20.000Z', '2026-03-26T17:00:10.000Z', '2026-03-26T17:00:20.000Z');
INSERT INTO named_owners VALUES ('dora', 'show', '2026-03-26T17:00:20.000Z', '2026-03-26T17:00:20.000Z', '2026-03-26T17:00:30.000Z');
CREATE TABLE participants (
    id INTEGER PRIMARY KEY AUTOINCREMENT, room_id TEXT NOT NULL, account TEXT NOT NULL, role TEXT NOT NULL, UNIQUE (room_id, account, role)
  ) STRICT;
INSERT INTO participants VALUES (1, 'show', 'anna', 'seat');
INSERT INTO participants VALUES (2, 'old', 'anna', 'owner');
INSERT INTO participants VALUES (3, 'old', 'ben', 'owner');
INSERT INTO participants VALUES (4, 'show', 'anna', 'owner');
INSERT INTO participants VALUES (5, 'show', 'ben', 'owner');
INSERT INTO participants VALUES (6, 'show', 'carla', 'owner');
INSERT INTO participants VALUES (7, 'show', 'dora', 'owner');
CREATE INDEX rooms_by_update ON rooms (status, updated_at, room_id, owner, activity_status, is_public_visible, categories, folded_id, folded_name);
CREATE INDEX rooms_by_creation ON rooms (status, created_at, room_id, updated_at, owner, activity_status, is_public_visible, categories, folded_id, folded_name);
CREATE INDEX rooms_of_owner_by_update ON rooms (status, owner, updated_at, room_id);
CREATE INDEX rooms_of_owner_by_creation ON rooms (status, owner, created_at, room_id);
CREATE INDEX rooms_of_owner ON rooms (status, owner, room_id);
CREATE INDEX rooms_by_recording ON room_views (recorded_at, room_id);
CREATE INDEX unreported_changes_by_time ON unreported_changes (recorded_at, is_unexplained_owner);
CREATE INDEX operations_by_time ON operations (requested_at, operation_id);
CREATE INDEX operations_of_room ON operations (room_id, requested_at, operation_id);
CREATE INDEX operations_of_status ON operations (status, requested_at, operation_id);
CREATE INDEX operations_of_requester ON operations (requested_by, requested_at, operation_id);
CREATE INDEX operations_on_behalf_of ON operations (on_behalf_of, requested_at, operation_id) WHERE on_behalf_of IS NOT NULL;
CREATE INDEX operation_reasons ON operations (requested_at, folded_reason) WHERE folded_reason IS NOT NULL;
CREATE INDEX open_operations ON operations (requested_at, operation_id) WHERE is_open = 1;
CREATE INDEX ownerships_of_room ON ownerships (room_id);
CREATE INDEX owner_changes_by_time ON owner_changes (at, room_id, sequence);
CREATE INDEX owner_changes_from ON owner_changes (from_account, at, room_id, sequence);
CREATE INDEX owner_changes_to ON owner_changes (to_account, at, room_id, sequence);
CREATE INDEX owner_changes_of_actor ON owner_changes (actor, at, room_id, sequence);
CREATE INDEX owner_changes_of_requester ON owner_changes (requested_by, at, room_id, sequence) WHERE requested_by IS NOT NULL;
CREATE INDEX owner_changes_on_behalf_of ON owner_changes (on_behalf_of, at, room_id, sequence) WHERE on_behalf_of IS NOT NULL;
CREATE INDEX actions_of_person ON actions (person, at, room_id, revision);
CREATE TRIGGER remove_person_without_actions AFTER DELETE ON actions
  WHEN NOT EXISTS (SELECT 1 FROM actions WHERE person = old.person) BEGIN
    DELETE FROM people WHERE person = old.person;
  END;
CREATE INDEX broadcasts_of_room_by_end ON broadcasts (room_id, end_ms, life);
CREATE INDEX deleted_broadcasts ON broadcast_figures (broadcast) WHERE life = 0;
CREATE INDEX on_air_events_by_retry_key ON on_air_events (room_id, retry_key) WHERE retry_key IS NOT NULL;
CREATE INDEX anomalies_by_time ON anomalies (known_at, occurred_at, room_id, event_id, kind, is_reviewed, is_routine);
CREATE INDEX anomalies_of_kind ON anomalies (kind, known_at, occurred_at, room_id, event_id, is_reviewed, is_routine);
CREATE INDEX anomalies_of_room ON anomalies (room_id, known_at, occurred_at, event_id, kind, is_reviewed, is_routine);
CREATE INDEX reviewed_anomalies ON anomalies (known_at, occurred_at, room_id, event_id, kind, is_routine) WHERE is_reviewed = 1;
CREATE TRIGGER count_new_anomaly AFTER INSERT ON anomalies BEGIN
    INSERT INTO anomaly_counts VALUES (new.kind, new.is_reviewed, new.is_routine, 1) ON CONFLICT DO UPDATE SET count = count + 1;
  END;
CREATE TRIGGER count_lost_anomaly AFTER DELETE ON anomalies BEGIN
    UPDATE anomaly_counts SET count = count - 1 WHERE kind = old.kind AND is_reviewed = old.is_reviewed AND is_routine = old.is_routine;
  END;
CREATE INDEX named_owners_of_room ON named_owners (room_id);
CREATE TRIGGER add_owner_to_participants AFTER INSERT ON named_owners
  WHEN NOT EXISTS (SELECT 1 FROM participants WHERE room_id = new.room_id AND account = new.account AND role = 'owner') BEGIN
    INSERT INTO participants VALUES (NULL, new.room_id, new.account, 'owner');
  END;
CREATE TRIGGER remove_owner_from_participants AFTER DELETE ON named_owners BEGIN
    DELETE FROM participants WHERE room_id = old.room_id AND account = old.account AND role = 'owner';
  END;
COMMIT;
