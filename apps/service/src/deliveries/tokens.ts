import type { createDeliveryClient, createWebhookDispatcher } from '#feed/deliveries'

/** `CallbackForwarder`: forwards the vendor's callbacks to the backends in `LIVE_CALLBACK_FORWARD_URL`. */
export const FORWARDING = Symbol('FORWARDING')

/** `Webhooks`: runs the delivery loops of the outgoing webhooks. */
export const WEBHOOKS = Symbol('WEBHOOKS')
export type Webhooks = ReturnType<typeof createWebhookDispatcher>

/** `ConsumerStore`: the stored settings and progress of the webhooks. Handlers use `WebhookRegistry` instead. */
export const WEBHOOK_CONSUMERS = Symbol('WEBHOOK_CONSUMERS')

/** `WebhookHttpClient`: sends webhook requests, and enforces the rules on which hosts are allowed. */
export const WEBHOOK_HTTP_CLIENT = Symbol('WEBHOOK_HTTP_CLIENT')
export type WebhookHttpClient = ReturnType<typeof createDeliveryClient>

/** A string that identifies this instance among those that share a store. Undefined with SQLite, where only one process can deliver. */
export const INSTANCE_ID = Symbol('INSTANCE_ID')

/** `InboxForwarder[]`: one for each URL in `LIVE_CALLBACK_FORWARD_URL`. */
export const INBOX_FORWARDERS = Symbol('INBOX_FORWARDERS')
