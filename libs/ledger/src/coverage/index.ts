/** Records when the ledger could receive callbacks. Start with `coverage.ts`. */
export { Coverage, toTimeSpan, type CoveragePeriod, type CoverageStatement } from './coverage.js'
export { readLookupSpan, readTrailSpan } from './room-spans.js'
export { RunTracker } from './run-tracker.js'
export { isCoverageStream } from '../streams.js'
