// The entry point of `room-ledger/client` and `room-ledger-client`. It runs in browsers too, so it uses only web APIs.
export { createLedgerClient, type LedgerClient, type LedgerClientOptions } from './ledger-client.js'
export { LedgerConnectionError, LedgerError, isRetryableStatus, type Problem } from './errors.js'
export type { EventType, FeedEvent } from './feed-event.js'
export type { FollowOptions } from './follow-events.js'
export type { ProblemType } from './generated/routes.js'
export type { components, operations, paths } from './generated/schema.js'
export type { OperationId, OperationParams, OperationResult, RequestOptions, Schemas } from './operation-types.js'
export type { WatchOptions } from './watch.js'
