/**
 * The event store port, and the building blocks that work with any implementation of it. Start reading at `port/event-store.ts`, then see
 * `aggregates/aggregate-store.ts` for how a command loads a stream and appends to it.
 *
 * The adapters are in `sqlite/` and `eventstoredb/`. The room history and owner trail projections are in `projections/`.
 */
export { createDeduplicatingAppender, type DeduplicatingAppender } from './aggregates/append-once.js'
export { assertAppendable, checkAppend, chunkForAppend } from './port/append-rules.js'
export { createNonRoomEvent } from './port/non-room-event.js'
export { filterForeignEvents } from './log/filter-foreign-events.js'
export { readMatchingFromLog } from './log/read-matching.js'
export { takeBatch, type EventBatch } from './log/take-batch.js'
export { appendPastForeignEvents, isForeignEvent, readFirstOwnEvent, readLastOwnEvent } from './log/skip-foreign-events.js'
export { readEventAt, readStreamFromLog, readVisibleEventAt } from './log/hidden-events.js'
export { assertReleaseCanRead, minimumReleaseStream, raiseMinimumRelease, withMinimumReleaseChecks } from './log/minimum-release.js'
export { getStreamPrefix } from './port/stream-prefix.js'
export { waitForRevision } from './log/wait-for-revision.js'
export { CacheInvalidation, type OutdatedStreams } from './port/cache-invalidation.js'
export { StreamCache, type CacheSource } from './aggregates/stream-cache.js'
export { bisectStream } from './log/bisect.js'
export { createClock, createThrottle, maxInstanceSkewMs, pauseFor, type Clock } from './port/time.js'
export type * from './port/event.js'
export {
  LogReplacedError,
  StoreUnavailableError,
  StreamAccessDeniedError,
  StreamDeleted,
  UnreadableLedgerError,
} from './port/event-store.js'
export type * from './port/event-store.js'
export type * from './port/shared-access.js'
export type * from './port/stream-restrictions.js'
export { createLogGrowthSignal, followLog, type LogGrowthSignal } from './log/follow-log.js'
export type { VersionedState } from './aggregates/aggregate.js'
export { AggregateStore, ConcurrencyExhaustedError, type AggregateStoreOptions, type CommandOptions } from './aggregates/aggregate-store.js'
export { getSaltPrefix } from './port/salt-prefix.js'
export {
  ledgerStreamName,
  decodeListCursor,
  encodeListCursor,
  decryptCursor,
  isEncryptedStreamCursor,
  loadCursorCipher,
  rewriteCursor,
  encryptCursor,
  maskEventIdsInCursor,
  type CursorCipher,
} from './log/cursor-codec.js'
export { markErrorAsSensitive } from './port/personal-data.js'
export { hangingProjectionRemedy, isProjectionStopping, missingProjectionReason } from './port/missing-projection.js'
export { createLocalLogMembers } from './log/local-log.js'
export { readLastRevision } from './log/read-last-revision.js'
export { StreamPoller } from './log/stream-poller.js'
export { recheckOnLeader } from './log/recheck-on-leader.js'
