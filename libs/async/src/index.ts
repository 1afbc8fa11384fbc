/**
 * Small building blocks for asynchronous code: retry backoff, concurrency limits, per-key locking and batching,
 * timeouts, and periodic background tasks. Each file can be read on its own; `keyed-mutex.ts` is a good place to start.
 */
export { Backoff, backoffDelay, type BackoffPolicy } from './backoff.js'
export { ConcurrencyLimiter, type ConcurrencyLimits, type LimitReachedResult, type ConcurrencySlot } from './concurrency-limiter.js'
export { Deadline } from './deadline.js'
export { waitForEndOfIteration } from './end-of-iteration.js'
export { forEachConcurrent } from './for-each-concurrent.js'
export { createKeyedBatcher } from './keyed-batcher.js'
export { KeyedMutex } from './keyed-mutex.js'
export { memoizeWithTtl } from './memoize-with-ttl.js'
export { Mutex } from './mutex.js'
export { shareNextCall } from './share-next-call.js'
export { singleFlight } from './single-flight.js'
export { forEachWithoutBlocking, mapWithoutBlocking, yieldIfBusy } from './time-slices.js'
export { PeriodicTask, type PeriodicTaskOptions } from './periodic-task.js'
export { msUntilNextSecond } from './until-next-second.js'
export { withTimeout } from './with-timeout.js'
