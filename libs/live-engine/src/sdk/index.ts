/**
 * The public API of `room-ledger/live-engine`, which lets your own service receive vendor callbacks and call the vendor's REST API.
 * The package exports nothing else. Start with `createCallbackReceiver` and `createClient`.
 */
export { callbackAcknowledgement, signCallback } from '#live-engine'
export {
  CallbackError,
  createCallbackReceiver,
  type CallbackQuery,
  type CallbackReceiverOptions,
  type ReceivedCallback,
  type RoomFact,
} from './callback-receiver.js'
export { createClient, VendorError, type Client, type ClientOptions } from './client.js'
