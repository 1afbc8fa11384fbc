export { createAppendOnce, type AppendOnce } from './append-once.js'
export { assertAppendable, checkAppend } from './append-rules.js'
export { bareEvent } from './bare-event.js'
export { bisect } from './bisect.js'
export { createBackoff, nextPause, type Backoff } from './backoff.js'
export type * from './event.js'
export { LogReplaced, StoreUnavailable, StreamDeleted } from './event-store.js'
export type * from './event-store.js'
export { followLog } from './follow-log.js'
export { createGatheredCalls } from './gathered-calls.js'
export { createGathering } from './gathering.js'
export { createGrowthSignal, type GrowthSignal } from './growth-signal.js'
export { ConcurrencyExhausted, createStreamHandler, type Folded, type HandleOptions, type StreamHandlerOptions } from './handle-command.js'
export { inAppends } from './in-appends.js'
export { createTurns, type Turns } from './in-turn.js'
export { lastingPartOf } from './lasting-part.js'
export { createClock, type Clock } from './monotonic-clock.js'
export {
  beginningStream,
  decodeCursor,
  encodeCursor,
  fromOpaque,
  isSealedPlace,
  openSeal,
  rewordOpaque,
  toOpaque,
  withoutIds,
  type Seal,
} from './opaque.js'
export { severalAtOnce } from './several-at-once.js'
