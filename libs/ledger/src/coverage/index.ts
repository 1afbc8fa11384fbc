/** Records when the ledger could receive callbacks. Start with `coverage.ts`. */
export { Coverage, toTimeSpan } from './coverage.js'
export { confirmInboxesOffline, hasSilentInstance } from './other-instances.js'
export { getTrailEnd, getTrailSpan, readLookupSpan } from './room-spans.js'
export { RunTracker } from './run-tracker.js'
export { isCoverageStream } from '../streams.js'
