// Pushes feed events to webhooks and forwards vendor callbacks to other backends, at least once and in order for each room.
// Start reading at `webhooks/webhook-dispatcher.ts` or `forwarding/callback-forwarder.ts`. Both run `engine/delivery-loop.ts`.
export { validateTargetUrl } from './engine/target-allowlist.js'
export { BeforeHookRelay, type HookResponse } from './forwarding/before-hook-relay.js'
export type { ForwardedCallback } from './forwarding/callback-source.js'
export { updateDeliveryState, getDeliveryState, listDeliveryAttempts, type DeliveryAttempt } from './engine/delivery-loop.js'
export {
  createCallbackForwarder,
  forwardingStreamNames,
  maxForwardDelaySeconds,
  type CallbackForwarder,
} from './forwarding/callback-forwarder.js'
export { isStranded, type StartHistory } from './forwarding/register-targets.js'
export { createDeliveryClient } from './engine/delivery-client.js'
export { InboxForwarder } from './forwarding/inbox-forwarder.js'
export { listManualErasureSteps } from './webhooks/unerased-copies.js'
export {
  customHeaderLimits,
  getHeadersFor,
  headerNamePattern,
  headerValuePattern,
  toCustomHeaders,
  validateCustomHeaders,
  type CustomHeaders,
} from './webhooks/custom-headers.js'
export { findAbsentUsers, maxAbsenceDays, renewWebhooksOfUser } from './webhooks/absent-users.js'
export { findRemovedKeys, type KeyStatus } from './webhooks/removed-keys.js'
export { generateWebhookSecret, validateWebhookSecret } from './webhooks/signature.js'
export { maxPendingStreamsWhenSkipping, skipDelivery, type SkipFailureReason } from './engine/skip.js'
export { listFailingStreams, resetRetries } from './engine/delivery-state.js'
export {
  createWebhookDispatcher,
  getWebhookSettings,
  getDeactivationCode,
  getActiveSecrets,
  webhookStreamNames,
} from './webhooks/webhook-dispatcher.js'
export { getForwardingTargetName } from './forwarding/forward-target.js'
