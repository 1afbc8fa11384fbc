/**
 * The room index: a SQLite read model that lists and searches rooms, operations, ownerships, broadcasts, and anomalies. It is derived
 * from the event log and can be rebuilt at any time.
 *
 * Start with `open-room-index.ts`. `indexing/` writes the index, `queries.ts` reads it, and `schema/` defines its tables.
 */
export type * from './activity/activity.js'
export type * from './owners/owner-changes.js'
export type * from './anomalies/anomalies.js'
export type * from './broadcasts/broadcasts.js'
export type { BroadcastTotals } from './broadcasts/totals/broadcast-totals.js'
export type { SeriesItem } from './broadcasts/totals/series.js'
export { totalsSortFields, type TotalsSort } from './broadcasts/totals/totals-order.js'
export {
  isGroupedByDay,
  totalsGroupings,
  isGroupedByOwner,
  type GapOptions,
  type TimeBucket,
  type TotalsGrouping,
} from './broadcasts/totals/totals-query.js'
export type * from './on-air/on-air-reader.js'
export type * from './common/query-types.js'
export type { MatchCount, PageResult, Page, PageRequest } from './common/paging.js'
export { openIndexWriter, openRoomIndex, openIndexReader, type RoomIndex } from './open-room-index.js'
export { describeStreamProblem, streamProblemKinds, type StreamProblem, type StreamProblemKind } from './indexing/stream-problems.js'
export type { IndexedOnAirEvent, OnAirHistoryQuery } from './on-air/on-air-history.js'
export type { Participant } from './on-air/participants.js'
