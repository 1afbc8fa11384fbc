/**
 * Decides whether a room's new events leave its earlier rows as they are. A callback changes the past only if it explains a finding, shows
 * a lost change, or concerns the start or the end of a life. In any doubt, the result is false, and the whole life is read again.
 */
import { maxShiftMs } from '#room'

/** A finding and a fact that it is placed by can each move by `maxShiftMs`. */
const placementMargin = `interval '${2 * maxShiftMs} ms'`

/** The conditions on `room_history` and `events` below repeat those of partial indexes in `migrations.ts`. */
const selectLastEntry = (condition: string): string =>
  `SELECT occurred_at, event_id, after_destroy FROM room_history
   WHERE room_id = taken.room_id AND occurred_at < taken.since AND ${condition} ORDER BY occurred_at DESC LIMIT 1`

/** True if each owner change since `last_owner` is later than the one before it, was recorded after it, and starts from its owner. */
const isOwnerChainIntact = `(
  SELECT bool_and(coalesce(is_link, false)) FROM (
    SELECT CASE WHEN lag(id) OVER chain IS NULL THEN id = last_owner.event_id COLLATE "C"
      ELSE time > lag(time) OVER chain AND revision > lag(revision) OVER chain
        AND data ->> 'from' = lag(coalesce(data ->> 'to', data ->> 'owner')) OVER chain END AS is_link
    FROM events
    WHERE subject = taken.room_id AND time >= last_owner.occurred_at AND type IN ('room-ledger.RoomCreated', 'room-ledger.OwnerChanged')
    WINDOW chain AS (ORDER BY time)
  ) AS links
)`

/**
 * A condition on `taken`, a row of `sync_changed_rooms`. It is true if the room is open, and has only had ordinary callbacks since the last
 * report of each value that the new events report. It reads a few rows, however long the life is.
 */
export const isPlainChange = `NOT taken.changes_life AND EXISTS (
  SELECT FROM (${selectLastEntry('true')}) AS last_entry
  LEFT JOIN (${selectLastEntry(`taken.names_owner AND source = 'callback' AND changes @> '[{"field": "owner"}]'`)}) AS last_owner ON true
  LEFT JOIN (${selectLastEntry(`taken.names_title AND source = 'callback' AND changes @> '[{"field": "roomName"}]'`)}) AS last_title ON true
  WHERE NOT last_entry.after_destroy
    AND (NOT taken.names_title OR last_title.occurred_at IS NOT NULL)
    AND (NOT taken.names_owner OR ${isOwnerChainIntact})
    AND NOT EXISTS (
      SELECT FROM room_history
      WHERE room_id = taken.room_id AND (source = 'reconciliation' OR type IN ('RoomCreated', 'RoomDestroyed'))
        AND occurred_at >= least(last_entry.occurred_at, last_owner.occurred_at, last_title.occurred_at) - ${placementMargin}
        AND (type <> 'RoomCreated' OR source <> 'callback' OR occurred_at >= taken.since - ${placementMargin})
    )
)`
