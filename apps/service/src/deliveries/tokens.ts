import type { ConsumerStore } from '#feed'
import type { CallbackForwarder, createDeliveryClient, createWebhookDispatcher, InboxForwarder } from '#feed/deliveries'
import { createToken } from '#platform/injection'

/** Forwards the vendor's callbacks to the backends in `LIVE_CALLBACK_FORWARD_URL`. */
export const FORWARDING = createToken<CallbackForwarder>('FORWARDING')

/** Runs the delivery loops of the outgoing webhooks. */
export const WEBHOOKS = createToken<Webhooks>('WEBHOOKS')
export type Webhooks = ReturnType<typeof createWebhookDispatcher>

/** The stored settings and progress of the webhooks. Handlers use `WebhookRegistry` instead. */
export const WEBHOOK_CONSUMERS = createToken<ConsumerStore>('WEBHOOK_CONSUMERS')

/** Sends webhook requests, and enforces the rules on which hosts are allowed. */
export const WEBHOOK_HTTP_CLIENT = createToken<WebhookHttpClient>('WEBHOOK_HTTP_CLIENT')
export type WebhookHttpClient = ReturnType<typeof createDeliveryClient>

/** A string that identifies this instance among those that share a store. Undefined with SQLite, where only one process can deliver. */
export const INSTANCE_ID = createToken<string | undefined>('INSTANCE_ID')

/** One for each URL in `LIVE_CALLBACK_FORWARD_URL`. */
export const INBOX_FORWARDERS = createToken<readonly InboxForwarder[]>('INBOX_FORWARDERS')
