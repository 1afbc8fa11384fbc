export { createAppendOnce, type AppendOnce } from './append-once.js'
export { assertAppendable, checkAppend, chunkForAppend } from './append-rules.js'
export { bareEvent } from './bare-event.js'
export { bisect } from './bisect.js'
export { createClock, createThrottle, pauseFor, type Clock } from './time.js'
export type * from './event.js'
export { LogReplaced, StoreUnavailable, StreamDeleted } from './event-store.js'
export type * from './event-store.js'
export { createGrowthSignal, followLog, type GrowthSignal } from './follow-log.js'
export type { VersionedState } from './aggregate.js'
export { AggregateStore, ConcurrencyExhausted, type AggregateStoreOptions, type CommandOptions } from './aggregate-store.js'
export { lastingPartOf } from './lasting-part.js'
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
export { markPersonalData } from './personal-data.js'
