import { escapeIdentifier, escapeLiteral } from 'pg'
import type { Database } from './database.js'
import { peopleComments, possibleComment, roomLogComments } from './room-log-comments.js'

interface TableComments {
  readonly table: string
  readonly columns: Readonly<Record<string, string>>
}

const describeBounds = (subject: string): string =>
  `The bounds of ${subject} if its exact time is unknown: it lies after "after", and no later than "by".`
const describeTotal = (subject: string): string => `${subject}. Counts for credited_owner. NULL if the vendor has not reported it.`

const broadcastKey = {
  room_id: 'The ID of the room. It is reused from one broadcast to the next.',
  life: 'The number of the broadcast in its room, from 1. Join on room_id and life together. A late callback can renumber broadcasts.',
}
const period = {
  since: 'When the period began. NULL if the exact time is unknown.',
  since_within: describeBounds('the start'),
  until: 'When the period ended. NULL if it continues, or if until_within is set.',
  until_within: describeBounds('the end'),
}
const timeSource = 'Where the time came from: the vendor (eventTime, createTime), the receipt (received), or a check (observed).'
const ownership = {
  ...broadcastKey,
  ...period,
  link: 'How this owner follows the previous one: first, continuous, gap (a change is missing), or inferred (named only by a later event).',
  time_source: timeSource,
  possible: possibleComment,
  event_id: 'The event that names this owner. Joins events.id.',
}
const statistics = {
  statistics: 'The totals that the vendor reported at the end of the broadcast.',
  statistics_source: 'Whether the totals came from a callback, or from the response to a destroy command.',
}
const roomName = 'The last known name of the room in this broadcast.'
const origin = 'How the ledger learned of the event: callback, command, or reconciliation.'
const imported = 'True if the event came from an imported file, otherwise NULL.'
const attribution = 'ambiguous if the operation is only the probable cause, otherwise unique.'
const initiators = 'owner, command, other (another account), system, or unknown'
const notBefore = 'If a reconciliation check found the change, the last time at which the room was known to be unchanged.'
const recordedAt = 'When the ledger recorded the event.'

const comments: Readonly<Record<string, TableComments>> = {
  events: {
    table: 'One row per event of the feed: facts, requests, outcomes, and on-air events.',
    columns: {
      id: 'The ID of the event.',
      type: 'The type of the event, such as room-ledger.OwnerChanged.',
      subject: 'The ID of the room.',
      time: 'When the event occurred, or when a reconciliation check found the change.',
      notbefore: notBefore,
      recordedtime: recordedAt,
      revision: "The event's number in its stream.",
      life: 'The number of the broadcast as known when the event was recorded. After a late callback, it can differ from broadcasts.life.',
      origin,
      imported,
      timesource: timeSource,
      authtype: 'What authid identifies: app_user, api_key, system, or unknown.',
      authid: 'Who caused the event.',
      correlationid: 'Shared by a request, its outcomes, and the fact that confirms it.',
      causationid: 'The ID of the event that caused this event.',
      operationid: 'The operation that the event belongs to or confirms.',
      attribution,
      initiator: `Who caused an owner change or a destroy, as known when it was recorded: ${initiators}.`,
      erasureid: 'The latest erasure that removed an account from the event.',
      source: 'The vendor application, as /sdk-apps/{sdkAppId}.',
      cursor: 'The opaque position of the event in the feed.',
      data: 'The content of the event, which depends on its type.',
    },
  },
  rooms: {
    table: 'One row per room ID, with the state of its latest broadcast only. For history, use broadcasts.',
    columns: {
      ...broadcastKey,
      ...statistics,
      status: 'active or destroyed.',
      origin: 'created if the ledger recorded the creation, or observed if the room already existed when the ledger first saw it.',
      owner: 'The current or last owner. NULL if unknown.',
      admins: "The accounts of the room's administrators.",
      info: "The room's attributes, such as roomName.",
      metadata: 'The keys and values that the application stored in the room.',
      created_at: 'When the room was last created. NULL if unknown.',
      updated_at: 'When the room last changed.',
      destroyed_at: 'When the room was destroyed, or when a reconciliation check found that it was gone.',
      destroyed_within: describeBounds('the destroy'),
      destroy_cause: "The vendor's reason for destroying the room.",
      flags: 'Conditions that may need attention: gap, late, uncertain, and anomaly.',
      pending_operations: 'The commands that the vendor has not confirmed yet.',
      vendor_heard_at: 'When the last event from a callback or a reconciliation check was recorded.',
      erasures: "The number of erasures that changed the room's events.",
      revision: "The number of the last event in the room's stream.",
      position: "The position of the room's last event in the ledger.",
    },
  },
  broadcasts: {
    table: 'One row per broadcast, from the creation of a room to its end. For pay per host, use the function host_days.',
    columns: {
      ...broadcastKey,
      ...statistics,
      room_name: roomName,
      status: 'live or ended.',
      started_at: 'When the room was created. NULL if the exact time is unknown.',
      started_within: describeBounds('the start'),
      ended_at: 'When the room was destroyed. NULL while it is live, or if the exact time is unknown.',
      ended_within: describeBounds('the end'),
      seconds: 'How long the room was open. NULL unless both the start and the end are exact, so add up seconds_at_least instead.',
      seconds_at_least: 'How long the room is known to have been open, under all its owners. NULL while it is live.',
      cause: "The vendor's reason for the end, or Superseded if the destroy was lost and the room ID was reused.",
      ending: 'Who ended the broadcast: {kind, actor, operationId, requestedBy, reason, attribution, afterTakeover, imported}.',
      ending_kind: `Who ended the broadcast: ${initiators}. NULL while it is live.`,
      is_takedown: "True if someone ended the broadcast in the host's place.",
      ...peopleComments,
      category: "The room's last known categories, as a list of numbers.",
      owners: 'The periods of the owners, in order. A period without a known owner has a null account.',
      uncertain: 'True if the exact time of the start, the end, or an owner change is unknown.',
      includes_idle_time: 'True if the vendor closed the room after an idle period, which is part of the duration.',
      on_air: 'The seconds on air of each account. NULL while the broadcast is live, or if no seats were recorded.',
      on_air_seconds:
        'The seconds in which at least one account was on air. NULL while the broadcast is live, or if no seats were recorded.',
      on_air_warnings: 'Reasons to doubt the time on air: owner-never-seated and report-missing.',
      recorded_at: 'When the latest event that may affect the broadcast was recorded.',
      overlaps_gap:
        'True if the broadcast overlaps an unresolved coverage gap other than a brief restart, so that its figures may be wrong.',
      seats_recorded: 'False if no seats were recorded, so that the time on air is unknown.',
      credited_owner:
        'The account that gets the totals: the longest owner, or the current owner while the broadcast is live. NULL if unknown.',
      total_viewers: describeTotal('The entries into the room, including those of returning viewers'),
      total_gifts_sent: describeTotal('The number of gifts'),
      total_gift_coins: describeTotal('The value of the gifts, in coins'),
      total_unique_gift_senders: describeTotal('The number of accounts that sent a gift'),
      total_likes_received: describeTotal('The number of likes'),
    },
  },
  ownerships: {
    table:
      'One row per period in which an account owned a room. A join repeats the totals of a broadcast, so use broadcasts.credited_owner.',
    columns: { ...ownership, account: 'The owner.' },
  },
  owner_changes: {
    table: "One row per change of a room's owner, with the period of the new owner.",
    columns: {
      ...ownership,
      room_name: roomName,
      at: 'When the owner changed. If the time is known only within bounds, this is the upper bound.',
      from: 'The previous owner. NULL if no callback reported the change.',
      to: 'The new owner.',
      from_owner: 'The same as "from", under a name that needs no quotes.',
      to_owner: 'The same as "to", under a name that needs no quotes.',
      initiator: `Who changed the owner: ${initiators}.`,
      ...peopleComments,
      last_known_owner: 'The previous known owner, if no callback reported the change. Others may have owned the room in between.',
      occurred_after: notBefore,
      claimed_at: "The vendor's timestamp, if it was implausible and was not used.",
      clock_offset_ms: "The vendor's time minus the service's, if the clocks differed.",
      source: origin,
      imported,
      actor: 'Who caused the change: a vendor account, an API client, or the system.',
      operation_id: 'The operation that the change confirms.',
      attribution,
      requested_by: 'Who requested the change through the ledger.',
      reason: 'The reason that the request gave.',
      reason_erased: 'True if an erasure has removed the reason.',
      late: 'True if the change was recorded after a newer one, or after a reconciliation check had found it.',
      recorded_at: recordedAt,
      position: 'The position of the event in the ledger.',
    },
  },
  on_air: {
    table: 'One row per period in which an account held a seat and was not offline. Periods can overlap, so use host_days for totals.',
    columns: {
      ...broadcastKey,
      ...period,
      account: 'The host or co-host.',
      seat: 'The index of the seat.',
      ended_by: 'left-seat, offline, room-ended, or reconciliation. NULL while the period continues.',
    },
  },
  coverage_gaps: {
    table: 'One row per period in which callbacks may have been missed. Gaps can overlap.',
    columns: {
      from: 'When the gap began.',
      to: 'When the gap ended. NULL if it continues.',
      cause: 'not-running, not-arriving, declared, rejecting, restored, or instance-silent.',
      brief_restart:
        'True for a clean restart of under a minute, which marks no broadcast. NULL if nothing held its callbacks, and for all other gaps.',
      reason: 'Why an administrator declared the gap. NULL for the other causes.',
      resolution:
        'When an administrator stated that the record is complete, who, and why: {at, by, reason}. Such a gap marks no broadcast.',
    },
  },
  ...roomLogComments,
  sync_stale_rooms: {
    table: 'Internal: the rooms that room-ledger sync must read again.',
    columns: { room_id: 'The ID of the room.' },
  },
  sync_state: {
    table: 'One row with the progress of room-ledger sync.',
    columns: {
      format: 'Internal: the number of migrations applied.',
      position: 'Internal: where the next run continues. Set it to NULL to load everything again.',
      synced_at: 'When the tables were last up to date. NULL until the first load has finished.',
      coverage_since: 'When coverage was first recorded. Earlier time is unknown rather than covered.',
      expired_before:
        'Retention has emptied data from before this time, so figures for earlier periods may be too low. NULL if it has not.',
      lease_id: 'Internal: the run that may write the tables.',
      lease_pid: "Internal: the server process of that run's last transaction.",
      lease_until: 'Internal: when another run may take over.',
    },
  },
}

/** Describes the tables and columns for BI tools. It keeps any comment that an analyst has written. */
export const addMissingComments = async (database: Database): Promise<void> => {
  for (const [name, { table, columns }] of Object.entries(comments)) {
    const commentedRows = await database.query<{ column: string | null }>(
      `SELECT attname AS column FROM pg_description LEFT JOIN pg_attribute ON attrelid = objoid AND attnum = objsubid
       WHERE classoid = 'pg_class'::regclass AND objoid = $1::regclass`,
      name,
    )
    const commentedColumns = new Set(commentedRows.map(({ column }) => column))
    const statements = Object.entries(columns)
      .filter(([column]) => !commentedColumns.has(column))
      .map(([column, comment]) => `COMMENT ON COLUMN ${name}.${escapeIdentifier(column)} IS ${escapeLiteral(comment)}`)
    if (!commentedColumns.has(null)) {
      statements.push(`COMMENT ON TABLE ${name} IS ${escapeLiteral(table)}`)
    }
    await database.query(statements.join(';'))
  }
}
