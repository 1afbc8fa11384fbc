const parameters = 'zone text, first_day date = NULL, last_day date = NULL, min_seconds double precision = 0'
const signature = '(text, date, date, double precision)'
const formerColumns = `
  key text, account text, day date, broadcasts bigint, seconds double precision, distinct_seconds double precision,
  on_air_seconds double precision, viewers bigint, gifts_sent bigint, gift_coins bigint, gift_senders bigint, likes bigint,
  without_statistics bigint, uncertain bigint, with_idle_time bigint, without_on_air bigint, still_open bigint,
  with_on_air_warnings bigint, with_gaps bigint`
const columns = `${formerColumns}, with_several_owners bigint`

/**
 * PostgreSQL cannot add a column to a function's result, and does not drop a function that a view uses. The function of formats 2 to 5
 * therefore gives its name, comment, and grants to a new one, and stays only to pass on the rows to such views.
 */
const makeRoomForColumn = `
  DO $$
  DECLARE
    former pg_proc := (SELECT pg_proc FROM pg_proc WHERE oid = to_regprocedure('host_days${signature}'));
    role_name text;
  BEGIN
    IF former.oid IS NULL OR 'with_several_owners' = ANY (former.proargnames) THEN
      RETURN;
    END IF;
    ALTER FUNCTION host_days${signature} RENAME TO sync_former_host_days;
    CREATE FUNCTION host_days(${parameters}) RETURNS TABLE (${columns}) LANGUAGE plpgsql AS 'BEGIN END';
    EXECUTE format('COMMENT ON FUNCTION host_days${signature} IS %L', obj_description(former.oid, 'pg_proc'));
    REVOKE EXECUTE ON FUNCTION host_days${signature} FROM PUBLIC;
    FOR role_name IN
      SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
      FROM aclexplode(coalesce(former.proacl, acldefault('f', former.proowner)))
    LOOP
      EXECUTE format('GRANT EXECUTE ON FUNCTION host_days${signature} TO %s', role_name);
    END LOOP;
    BEGIN
      DROP FUNCTION sync_former_host_days;
    EXCEPTION WHEN dependent_objects_still_exist THEN
      CREATE OR REPLACE FUNCTION sync_former_host_days(${parameters}) RETURNS TABLE (${formerColumns})
      LANGUAGE sql STABLE SET search_path FROM CURRENT
      AS 'SELECT ${formerColumns.replaceAll(/ (text|date|bigint|double precision)\b/g, '')} FROM host_days($1, $2, $3, $4)';
    END;
  END
  $$;
`

/**
 * Creates `host_days`, which follows the rules of the summary `by=owner-day` in libs/index/src/broadcasts/totals. After a change, add a migration
 * that runs it again. It needs only `broadcasts` and `on_air`, and reads them with the caller's privileges.
 */
export const createHostDays = String.raw`
  ${makeRoomForColumn}
  CREATE OR REPLACE FUNCTION host_days(${parameters}) RETURNS TABLE (${columns})
  -- The planner expects many days in each period, and would spend longer on compiling the query than on running it.
  LANGUAGE plpgsql STABLE SET search_path FROM CURRENT SET jit = off AS $$
  #variable_conflict use_column
  DECLARE
    searched_span tstzrange;
    cutoff timestamptz;
  BEGIN
    -- PostgreSQL reads +08:00 and UTC+8 as west of Greenwich, and an abbreviation such as CET as a fixed offset.
    IF zone ~ '^[+-]([01]\d|2[0-3])(:?[0-5]\d)?$' THEN
      zone := 'UTC' || translate(left(zone, 3), '+-', '-+') || ':' || CASE WHEN length(zone) > 3 THEN right(zone, 2) ELSE '00' END;
    ELSIF zone IS NULL OR zone !~* '^(UTC|GMT|PRC|Etc/GMT[+-]?\d+|[a-z][a-z/_-]{4,})$' THEN
      RAISE invalid_parameter_value USING MESSAGE = 'zone must be an IANA name such as Asia/Shanghai, UTC, or an offset such as +08:00';
    END IF;
    -- Rejects an unknown name even if there are no broadcasts.
    PERFORM now() AT TIME ZONE zone;
    IF first_day > last_day THEN
      RAISE invalid_parameter_value USING MESSAGE = 'first_day must not be after last_day';
    END IF;
    IF EXISTS (SELECT FROM broadcasts WHERE seats_recorded IS NULL) THEN
      RAISE 'The tables are being migrated. Let room-ledger sync finish, and try again.';
    END IF;
    -- BI tools show neither a warning nor the API's header, so the figures would pass for complete.
    cutoff := sync_expired_before();
    IF coalesce(sync_day_start(first_day, zone), '-infinity') < cutoff THEN
      RAISE invalid_parameter_value USING MESSAGE = format(
        'first_day must be %s or later, because retention has emptied earlier broadcasts',
        to_char((cutoff - interval '1 ms') AT TIME ZONE zone + interval '1 day', 'YYYY-MM-DD')
      );
    END IF;
    -- A host's first seat can be dated a second before the broadcast.
    searched_span := tstzrange(sync_day_start(first_day, zone), sync_day_start(last_day + 1, zone) + interval '1 second', '[]');

    RETURN QUERY
    WITH selected AS MATERIALIZED (
      SELECT row_number() OVER () AS broadcast, room_id, life, status, owners, credited_owner, uncertain, includes_idle_time,
        seats_recorded, overlaps_gap, on_air_warnings <> '{}' AS has_warnings, coalesce(statistics, '{}') = '{}' AS lacks_statistics,
        total_viewers, total_gifts_sent, total_gift_coins, total_unique_gift_senders, total_likes_received,
        (SELECT count(DISTINCT owner ->> 'account') > 1 FROM jsonb_array_elements(owners) AS owner) AS has_several_owners,
        known_start, known_end, is_counted, latest_end > known_end AS may_have_continued,
        ((latest_end - interval '1 ms') AT TIME ZONE zone)::date AS end_day
      FROM broadcasts, LATERAL (SELECT coalesce(started_at, (started_within ->> 'by')::timestamptz) AS known_start) AS start, LATERAL (
        SELECT known_start + seconds_at_least * interval '1 second' AS known_end,
          coalesce(started_at, (started_within ->> 'after')::timestamptz, '-infinity') AS earliest_start,
          coalesce(ended_at, (ended_within ->> 'by')::timestamptz) AS latest_end,
          coalesce(seconds_at_least, greatest(0, extract(epoch FROM now() - known_start))) >= coalesce(min_seconds, 0) AS is_counted
      ) AS bounds
      WHERE sync_span(started_at, started_within, ended_at, ended_within) && searched_span
        -- A broadcast that seems too short may have been long enough. It counts only as uncertain.
        AND (is_counted OR earliest_start <> known_start OR latest_end > known_end)
    ),
    -- The periods in which an account certainly owned the room or was on air. A broadcast without any owner gets an unknown one.
    periods AS NOT MATERIALIZED (
      SELECT broadcast, status, uncertain, includes_idle_time, seats_recorded, has_warnings, overlaps_gap, is_counted, has_several_owners,
        CASE WHEN may_have_continued AND until >= known_end THEN end_day END AS last_possible_day,
        is_owner, account COLLATE "C", since, coalesce(until, greatest(since, date_trunc('milliseconds', now()))) AS until
      FROM selected, LATERAL (
        SELECT true AS is_owner, account, coalesce(since, known_start) AS since, coalesce(until, known_end) AS until
        FROM (SELECT) AS fallback
        LEFT JOIN jsonb_to_recordset(owners) AS owner (account text, since timestamptz, until timestamptz)
          ON coalesce(until, known_end, 'infinity') > coalesce(since, known_start)
          OR coalesce(until, known_end) = coalesce(since, known_start) AND account IS NOT NULL
        UNION ALL
        SELECT false, account, coalesce(since, (since_within ->> 'by')::timestamptz), coalesce(until, (until_within ->> 'after')::timestamptz)
        FROM on_air WHERE on_air.room_id = selected.room_id AND on_air.life = selected.life
      ) AS period
    ),
    -- A period without a duration belongs to the day that contains it.
    daily_periods AS NOT MATERIALIZED (
      SELECT periods.*, day, greatest(since, sync_day_start(day, zone)) AS day_since, least(until, sync_day_start(day + 1, zone)) AS day_until
      FROM periods,
        greatest((since AT TIME ZONE zone)::date, first_day) AS since_day,
        least((greatest(since, until - interval '1 ms') AT TIME ZONE zone)::date, last_day) AS until_day,
        LATERAL (SELECT since_day + generate_series(0, until_day - since_day) AS day) AS days
    ),
    -- new_time leaves out the time that the account's earlier periods of the same kind already cover.
    measured_periods AS (
      SELECT *, greatest(interval '0', day_until - greatest(day_since, max(day_until) OVER earlier)) AS new_time
      FROM daily_periods WHERE is_counted
      WINDOW earlier AS (PARTITION BY day, account, is_owner ORDER BY day_since ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)
    ),
    times AS (
      SELECT day, ARRAY[account] AS accounts,
        count(DISTINCT broadcast) FILTER (WHERE is_owner) AS broadcasts,
        extract(epoch FROM sum(day_until - day_since) FILTER (WHERE is_owner))::double precision AS seconds,
        extract(epoch FROM sum(new_time) FILTER (WHERE is_owner))::double precision AS distinct_seconds,
        extract(epoch FROM sum(new_time) FILTER (WHERE NOT is_owner))::double precision AS on_air_seconds,
        count(DISTINCT broadcast) FILTER (WHERE is_owner AND includes_idle_time) AS with_idle_time,
        count(DISTINCT broadcast) FILTER (WHERE is_owner AND NOT seats_recorded) AS without_on_air,
        count(DISTINCT broadcast) FILTER (WHERE is_owner AND status = 'live') AS still_open,
        count(DISTINCT broadcast) FILTER (WHERE has_warnings) AS with_on_air_warnings,
        count(DISTINCT broadcast) FILTER (WHERE overlaps_gap) AS with_gaps,
        count(DISTINCT broadcast) FILTER (WHERE is_owner AND has_several_owners) AS with_several_owners
      FROM measured_periods GROUP BY day, account
    ),
    totals AS (
      SELECT end_day AS day, ARRAY[credited_owner COLLATE "C"] AS accounts, sum(total_viewers)::bigint AS viewers,
        sum(total_gifts_sent)::bigint AS gifts_sent, sum(total_gift_coins)::bigint AS gift_coins,
        sum(total_unique_gift_senders)::bigint AS gift_senders, sum(total_likes_received)::bigint AS likes,
        count(*) FILTER (WHERE lacks_statistics) AS without_statistics
      FROM selected WHERE is_counted AND end_day BETWEEN coalesce(first_day, '-infinity') AND coalesce(last_day, 'infinity') GROUP BY 1, 2
    ),
    doubts AS (
      SELECT day, ARRAY[account] AS accounts, count(*) AS uncertain FROM (
        SELECT broadcast, day, account FROM daily_periods WHERE uncertain
        UNION
        SELECT broadcast, last_possible_day, account FROM periods
        WHERE uncertain AND last_possible_day BETWEEN coalesce(first_day, '-infinity') AND coalesce(last_day, 'infinity')
      ) AS marks GROUP BY day, account
    )
    SELECT concat(to_char(day::timestamp, 'YYYY-MM-DD/'), accounts[1]), accounts[1], day, coalesce(broadcasts, 0), coalesce(seconds, 0),
      coalesce(distinct_seconds, 0), coalesce(on_air_seconds, 0), coalesce(viewers, 0), coalesce(gifts_sent, 0), coalesce(gift_coins, 0),
      coalesce(gift_senders, 0), coalesce(likes, 0), coalesce(without_statistics, 0), coalesce(uncertain, 0), coalesce(with_idle_time, 0),
      coalesce(without_on_air, 0), coalesce(still_open, 0), coalesce(with_on_air_warnings, 0), coalesce(with_gaps, 0),
      coalesce(with_several_owners, 0)
    -- Arrays are equal even if their element is NULL, which stands for an unknown owner.
    FROM times FULL JOIN totals USING (day, accounts) FULL JOIN doubts USING (day, accounts)
    ORDER BY 1;
  END
  $$;
`
