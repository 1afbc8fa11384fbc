// Pushes feed events to webhooks and forwards vendor callbacks to other backends, at least once and in order for each room.
// Start reading at `webhook-dispatcher.ts` or `callback-forwarder.ts`. Both run `delivery-loop.ts`, which drives `pusher.ts`.
export { validateTargetUrl } from './target-allowlist.js'
export { BeforeHookRelay, type HookResponse } from './before-hook-relay.js'
export type { ForwardedCallback } from './callback-source.js'
export { updateDeliveryState, getDeliveryState, type DeliveryAttempt } from './delivery-loop.js'
export { createCallbackForwarder, forwardingStreamNames, type CallbackForwarder } from './callback-forwarder.js'
export { createDeliveryClient } from './delivery-client.js'
export { listManualErasureSteps } from './unerased-copies.js'
export { generateWebhookSecret, validateWebhookSecret } from './signature.js'
export { maxPendingStreamsWhenSkipping, skipDelivery, type SkipFailureReason } from './skip.js'
export { listFailingStreams, resetRetries } from './delivery-state.js'
export { createWebhookDispatcher, getWebhookSettings, getActiveSecrets, webhookStreamNames } from './webhook-dispatcher.js'
export { getForwardingTargetName } from './forward-target.js'
