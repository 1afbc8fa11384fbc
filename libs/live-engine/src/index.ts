/** The vendor's Live engine: calling it, and understanding what it calls back. */
export * from './callback-config.js'
export {
  createCallbackReader,
  importSource,
  type CallbackFact,
  type CallbackReader,
  type ParsedCallback,
  type RawCallback,
} from './callbacks/read-callback.js'
export type { VendorFailure, VendorResult } from './client/vendor-response.js'
export { maxQueueMs, type LiveEngineSettings } from './client/call.js'
export type { ConfigurationFault } from './client/configuration-faults.js'
export { createLiveEngine, type LiveEngine, type VendorCallResult, type WriteCommand } from './client/live-engine.js'
export type { CallAdmission, CallPermit } from './client/rate-limiter.js'
export type { NewRoomInfo, SettableInfo, VendorRoom } from './room-info.js'
export { isRoomNotFound, isRoomAlreadyOwned, problemForVendorCode, remedyForVendorCode, type VendorProblemType } from './vendor-codes.js'
export { toRfc3339, toUnixMs } from './translate/time.js'
export * from './wire/index.js'
