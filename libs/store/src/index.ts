/**
 * The event store port, and the building blocks that work with any implementation of it. Start reading at `event-store.ts`, then see
 * `aggregate-store.ts` for how a command loads a stream and appends to it.
 *
 * The adapters are in `sqlite/` and `eventstoredb/`. The room history and owner trail projections are in `projections/`.
 */
export { createDeduplicatingAppender, type DeduplicatingAppender } from './append-once.js'
export { assertAppendable, checkAppend, chunkForAppend } from './append-rules.js'
export { createNonRoomEvent } from './non-room-event.js'
export { filterForeignEvents } from './filter-foreign-events.js'
export { readMatchingFromLog } from './read-matching.js'
export { appendPastForeignEvents, isForeignEvent, readFirstOwnEvent, readLastOwnEvent } from './skip-foreign-events.js'
export { readEventAt, readStreamFromLog, readVisibleEventAt } from './hidden-events.js'
export { assertReleaseCanRead, minimumReleaseStream, raiseMinimumRelease, withMinimumReleaseChecks } from './minimum-release.js'
export { getStreamPrefix } from './stream-prefix.js'
export { waitForRevision } from './wait-for-revision.js'
export { CacheInvalidation, type OutdatedStreams } from './cache-invalidation.js'
export { StreamCache, type CacheSource } from './stream-cache.js'
export { bisectStream } from './bisect.js'
export { createClock, createThrottle, maxInstanceSkewMs, pauseFor, type Clock } from './time.js'
export type * from './event.js'
export {
  canHideEvents,
  isSharedStore,
  LogReplacedError,
  type LogReplacements,
  StoreUnavailableError,
  StreamAccessDeniedError,
  StreamDeleted,
  UnreadableLedgerError,
} from './event-store.js'
export type * from './event-store.js'
export { createLogGrowthSignal, followLog, type LogGrowthSignal } from './follow-log.js'
export type { VersionedState } from './aggregate.js'
export { AggregateStore, ConcurrencyExhaustedError, type AggregateStoreOptions, type CommandOptions } from './aggregate-store.js'
export { getSaltPrefix } from './salt-prefix.js'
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
} from './cursor-codec.js'
export { markErrorAsSensitive } from './personal-data.js'
export { missingProjectionReason } from './missing-projection.js'
export { recheckOnLeader } from './recheck-on-leader.js'
