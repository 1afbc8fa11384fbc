/** The domain: what a room's facts, requests and outcomes mean. Pure functions over plain data. */
// The events of a room's stream.
export { isBeforeHook, isBeforeHookCommand } from './before-hooks.js'
export * from './events.js'
export * from './room-stream.js'
export * from './reviews.js'
// How facts become a room: their order, and the life of each; what they make of the room; which request one answers.
export * from './timeline.js'
export * from './room-state.js'
export * from './room.js'
export * from './operations.js'
export * from './evidence.js'
// Decisions: what to record of a callback, a command and its outcome, and a look at the vendor.
export * from './decide.js'
export * from './observation.js'
// Looking back: the room at a time; each change, and whether a late one was applied; the owners.
export * from './as-of.js'
export * from './history.js'
export * from './owner-trail.js'
export * from './unreported-changes.js'
export * from './owner-lookup.js'
// Marks in lists.
export * from './flags.js'
// Findings for auditors.
export * from './anomalies/room-anomalies.js'
export * from './anomalies/new-anomalies.js'
// Rows for each life of a room.
export * from './broadcasts.js'
export * from './known-periods.js'
// The part of a long room that is held in memory.
export * from './compaction.js'
// Where its stream can be cut, to read a part of it.
export * from './split-points.js'
