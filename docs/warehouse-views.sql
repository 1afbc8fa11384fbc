-- Views over the `events` table for PostgreSQL and DuckDB. They apply the ledger's rules, so they return the same results as its API.
-- Run this file again after each upgrade of Room Ledger. That table comes from load-postgres.sh or load-duckdb.sh, which the manual had up to
-- version 0.3.0. The views do not work on the tables of `room-ledger sync`.
--
-- Each period has the columns `since_earliest`, `since_latest`, `until_earliest`, and `until_latest`. Equal bounds mean an exact time, a NULL
-- end means that the period continues, and a NULL `since_earliest` means an unknown start. `seconds` counts only what is certain, and columns
-- that end in `_at_most` also count what is possible. In `broadcasts` and `broadcast_owners`, add up `seconds_at_least`, because `seconds` is
-- NULL unless it is exact.

-- One row per fact, with its position in the order of facts (`place`) and its life. Reusing a room ID starts a new life.
CREATE OR REPLACE VIEW room_facts AS
WITH RECURSIVE facts AS (
  SELECT room, id, occurred, substr(type, 13) AS fact, (event->>'origin') = 'reconciliation' AS found,
    CASE WHEN (event->>'origin') = 'reconciliation' AND notbefore <= occurred THEN notbefore END AS notbefore,
    (event->>'origin') = 'callback' AND (event->>'timesource') = 'eventTime' AS has_event_time,
    coalesce((event->>'timesource') = 'received', false) AS is_received,
    event->'data'->>'from' AS predecessor,
    coalesce(event->'data'->>'to', event->'data'->>'owner', event->'data'->'lastInfo'->>'owner') AS owner,
    event->'data'->>'cause' AS cause,
    coalesce((event->'data'->>'exists') = 'false', false) AS absent,
    type = 'room-ledger.RoomCreated' AND (event->>'timesource') = 'createTime' AND occurred = date_trunc('second', occurred) AS rounded
  FROM events
  WHERE type IN ('room-ledger.RoomCreated', 'room-ledger.RoomUpdated', 'room-ledger.OwnerChanged', 'room-ledger.RoomDestroyed',
    'room-ledger.RoomMetadataSet', 'room-ledger.RoomMetadataDeleted', 'room-ledger.RoomAdminsChanged', 'room-ledger.RoomObserved')
), numbered AS (
  SELECT *, row_number() OVER (PARTITION BY room ORDER BY occurred, CASE fact WHEN 'RoomCreated' THEN 0 WHEN 'RoomUpdated' THEN 2
    WHEN 'OwnerChanged' THEN 3 WHEN 'RoomObserved' THEN 4 WHEN 'RoomDestroyed' THEN 5 ELSE 1 END, id) AS n
  FROM facts
),
-- A check dates its destroy as early as possible. If a destroy callback with an exact time follows within 4 s, the check's destroy is set
-- aside, and placed directly after the callback at the end. One that is dated 1 ms before a later CreateTime yields to any destroy callback
-- within a second, even past a create with a one-second timestamp.
turning_points AS (
  SELECT *, lead(n) OVER in_order AS next_n, lead(is_received) OVER in_order AS is_next_received,
    lead(CASE WHEN fact = 'RoomDestroyed' AND NOT found THEN occurred END) OVER in_order AS reported_end,
    lead(creates_before) OVER in_order > creates_before AS is_reopened
  FROM (SELECT *, count(CASE WHEN rounded THEN 1 END) OVER (PARTITION BY room ORDER BY n) AS creates_before FROM numbered) AS all_facts
  WHERE fact IN ('RoomCreated', 'RoomObserved', 'RoomDestroyed') AND NOT (rounded OR absent)
  WINDOW in_order AS (PARTITION BY room ORDER BY n)
), replaced AS (
  SELECT * FROM turning_points WHERE fact = 'RoomDestroyed' AND found AND CASE
    WHEN occurred = date_trunc('second', occurred) + INTERVAL '999 milliseconds' THEN reported_end <= occurred + INTERVAL '1 second'
    ELSE reported_end <= occurred + INTERVAL '4 seconds' AND NOT is_next_received AND NOT is_reopened END
), parts AS (
  SELECT *, date_trunc('second', occurred) AS second, NOT absent AND count(CASE WHEN NOT absent THEN 1 END) OVER past = 1 AS is_first,
    count(CASE WHEN fact = 'RoomCreated' AND NOT rounded THEN 1 END) OVER past AS part
  FROM numbered WHERE id NOT IN (SELECT id FROM replaced) WINDOW past AS (PARTITION BY room ORDER BY n)
),
-- A create with a one-second timestamp is ordered after the end of the previous life, if that end is in the same second.
-- To find whether the room existed before a fact, each earlier fact is encoded as 2 × its row number, plus 1 if it shows that the room
-- exists. The maximum is then the latest such fact, and its lowest bit is the result.
counted AS (
  SELECT *, count(CASE WHEN rounded THEN 1 END) OVER part_so_far AS creates_so_far, count(CASE WHEN rounded THEN 1 END) OVER whole_part AS creates,
    count(CASE WHEN fact = 'RoomDestroyed' THEN 1 END) OVER part_so_far AS ends_so_far,
    count(CASE WHEN fact = 'RoomDestroyed' THEN 1 END) OVER whole_part AS ends
  FROM parts WINDOW part_so_far AS (PARTITION BY room, second, part ORDER BY n), whole_part AS (PARTITION BY room, second, part)
), opened AS (
  SELECT *, coalesce(max(2 * n + CASE
      WHEN fact = 'RoomCreated' AND NOT rounded THEN 1
      WHEN ends_so_far < ends THEN NULL
      WHEN fact = 'RoomDestroyed' THEN CASE WHEN creates > ends THEN 1 WHEN creates < ends THEN 0 END
      WHEN is_first OR fact = 'RoomCreated' OR (fact = 'RoomObserved' AND NOT absent) THEN 1
    END) OVER (PARTITION BY room ORDER BY n ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) % 2, 0) AS was_open
  FROM counted
), waiting AS (
  SELECT *, CASE WHEN rounded AND ends > 0 THEN creates_so_far - 1 + was_open ELSE 0 END AS waits FROM opened
), placed AS (
  SELECT *, row_number() OVER (PARTITION BY room ORDER BY second, part, CASE WHEN waits > 0 THEN least(waits, ends)
    WHEN fact = 'RoomDestroyed' THEN ends_so_far - 1 ELSE ends_so_far END, CASE WHEN waits > 0 THEN 0 ELSE 1 END, n) AS place
  FROM waiting
), standing AS (
  SELECT *, max(CASE WHEN waits = 0 THEN occurred END) OVER (PARTITION BY room ORDER BY place) AS happened, coalesce(max(2 * place + CASE
      WHEN fact = 'RoomDestroyed' THEN 0 WHEN is_first OR fact = 'RoomCreated' OR (fact = 'RoomObserved' AND NOT absent) THEN 1
    END) OVER (PARTITION BY room ORDER BY place ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) % 2, 0) = 1 AS is_open
  FROM placed
), begun AS (
  SELECT *, is_first OR fact = 'RoomCreated' OR (fact = 'RoomObserved' AND NOT absent AND NOT is_open) AS begins FROM standing
),
-- A destroy callback more than 60 s after the end of the previous life, with no create in between, proves a life whose create was lost.
-- That life's end is the reference for the next destroy, so the ends are found one after another.
runs AS (
  SELECT *, count(CASE WHEN begins THEN 1 END) OVER (PARTITION BY room ORDER BY place) AS run, NOT (is_open OR begins) AS is_closed FROM begun
), destroys AS (
  SELECT destroy.room, destroy.run, destroy.place, destroy.happened, destroy.is_closed, min(later.place) AS next_proof
  FROM runs destroy LEFT JOIN runs later ON later.room = destroy.room AND later.run = destroy.run AND later.fact = 'RoomDestroyed'
    AND later.has_event_time AND later.happened > destroy.happened + INTERVAL '60 seconds'
  WHERE destroy.fact = 'RoomDestroyed' GROUP BY destroy.room, destroy.run, destroy.place, destroy.happened, destroy.is_closed
), life_ends AS (
  SELECT * FROM destroys WHERE NOT is_closed
  UNION ALL
  SELECT destroys.* FROM life_ends JOIN destroys ON destroys.room = life_ends.room AND destroys.place = life_ends.next_proof
),
-- The life contains the facts since the last evidence that the room was gone: a destroy, or a check more than 60 s before its end.
proofs AS (
  SELECT life_ends.room, life_ends.run, life_ends.place AS last_place, max(gone.place) AS gone_place
  FROM life_ends JOIN runs gone ON gone.room = life_ends.room AND gone.run = life_ends.run AND gone.place < life_ends.place
    AND (gone.fact = 'RoomDestroyed' OR (gone.absent AND gone.happened < life_ends.happened - INTERVAL '60 seconds'))
  WHERE life_ends.is_closed GROUP BY life_ends.room, life_ends.run, life_ends.place
), recovered AS (
  SELECT runs.*, last_place IS NOT NULL AS is_recovered,
    last_place IS NOT NULL AND runs.place = min(runs.place) OVER (PARTITION BY runs.room, last_place) AS begins_lost_life
  FROM runs LEFT JOIN proofs ON proofs.room = runs.room AND proofs.run = runs.run AND runs.place > gone_place AND runs.place <= last_place
    AND NOT absent
), all_facts AS (
  SELECT room, 2 * place AS step, begins OR begins_lost_life AS begins, happened, fact, owner, predecessor, cause, found, absent,
    is_closed AND NOT (absent OR is_recovered) AS after_end, id, notbefore
  FROM recovered
  UNION ALL
  SELECT replaced.room, 2 * place + 1, false, happened, replaced.fact, NULL, NULL, NULL, true, false, true, replaced.id, replaced.notbefore
  FROM replaced JOIN runs ON runs.room = replaced.room AND runs.n = replaced.next_n
)
SELECT room, count(CASE WHEN begins THEN 1 END) OVER by_step AS life, row_number() OVER by_step AS place, happened, fact,
  owner, predecessor, cause, found, absent, after_end, id, notbefore
FROM all_facts WINDOW by_step AS (PARTITION BY room ORDER BY step);

-- One row per life. If the earliest and latest times differ, the life began or ended at some point between them. `since_earliest` is NULL
-- if the start is unknown, and the end is NULL while the life continues. `open_until` is the last time at which an ended life is known to
-- have been open, and `ended` is its end if that is known exactly.
CREATE OR REPLACE VIEW room_lives AS
WITH lives AS (
  SELECT room, life, min(CASE WHEN fact = 'RoomCreated' AND NOT after_end THEN happened END) AS created,
    min(CASE WHEN NOT absent THEN happened END) AS first_seen,
    max(CASE WHEN NOT (absent OR after_end OR fact = 'RoomDestroyed') THEN happened END) AS last_fact,
    max(CASE WHEN fact = 'RoomDestroyed' AND NOT after_end THEN notbefore END) AS last_check,
    min(CASE WHEN fact = 'RoomDestroyed' THEN happened END) AS destroyed,
    max(CASE WHEN fact = 'RoomDestroyed' AND NOT after_end AND NOT found THEN 1 ELSE 0 END) = 1 AS reported,
    max(CASE WHEN fact = 'RoomDestroyed' OR absent THEN happened END) AS gone,
    (array_agg(cause ORDER BY place) FILTER (WHERE cause IS NOT NULL))[1] AS cause
  FROM room_facts WHERE life > 0 GROUP BY room, life
), bounded AS (
  SELECT *, CASE WHEN last_check > last_fact THEN last_check ELSE last_fact END AS last_seen,
    lag(gone) OVER lives_of_room + INTERVAL '1 millisecond' AS gone_before,
    coalesce(destroyed, lead(first_seen) OVER lives_of_room) AS ended
  FROM lives WINDOW lives_of_room AS (PARTITION BY room ORDER BY life)
)
SELECT room, life, CASE WHEN created IS NULL THEN 'observed' ELSE 'created' END AS origin,
  CASE WHEN created IS NOT NULL THEN created WHEN gone_before > first_seen THEN first_seen ELSE gone_before END AS since_earliest,
  first_seen AS since_latest,
  CASE WHEN reported OR last_seen >= ended THEN ended WHEN ended IS NOT NULL THEN last_seen + INTERVAL '1 millisecond' END AS until_earliest,
  ended AS until_latest,
  CASE WHEN destroyed IS NULL AND ended IS NOT NULL THEN 'Superseded' ELSE cause END AS cause,
  CASE WHEN reported THEN ended WHEN ended IS NOT NULL THEN coalesce(last_seen, first_seen) END AS open_until,
  CASE WHEN reported OR (destroyed IS NULL AND last_seen >= ended) THEN ended END AS ended
FROM bounded;

-- One row per ownership period. The time columns work as in `room_lives`. `event` is the ID of the event that names the owner.
-- `place` orders the owners of a life, and `owned_until` is the last time at which a former owner is known to have owned the room.
-- `known_from` is 'change' (a callback reported it), 'predecessor' (the next change named the owner), or 'observation'.
CREATE OR REPLACE VIEW ownerships AS
WITH RECURSIVE named AS (
  SELECT *, dense_rank() OVER (PARTITION BY room, life ORDER BY first_place) AS step,
    count(*) OVER (PARTITION BY room, life, first_place) AS changes,
    chr(CAST(96 + row_number() OVER (PARTITION BY room, life, first_place ORDER BY place) AS integer)) AS letter
  FROM (
    SELECT *, CASE WHEN fact = 'OwnerChanged' THEN min(place) OVER (PARTITION BY room, life, fact, happened) ELSE place END AS first_place
    FROM room_facts WHERE owner IS NOT NULL AND NOT (absent OR after_end)
  ) AS facts
),
-- Owner changes in the same millisecond are ordered to form a chain. Of all possible orders, the one with the fewest gaps is chosen.
orders AS (
  SELECT DISTINCT one.room, one.life, one.step, one.changes, coalesce(previous.changes, 1) > 1 AS after_several,
    previous.owner AS owner_before, previous.owner AS last_owner, 0 AS gaps, '' AS path
  FROM named one LEFT JOIN named previous ON previous.room = one.room AND previous.life = one.life AND previous.step = one.step - 1
  WHERE one.changes BETWEEN 2 AND 8
  UNION ALL
  SELECT orders.room, orders.life, orders.step, orders.changes, after_several, owner_before, owner,
    gaps + CASE WHEN predecessor <> last_owner THEN 1 ELSE 0 END, path || CASE WHEN predecessor <> last_owner THEN '1' ELSE '0' END || letter
  FROM orders JOIN named ON named.room = orders.room AND named.life = orders.life AND named.step = orders.step
  WHERE position(letter IN path) = 0
), rated AS (
  SELECT orders.room, orders.life, orders.step, after_several, owner_before, last_owner, path, gaps + min(CASE
      WHEN CASE WHEN next.fact = 'OwnerChanged' THEN next.predecessor ELSE next.owner END <> last_owner THEN 1 ELSE 0 END) AS gaps
  FROM orders LEFT JOIN named next ON next.room = orders.room AND next.life = orders.life AND next.step = orders.step + 1
  WHERE length(path) = 2 * orders.changes
  GROUP BY orders.room, orders.life, orders.step, after_several, owner_before, last_owner, path, gaps
), best AS (
  SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY room, life, step, owner_before ORDER BY gaps, path) AS choice FROM rated) AS ranked
  WHERE choice = 1
), chosen AS (
  SELECT room, life, step, last_owner, path FROM best WHERE NOT after_several
  UNION ALL
  SELECT best.room, best.life, best.step, best.last_owner, best.path
  FROM chosen JOIN best ON best.room = chosen.room AND best.life = chosen.life AND best.step = chosen.step + 1
    AND best.owner_before = chosen.last_owner AND after_several
), chain AS (
  SELECT named.room, named.life, id, fact, happened, owner, fact IN ('RoomCreated', 'OwnerChanged') AND NOT found AS reported,
    CASE WHEN fact = 'OwnerChanged' AND NOT found THEN predecessor END AS predecessor,
    CASE WHEN fact = 'OwnerChanged' AND found THEN predecessor END AS checked_owner, notbefore,
    row_number() OVER (PARTITION BY named.room, named.life ORDER BY named.step, position(letter IN path)) AS n
  FROM named LEFT JOIN chosen ON chosen.room = named.room AND chosen.life = named.life AND chosen.step = named.step
),
-- `free` is the earliest time at which the previous owner could have been replaced.
bounded AS (
  SELECT chain.*, until_earliest, until_latest, open_until, lag(owner) OVER owners AS owner_before,
    CASE WHEN checked_owner = lag(owner) OVER owners AND notbefore > lag(happened) OVER owners THEN notbefore + INTERVAL '1 millisecond'
      ELSE lag(happened + INTERVAL '1 millisecond', 1, CASE origin WHEN 'created' THEN since_latest + INTERVAL '1 millisecond' ELSE since_earliest END)
        OVER owners END AS free
  FROM chain JOIN room_lives ON room_lives.room = chain.room AND room_lives.life = chain.life
  WINDOW owners AS (PARTITION BY chain.room, chain.life ORDER BY n)
),
-- A reconciliation check can observe a change shortly before the vendor's timestamp for it. The callback then explains that observation.
changed AS (
  SELECT *, NOT reported AND fact <> 'RoomDestroyed' AND lead(reported) OVER changes AND lead(owner) OVER changes = owner
      AND (owner_before IS NULL OR lead(predecessor) OVER changes = owner_before) AND lead(predecessor) OVER changes IS NOT NULL
      AND lead(happened) OVER changes <= happened + INTERVAL '1 minute' AS explained
  FROM bounded WHERE reported OR owner_before IS DISTINCT FROM owner
  WINDOW changes AS (PARTITION BY room, life ORDER BY n)
), settled AS (
  SELECT room, life, n, id, happened, owner, predecessor, reported, explained, until_earliest, until_latest, open_until,
    CASE WHEN lag(explained) OVER looks THEN lag(owner_before) OVER looks ELSE owner_before END AS owner_before,
    CASE WHEN lag(explained) OVER looks THEN lag(free) OVER looks ELSE free END AS free
  FROM changed WINDOW looks AS (PARTITION BY room, life ORDER BY n)
), dated AS (
  SELECT *, predecessor IS NOT NULL AND predecessor IS DISTINCT FROM owner_before AS is_gap,
    CASE WHEN free > happened THEN happened ELSE free END AS earliest
  FROM settled WHERE explained IS NOT TRUE
), spans AS (
  SELECT *, lead(CASE WHEN reported AND NOT is_gap THEN happened ELSE earliest END) OVER spans_of_life AS next_earliest,
    lead(happened) OVER spans_of_life AS next_latest,
    lead(CASE WHEN reported AND NOT is_gap THEN happened ELSE free - INTERVAL '1 millisecond' END) OVER spans_of_life AS replaced_after
  FROM dated WINDOW spans_of_life AS (PARTITION BY room, life ORDER BY n)
)
SELECT room, life, owner AS account, CASE WHEN reported THEN happened ELSE earliest END AS since_earliest, happened AS since_latest,
  CASE WHEN next_latest IS NULL THEN until_earliest ELSE next_earliest END AS until_earliest, coalesce(next_latest, until_latest) AS until_latest, id AS event,
  2 * n AS place, coalesce(replaced_after, open_until) AS owned_until, CASE WHEN reported THEN 'change' ELSE 'observation' END AS known_from
FROM spans
UNION ALL
SELECT room, life, predecessor, earliest, happened, happened, happened, id, 2 * n - 1, happened, 'predecessor' FROM spans WHERE is_gap;

-- The number of active rooms per UTC day. `rooms` counts those that were certainly active, and `rooms_at_most` adds those that may have been.
CREATE OR REPLACE VIEW rooms_by_day AS
WITH RECURSIVE lives AS (
  SELECT room, coalesce(since_earliest, since_latest) AT TIME ZONE 'UTC' AS earliest, since_latest AT TIME ZONE 'UTC' AS since,
    coalesce(until_earliest, now()) AT TIME ZONE 'UTC' AS until, least(until_latest, now()) AT TIME ZONE 'UTC' AS latest
  FROM room_lives
), days AS (
  SELECT *, date_trunc('day', earliest) AS day FROM lives WHERE date_trunc('day', earliest) < latest
  UNION ALL
  SELECT room, earliest, since, until, latest, day + INTERVAL '1 day' FROM days WHERE day + INTERVAL '1 day' < latest
)
SELECT CAST(day AS date) AS day,
  count(DISTINCT CASE WHEN since <= until AND since < day + INTERVAL '1 day' AND until > day THEN room END) AS rooms,
  count(DISTINCT room) AS rooms_at_most
FROM days GROUP BY days.day;

-- The total time that each account owned rooms. `seconds` is the certain time, and `seconds_at_most` is the upper bound.
-- Time before a room's first fact is not counted.
CREATE OR REPLACE VIEW time_owned AS
SELECT account, count(DISTINCT room) AS rooms,
  sum(greatest(0, extract(epoch FROM coalesce(until_earliest, now()) - since_latest))) AS seconds,
  sum(extract(epoch FROM coalesce(until_latest, now()) - coalesce(since_earliest, since_latest))) AS seconds_at_most
FROM ownerships GROUP BY account;

-- Who owned a room in each of its broadcasts, and for how long. `account` is NULL for a period with no known owner. `since` is NULL if the
-- period began before the broadcast's first fact, and `until` is NULL if its end is not known. `seconds_at_least` is the part of the period
-- during which the room is known to have been open, and it lasts from `known_since` to `known_until`.
CREATE OR REPLACE VIEW broadcast_owners AS
WITH lives AS (
  SELECT room, life, since_latest AS first_seen, CASE origin WHEN 'created' THEN since_latest END AS started, open_until, ended FROM room_lives
), owned AS (
  SELECT lives.*, account, since_latest, owned_until, known_from, lag(owned_until, 1, started) OVER owners AS previous_until,
    lead(place) OVER owners IS NULL AND open_until IS NOT NULL AND ended IS NULL AS is_end_lost
  FROM ownerships JOIN lives ON lives.room = ownerships.room AND lives.life = ownerships.life
  WINDOW owners AS (PARTITION BY ownerships.room, ownerships.life ORDER BY place)
), marked AS (
  SELECT *, previous_until IS NULL AND since_latest = first_seen AND known_from <> 'predecessor' AS is_known_from_first_fact FROM owned
), periods AS (
  SELECT room, life, account, CASE WHEN known_from = 'change' OR NOT is_known_from_first_fact THEN since_latest END AS since,
    owned_until AS until, is_end_lost, first_seen, open_until
  FROM marked
  UNION ALL
  SELECT room, life, NULL, previous_until, since_latest, false, first_seen, open_until FROM marked WHERE NOT is_known_from_first_fact
  UNION ALL
  SELECT room, life, NULL, started, ended, false, first_seen, open_until FROM lives
  WHERE NOT EXISTS (SELECT 1 FROM owned WHERE owned.room = lives.room AND owned.life = lives.life)
)
SELECT room, life, account, since, until, extract(epoch FROM until - since) AS seconds,
  greatest(0, extract(epoch FROM coalesce(until, open_until, now()) - coalesce(since, first_seen))) AS seconds_at_least,
  coalesce(since, first_seen) AS known_since, greatest(coalesce(since, first_seen), coalesce(until, open_until, now())) AS known_until
FROM periods WHERE since IS NULL OR until IS NULL OR since < until OR is_end_lost;

-- One row per life, with the totals that the vendor reports at its end. `seconds` is NULL while the broadcast is live, and if its start or
-- end is known only within bounds. `seconds_at_least` is the time during which the room is known to have been open. `owner` is the account
-- that owned it longest, or NULL if the owner is unknown for longer than that. The totals belong to a range if `totals_at` is after its
-- start and no later than its end.
CREATE OR REPLACE VIEW broadcasts AS
WITH told AS (
  SELECT room_facts.room, life, room_facts.place, fact, after_end, cause, event->>'operationid' AS operation, event->'data'->'statistics' AS statistics,
    coalesce(event->'data'->'info'->>'roomName', event->'data'->'lastInfo'->>'roomName') AS name,
    events.occurred, CAST(event->>'revision' AS bigint) AS revision, row_number() OVER (PARTITION BY room_facts.room, life ORDER BY room_facts.place) AS nth
  FROM room_facts JOIN events ON events.id = room_facts.id WHERE life > 0
), answered AS (
  SELECT accepted.room, accepted.event->'data'->>'operationId' AS operation, accepted.event->'data'->'statistics' AS statistics,
    asked.occurred AS requested, accepted.occurred AS responded, CAST(asked.event->>'revision' AS bigint) AS revision
  FROM events accepted JOIN events asked ON asked.room = accepted.room AND (asked.event->'data'->>'operationId') = (accepted.event->'data'->>'operationId')
  WHERE accepted.type = 'room-ledger.RequestAccepted' AND asked.type = 'room-ledger.RoomDestructionRequested'
), ended AS (
  SELECT told.room, told.life,
    coalesce(
      (array_agg(told.statistics ORDER BY place) FILTER (WHERE fact = 'RoomDestroyed' AND told.cause IS NOT NULL))[1],
      (array_agg(told.statistics ORDER BY place) FILTER (WHERE fact = 'RoomDestroyed'))[1],
      (array_agg(answered.statistics ORDER BY place) FILTER (WHERE answered.operation IS NOT NULL))[1]) AS statistics
  FROM told JOIN room_lives ON room_lives.room = told.room AND room_lives.life = told.life
  LEFT JOIN answered ON answered.room = told.room AND answered.operation = told.operation
    AND NOT (told.life > 1 AND origin = 'created' AND answered.responded < since_latest)
  WHERE fact = 'RoomDestroyed' GROUP BY told.room, told.life
), requests AS (
  SELECT room, type, event->'data'->>'operationId' AS operation, CAST(event->>'revision' AS bigint) AS revision FROM events
  WHERE type IN ('room-ledger.RoomCreationRequested', 'room-ledger.RequestRejected')
),
-- If a destroy's callback was lost and the room ID was reused, the command belongs to the last life that had begun when it was requested.
targets AS (
  SELECT answered.room, answered.operation, max(told.life) AS life
  FROM answered JOIN told ON told.room = answered.room AND told.nth = 1
  LEFT JOIN requests creation ON creation.room = told.room AND creation.operation = told.operation
    AND creation.type = 'room-ledger.RoomCreationRequested'
  WHERE (coalesce(creation.revision, told.revision) < answered.revision OR told.occurred <= answered.requested - INTERVAL '5 seconds')
    AND NOT EXISTS (SELECT 1 FROM requests WHERE requests.room = answered.room AND requests.operation = answered.operation
      AND requests.type = 'room-ledger.RequestRejected')
  GROUP BY answered.room, answered.operation
), reopened AS (
  SELECT targets.room, targets.life, (array_agg(answered.statistics ORDER BY answered.revision))[1] AS statistics
  FROM targets JOIN answered ON answered.room = targets.room AND answered.operation = targets.operation
  WHERE EXISTS (SELECT 1 FROM told WHERE told.room = targets.room AND told.life > targets.life) AND answered.statistics IS NOT NULL
  GROUP BY targets.room, targets.life
), totals AS (
  SELECT coalesce(ended.room, reopened.room) AS room, coalesce(ended.life, reopened.life) AS life,
    coalesce(ended.statistics, reopened.statistics) AS statistics
  FROM ended FULL JOIN reopened ON reopened.room = ended.room AND reopened.life = ended.life
), names AS (
  SELECT room, life, (array_agg(name ORDER BY place DESC))[1] AS name FROM told WHERE name IS NOT NULL AND NOT after_end GROUP BY room, life
), owned AS (
  SELECT room, life, account, row_number() OVER (PARTITION BY room, life
    ORDER BY round(sum(seconds_at_least) * 1000) DESC, min(coalesce(since, TIMESTAMPTZ '1970-01-01'))) AS place
  FROM broadcast_owners WHERE account IS NOT NULL OR seconds_at_least > 0 GROUP BY room, life, account
)
SELECT room_lives.room, room_lives.life, name, CASE WHEN until_latest IS NULL THEN 'live' ELSE 'ended' END AS status,
  CASE WHEN origin = 'created' THEN since_latest END AS started, room_lives.ended,
  CASE WHEN origin = 'created' THEN extract(epoch FROM room_lives.ended - since_latest) END AS seconds, cause, account AS owner,
  CAST(statistics->>'totalViewers' AS bigint) AS viewers, CAST(statistics->>'totalGiftsSent' AS bigint) AS gifts_sent,
  CAST(statistics->>'totalGiftCoins' AS bigint) AS gift_coins, CAST(statistics->>'totalUniqueGiftSenders' AS bigint) AS gift_senders,
  CAST(statistics->>'totalLikesReceived' AS bigint) AS likes,
  greatest(0, extract(epoch FROM coalesce(open_until, now()) - since_latest)) AS seconds_at_least,
  coalesce(cause = 'DestroyBySystem', false) AS includes_idle_time, until_latest AS totals_at
FROM room_lives
LEFT JOIN totals ON totals.room = room_lives.room AND totals.life = room_lives.life
LEFT JOIN names ON names.room = room_lives.room AND names.life = room_lives.life
LEFT JOIN owned ON owned.room = room_lives.room AND owned.life = room_lives.life AND place = 1;

-- One row per seat or account that an on-air event lists, in the order in which they take effect (`step`). A seat that was taken up to
-- 1 s before a create, outside any other life, counts from that create.
CREATE OR REPLACE VIEW on_air_steps AS
WITH lives AS (
  SELECT *, CASE WHEN origin = 'created' THEN since_latest END AS life_start, CASE WHEN origin = 'created'
    THEN greatest(since_latest - INTERVAL '1 second', lag(until_latest) OVER (PARTITION BY room ORDER BY life)) ELSE since_earliest END AS reports_from
  FROM room_lives
), reports AS (
  SELECT events.room, life, id, occurred AS reported, greatest(occurred, life_start) AS occurred, notbefore, event->'data' AS data,
    type = 'room-ledger.SeatsChanged' AS is_seats, (event->>'origin') = 'reconciliation' AS found, (event->'data'->>'online') = 'true' AS online,
    (event->'data'->>'online') = 'false' AND (event->'data'->>'cause') = 'HeartbeatInterrupt' AS lost_heartbeat,
    life_start, until_latest IS NOT NULL AS life_has_ended, CASE WHEN until_earliest IS NOT NULL THEN open_until END AS open_until
  FROM events JOIN lives ON lives.room = events.room
    AND (reports_from IS NULL OR occurred >= reports_from) AND (until_latest IS NULL OR occurred < until_latest)
  WHERE type IN ('room-ledger.SeatsChanged', 'room-ledger.PresenceChanged')
), items AS (
  SELECT reports.*, CAST(data->'seats'->CAST(n AS integer)->>'index' AS integer) AS seat,
    coalesce(data->'seats'->CAST(n AS integer)->>'account', data->'accounts'->>CAST(n AS integer)) AS account
  FROM reports CROSS JOIN LATERAL
    generate_series(0, CAST(json_array_length(CAST(coalesce(data->'seats', data->'accounts') AS json)) AS integer) - 1) AS list (n)
  WHERE reported = occurred OR (is_seats AND NOT found)
), marked AS (
  SELECT *, bool_or(reported < occurred AND account IS NOT NULL) OVER (PARTITION BY room, life) AS has_early_seat FROM items
)
-- Within a millisecond, presence comes before seats.
SELECT room, life, occurred, notbefore, is_seats, found, online, lost_heartbeat, data->>'cause' AS cause, seat, account,
  life_start, life_has_ended, open_until, row_number() OVER (PARTITION BY room, life ORDER BY reported,
    CASE WHEN is_seats AND found THEN 4 WHEN is_seats THEN 3 WHEN online THEN 0 WHEN lost_heartbeat THEN 1 ELSE 2 END, id, seat) AS step
FROM marked WHERE reported = occurred OR has_early_seat;

-- One row each time that an account takes a seat, loses it, or is reported online or offline.
CREATE OR REPLACE VIEW on_air_changes AS
WITH steps AS (SELECT * FROM on_air_steps),
-- An account keeps its seat until the next step that lists the seat or seats the account. If one step does both, nothing changes.
listings AS (
  SELECT *, lag(occurred) OVER of_seat AS seat_reported,
    coalesce(lag(step) OVER of_seat = lag(step) OVER of_account, false) AS is_repeated,
    coalesce(lead(step) OVER of_seat = lead(step) OVER of_account, false) AS continues,
    least(lead(step) OVER of_seat, lead(step) OVER of_account) AS next_step
  FROM steps WHERE is_seats
  WINDOW of_seat AS (PARTITION BY room, life, seat ORDER BY step), of_account AS (PARTITION BY room, life, account ORDER BY step)
)
-- `earliest` is the earliest time at which the change can have happened.
SELECT room, life, account, 2 * step AS place, 'seated' AS change, seat, occurred,
  CASE WHEN found THEN greatest(life_start, seat_reported, notbefore) + INTERVAL '1 millisecond' ELSE occurred END AS earliest,
  life_has_ended, open_until, found, cause
FROM listings WHERE account IS NOT NULL AND NOT is_repeated
UNION ALL
SELECT listings.room, listings.life, listings.account, 2 * next.step - 1, CASE WHEN next.found THEN 'reconciliation' ELSE 'left-seat' END,
  NULL, next.occurred, CASE WHEN next.found THEN least(next.occurred, greatest(listings.occurred, next.notbefore)) ELSE next.occurred END,
  next.life_has_ended, next.open_until, next.found, NULL
FROM listings JOIN steps next ON next.room = listings.room AND next.life = listings.life AND next.step = listings.next_step
WHERE listings.account IS NOT NULL AND NOT continues
UNION ALL
SELECT room, life, account, 2 * step, CASE WHEN online THEN 'online' ELSE 'offline' END, NULL, occurred,
  CASE WHEN lost_heartbeat THEN occurred - INTERVAL '110 seconds' ELSE occurred END, life_has_ended, open_until, false, cause
FROM steps WHERE NOT is_seats;

-- One row per reason to doubt a broadcast's time on air: 'owner-never-seated' or 'report-missing'.
CREATE OR REPLACE VIEW on_air_warnings AS
WITH changes AS (
  SELECT *, count(CASE WHEN change = 'seated' THEN 1 END) OVER (PARTITION BY room, life, account ORDER BY place) AS seatings,
    count(CASE WHEN change = 'seated' THEN 1 END) OVER (PARTITION BY room, life, account) AS all_seatings
  FROM on_air_changes
), seated AS (
  SELECT DISTINCT room, life, account FROM changes WHERE change = 'seated'
), owners AS (
  SELECT DISTINCT owned.room, owned.life, owned.account, seated.account IS NOT NULL AS was_seated, bots.account IS NOT NULL AS has_bot
  FROM broadcast_owners owned
  LEFT JOIN seated ON seated.room = owned.room AND seated.life = owned.life AND seated.account = owned.account
  LEFT JOIN seated bots ON bots.room = owned.room AND bots.life = owned.life AND bots.account = 'live_obs_' || owned.account
), presence AS (
  SELECT *, lag(change) OVER of_account AS previous_change, lag(cause) OVER of_account AS previous_cause,
    lag(occurred) OVER of_account AS previous_time, lag(seatings) OVER of_account AS previous_seatings,
    lead(change) OVER of_account AS next_change, lead(cause) OVER of_account AS next_cause, lead(occurred) OVER of_account AS next_time,
    coalesce(lead(seatings) OVER of_account, all_seatings) AS next_seatings
  FROM changes WHERE change IN ('online', 'offline') WINDOW of_account AS (PARTITION BY room, life, account ORDER BY place)
), unrecovered AS (
  SELECT presence.* FROM presence LEFT JOIN owners USING (room, life, account)
  WHERE (seatings > 0 OR was_seated IS NOT NULL) AND change = 'offline' AND cause = 'HeartbeatInterrupt'
    AND next_change IS DISTINCT FROM 'online' AND next_time IS DISTINCT FROM occurred
)
SELECT room, life, 'owner-never-seated' AS warning
FROM (SELECT DISTINCT room, life FROM on_air_steps WHERE is_seats) AS with_seats LEFT JOIN owners USING (room, life)
GROUP BY room, life HAVING bool_or(was_seated) IS NOT TRUE OR bool_or(has_bot AND NOT was_seated)
UNION
SELECT room, life, 'report-missing' FROM changes WHERE found
UNION
SELECT room, life, 'report-missing' FROM presence LEFT JOIN owners USING (room, life, account)
WHERE (seatings > 0 OR was_seated IS NOT NULL) AND CASE
  WHEN occurred = previous_time AND cause IS NOT DISTINCT FROM previous_cause THEN false
  WHEN cause = 'HeartbeatRecover' THEN previous_cause IS DISTINCT FROM 'HeartbeatInterrupt'
  WHEN change = 'online' THEN previous_change = 'online'
  ELSE previous_change = 'offline' AND seatings = previous_seatings AND (cause IS NOT DISTINCT FROM previous_cause OR cause = 'HeartbeatInterrupt')
END
-- After a lost heartbeat, an account needs a connection to take a seat, to leave the room, or to change it.
UNION
SELECT room, life, 'report-missing' FROM unrecovered WHERE next_seatings > seatings OR next_cause = 'Leave'
UNION
SELECT lost.room, lost.life, 'report-missing' FROM unrecovered lost
JOIN room_lives ON room_lives.room = lost.room AND room_lives.life = lost.life
JOIN events ON events.room = lost.room AND (event->>'authid') = lost.account
WHERE type IN ('room-ledger.RoomUpdated', 'room-ledger.OwnerChanged', 'room-ledger.RoomDestroyed', 'room-ledger.RoomMetadataSet',
    'room-ledger.RoomMetadataDeleted', 'room-ledger.RoomAdminsChanged')
  AND events.occurred > lost.occurred AND events.occurred <= coalesce(next_time, until_latest, events.occurred);

-- One row per period in which an account was on air: it held a seat and was not reported offline. `since` and `until` enclose the certain
-- part of the period. While the account is on air, `until` is the current time and `ended_by` is NULL.
CREATE OR REPLACE VIEW on_air AS
-- Taking a seat implies being online, unless the account may have gone offline after taking it.
WITH marked AS (
  SELECT *, count(CASE WHEN change NOT IN ('online', 'offline') THEN 1 END) OVER so_far AS seating,
    change = 'online' OR (change = 'seated' AND coalesce(max(CASE WHEN change = 'offline' THEN occurred END) OVER so_far < earliest,
      count(CASE WHEN change = 'offline' THEN 1 END) OVER so_far = 0)) AS comes_online
  FROM on_air_changes WINDOW so_far AS (PARTITION BY room, life, account ORDER BY place)
), states AS (
  SELECT *, CASE WHEN coalesce(max(CASE WHEN comes_online THEN place END) OVER so_far, 0)
      > coalesce(max(CASE WHEN change = 'offline' THEN place END) OVER so_far, 0)
    THEN max(seat) OVER (PARTITION BY room, life, account, seating) END AS on_air_seat
  FROM marked WINDOW so_far AS (PARTITION BY room, life, account ORDER BY place)
), transitions AS (
  SELECT *, lead(earliest) OVER of_account AS earliest_end, lead(occurred) OVER of_account AS latest_end, lead(change) OVER of_account AS ended_by
  FROM (SELECT *, lag(on_air_seat) OVER (PARTITION BY room, life, account ORDER BY place) AS previous_seat FROM states) AS compared
  WHERE on_air_seat IS DISTINCT FROM previous_seat
  WINDOW of_account AS (PARTITION BY room, life, account ORDER BY place)
)
SELECT room, life, account, on_air_seat AS seat, occurred AS since,
  greatest(occurred, CASE WHEN ended_by IS NOT NULL THEN earliest_end WHEN life_has_ended THEN open_until ELSE now() END) AS until,
  coalesce(ended_by, CASE WHEN life_has_ended THEN 'room-ended' END) AS ended_by
FROM transitions WHERE on_air_seat IS NOT NULL;

-- One row per owner change: every ownership period except the first of its life. Sort by `changed_at`, `room`, `life`, and `place`.
-- If no callback `reported` the change, it happened between `changed_earliest` and `changed_at`, and `from_account` is NULL.
CREATE OR REPLACE VIEW owner_changes AS
WITH owners AS (
  SELECT *, row_number() OVER trail AS n, lag(account) OVER trail AS previous_account, lag(known_from) OVER trail AS previous_known_from
  FROM ownerships WINDOW trail AS (PARTITION BY room, life ORDER BY place)
), changes AS (
  SELECT owners.*, events.event AS fact, CASE
      WHEN known_from = 'predecessor' OR type = 'room-ledger.RoomDestroyed' THEN 'inferred'
      WHEN previous_known_from = 'predecessor' AND n = 2 THEN 'first'
      WHEN previous_known_from = 'predecessor' OR known_from = 'observation' THEN 'gap'
      ELSE 'continuous' END AS link
  FROM owners JOIN events ON events.id = owners.event WHERE n > 1
), requests AS (
  SELECT room, event->>'operationid' AS operation, event->'data' AS request FROM events WHERE type LIKE '%Requested'
)
SELECT changes.room, changes.life, name AS room_name, place, since_latest AS changed_at, since_earliest AS changed_earliest,
  known_from = 'change' AS reported, CASE WHEN known_from = 'change' THEN previous_account END AS from_account, account AS to_account, link,
  fact->>'origin' AS source, coalesce((fact->>'imported') = 'true', false) AS imported,
  CASE WHEN link = 'inferred' THEN 'unknown' ELSE fact->>'authid' END AS actor,
  request->'requestedBy'->>'id' AS requested_by, request->'requestedBy'->>'onBehalfOf' AS on_behalf_of, request->>'reason' AS reason, event
FROM changes
JOIN broadcasts ON broadcasts.room = changes.room AND broadcasts.life = changes.life
LEFT JOIN requests ON requests.room = changes.room AND operation = CASE WHEN link <> 'inferred' THEN fact->>'operationid' END;
