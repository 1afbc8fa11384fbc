/**
 * The integration with the vendor, Tencent Live: a REST client and a parser that converts callbacks to room events. Start with
 * `client/live-engine.ts` for outgoing calls and `callbacks/read-callback.ts` for incoming callbacks. `wire/` defines the protocol, and
 * `sdk/` is the public package entry point.
 */
export * from './callback-config.js'
export {
  createCallbackReader,
  importedCallbackSource,
  type CallbackRoomEvent,
  type CallbackReader,
  type CallbackReaderOptions,
  type ParsedCallback,
  type RawCallback,
} from './callbacks/read-callback.js'
export type { QuarantineCode, QuarantineReason } from './callbacks/quarantine-reason.js'
export type { InvalidPresenceCallback, OnAirCallback, PresenceCallback, SeatsCallback } from './callbacks/on-air-callbacks.js'
export type { VendorFailure, VendorResult } from './client/vendor-response.js'
export { maxQueueMs, type LiveEngineSettings } from './client/call.js'
export type { ConfigurationFault } from './client/configuration-faults.js'
export { createLiveEngine, type LiveEngineClient, type VendorCallResult, type WriteCommand } from './client/live-engine.js'
export type { CallPermitResult, CallPermit } from './client/rate-limiter.js'
export { toVendorFieldName, type NewRoomInfo, type UpdatableRoomInfo, type VendorRoom } from './room-info.js'
export {
  isRoomNotFound,
  isRoomIdTakenByCaller,
  getProblemTypeForVendorCode,
  getRemedyForVendorCode,
  type VendorProblemType,
} from './vendor-codes.js'
export { lacksUtcOffset, toRfc3339, toUnixMs } from './translate/time.js'
export { findTimeWarning, type TimeWarning } from './callbacks/time-warning.js'
export { omitSignature, signForForwarding } from './callbacks/stored-signature.js'
export { describeClockLead, VendorClock } from './vendor-clock.js'
export { postTestCallback } from './test-callback.js'
export * from './wire/index.js'
export { vendorUrlsByRegion } from './client/regions.js'
export { isUnlimitedByDefault } from './room-info.js'
