/** The vendor's Live engine: calling it, and understanding what it calls back. */
export * from './callback-needs.js'
export {
  createCallbackReader,
  imported,
  type CallbackFact,
  type CallbackReader,
  type ReadCallback,
  type SentCallback,
} from './callbacks/read-callback.js'
export type { VendorFailure, VendorResult } from './client/answer.js'
export { maxQueueMs, type LiveEngineSettings } from './client/call.js'
export type { ConfigurationFault } from './client/configuration-faults.js'
export { createLiveEngine, type LiveEngine, type VendorCallResult, type WriteCommand } from './client/live-engine.js'
export type { Admission, Permit } from './client/rate-limiter.js'
export type { NewRoomInfo, SettableInfo, VendorRoom } from './room-info.js'
export { deniesRoom, hasRoomAlready, problemForVendorCode, remedyForVendorCode, type VendorProblemType } from './vendor-codes.js'
export { toRfc3339, toUnixMs } from './translate/time.js'
export * from './wire/index.js'
