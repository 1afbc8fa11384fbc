/** The descriptions of the tables that `room-logs.ts` maintains. */

const roomId = 'The ID of the room.'
const requester = 'Who sent the command: {kind, id, name, onBehalfOf}.'
const reason = {
  reason: 'The reason that the request gave.',
  reason_erased: 'True if a reason was given, and an erasure has removed it. Otherwise NULL.',
}
const position = "The position of the row's last event in the ledger."

const requesterComments = {
  requested_by_id: 'The credential that sent the command. NULL without a command.',
  on_behalf_of: 'The person or account that the command was sent for.',
}
export const peopleComments = { actor_id: 'The account or API client that acted at the vendor.', ...requesterComments }
export const possibleComment = "True if this rests only on the vendor's OK to a command that was probably not applied. Otherwise NULL."

export const roomLogComments = {
  operations: {
    table: 'One row per command that was sent through the ledger, with its result.',
    columns: {
      ...reason,
      ...requesterComments,
      operation_id: 'The ID of the operation.',
      room_id: roomId,
      kind: 'create-room, update-room, change-owner, or destroy-room.',
      status: 'requested, accepted, confirmed, rejected, or unresolved.',
      doubtful: "True if the status may be wrong: confirmed without the vendor's OK, or rejected only by a check. Otherwise NULL.",
      requested_by: requester,
      requested_at: "When the request was recorded, by the service's clock.",
      parameters: 'The requested values.',
      vendor: "The vendor's response. The errorCode 0 means OK.",
      confirmation: 'The fact that confirmed the command: {eventId, source, occurredAt, recordedAt, attribution, unverified}.',
      cause: 'Why the ledger rejected the command, or has not resolved it.',
      owner: "The room's owner just before the command. NULL if it is uncertain, or if the room did not exist yet.",
      room_name: "The room's title just before the command. NULL if it is uncertain or erased, or did not exist yet.",
      is_room_name_erased: 'True if room_name is NULL because an erasure has removed the title.',
      position,
    },
  },
  room_history: {
    table: "One row per fact of a room, with what it changed. A check that only repeats the room's values has no changes.",
    columns: {
      ...reason,
      room_id: roomId,
      ...peopleComments,
      possible: possibleComment,
      revision: "The number of the event in the room's stream.",
      life: 'The number of the broadcast in its room. A late callback can renumber broadcasts.',
      event_id: 'The ID of the event. Joins events.id.',
      type: 'The type of the event, such as RoomUpdated.',
      changes: 'A list of {field, before, after, applied}. A change is not applied if a newer value was recorded first.',
      erased_fields: 'The fields whose values an erasure has removed from the event.',
      omitted: 'The number of values that the entry leaves out, because the event has too many.',
      occurred_at: 'When the change happened. If a check found it, this is the upper bound.',
      occurred_after: 'If a check found the change, the last time at which the room was known to be unchanged.',
      claimed_at: "The vendor's timestamp, if it was implausible and was not used.",
      time_source: 'Where occurred_at came from: eventTime, createTime, received, or observed.',
      recorded_at: 'When the ledger recorded the event.',
      clock_offset_ms: "The vendor's time minus the service's, if the clocks differed.",
      source: 'callback or reconciliation.',
      imported: 'True if the event came from an imported file, otherwise NULL.',
      actor: 'Who caused the change: a vendor account, an API client, or the system.',
      operation_id: 'The command that the fact is linked to. Joins operations.',
      attribution: 'ambiguous if that command is only the probable cause, otherwise unique.',
      requested_by: requester,
      late: 'True if the event was recorded after a newer one of the same broadcast.',
      after_destroy: 'True if the room had already ended, so that the event had no effect.',
      position,
    },
  },
  sync_denied_rooms: {
    table: 'Internal: the rooms that room-ledger sync must reload once the event store lets the service read them.',
    columns: { room_id: roomId },
  },
  sync_changed_rooms: {
    table: 'Internal: the rooms whose history and operations room-ledger sync must read again.',
    columns: {
      room_id: roomId,
      since: 'The earliest time that the new events can affect.',
      changes_life: 'True if they can affect the whole broadcast of that time.',
      names_owner: 'True if one of them reports an owner change.',
      names_title: 'True if one of them reports a title.',
    },
  },
}
