/**
 * The domain model of a room: pure functions over plain data, with no I/O and no dependencies.
 *
 * Start with `events.ts` (what a room's stream contains), then read `timeline.ts` (how facts are ordered), `room.ts` (how events are
 * folded into state), and `decide.ts` (which events to append).
 *
 * Terms used throughout:
 * - A *fact* is an event that records a room's state or a change to it. Only facts change a room.
 * - A *life* is one use of a room ID, from creation to destruction. It is also called a *broadcast*.
 * - An *operation* is a command sent through this service, tracked until it is confirmed or rejected.
 * - A *reconciliation check*, or *check*, reads a room from the vendor and compares it with the ledger.
 * - *Event-time order* is the order in which facts occurred. *Recording order* is the order in which they were appended to the stream.
 */

// The events in a room's stream.
export * from './events.js'
export * from './fact-types.js'
export { findEventRules, listAccountsOfFact, roomInfoRules } from './event-rules.js'
export type { FieldRule, FieldRules, StringKind } from './field-rules.js'
export * from './per-room-streams.js'
export * from './room-stream.js'
export * from './validate-event.js'
export * as fieldChecks from './field-checks.js'
export * from './reviews.js'
// The entries of the access log.
export * from './access.js'
// Folding events into the state of a room and its operations.
export * from './timeline.js'
export * from './room-state.js'
export * from './room.js'
export * from './operations.js'
export * from './evidence.js'
// Deciding which events to append for a callback, a command, a vendor response, or a reconciliation check.
export * from './decide.js'
export * from './decide-request.js'
export * from './observation.js'
export type { UnchangedRoomObservation } from './occurred-after.js'
export * from './drift.js'
export * from './reconciliation-needs.js'
export * from './vendor-time.js'
// Historical queries: the room at a point in time, its change history, and its owners.
export * from './as-of.js'
export * from './history.js'
export * from './owner-trail.js'
export * from './owner-changes.js'
export * from './unreported-changes.js'
export * from './owner-lookup.js'
// Flags for room lists, and anomalies for auditors.
export * from './flags.js'
export * from './anomalies/room-anomalies.js'
export * from './anomalies/new-anomalies.js'
// Broadcasts: the periods from a room's creation to its destruction.
export * from './broadcasts.js'
export * from './life-lookup.js'
export * from './known-periods.js'
export * from './broadcast-view.js'
export * from './intervals.js'
// On-air time: the periods in which accounts occupied a seat and were online.
export * from './on-air/events.js'
export * from './on-air/periods.js'
export type { ActionLookup } from './on-air/warnings.js'
export * from './on-air/certain-time.js'
export * from './on-air/seat-differences.js'
// Long streams: keeping only recent events in memory, and reading only part of a stream.
export * from './compaction.js'
export * from './segments/segment.js'
export * from './segments/split.js'
export * from './segments/segment-queries.js'
// Retention: removing the expired broadcasts of a room ID that has been reused.
export * from './emptied-lives.js'
export * from './erased-values.js'
export * from './recreated-room.js'
export * from './expired-lives.js'
// Recognizing callbacks that ask for permission instead of reporting an event.
export { isBeforeHook, isBeforeHookCommand } from './before-hooks.js'
export { getForwardingKey } from './forwarding-key.js'
export { getOnAirRetryKey } from './on-air/retry-key.js'
// The periods in which callbacks may have been missed.
export * from './coverage.js'
