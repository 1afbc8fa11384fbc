import { randomUUID } from 'node:crypto'
import type { Provider } from '@nestjs/common'
import { createConsumerStore, type ConsumerStore, type Feed } from '#feed'
import {
  createCallbackForwarder,
  createDeliveryClient,
  createWebhookDispatcher,
  forwardingStreamNames,
  webhookStreamNames,
  type CallbackForwarder,
  type InboxForwarder,
} from '#feed/deliveries'
import { callbackStreams } from '#ledger'
import { LOGGER, type Logger, type Settings } from '#platform'
import type { EventStore } from '#store'
import { FEED } from '../feed/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { EVENT_STORE, SETTINGS } from '../infrastructure/tokens.js'
import { recordForwardingAttempt, recordWebhookAttempt } from './deliveries.metrics.js'
import {
  FORWARDING,
  INBOX_FORWARDERS,
  INSTANCE_ID,
  WEBHOOK_CONSUMERS,
  WEBHOOK_HTTP_CLIENT,
  WEBHOOKS,
  type WebhookHttpClient,
  type Webhooks,
} from './tokens.js'

export const deliveriesProviders: Provider[] = [
  {
    provide: INSTANCE_ID,
    inject: [SETTINGS],
    useFactory: (settings: Settings): string | undefined => (settings.eventStore.kind === 'sqlite' ? undefined : randomUUID()),
  },
  {
    provide: WEBHOOK_CONSUMERS,
    inject: [EVENT_STORE, FEED, Clock],
    useFactory: (store: EventStore, feed: Feed, clock: Clock): ConsumerStore =>
      createConsumerStore({ store, locate: feed.locate, now: clock.now, streams: webhookStreamNames }),
  },
  {
    provide: WEBHOOK_HTTP_CLIENT,
    inject: [SETTINGS],
    useFactory: (settings: Settings): WebhookHttpClient => createDeliveryClient(settings.deliveryAllow, { proxy: settings.proxy }),
  },
  {
    provide: WEBHOOKS,
    inject: [SETTINGS, FEED, WEBHOOK_CONSUMERS, WEBHOOK_HTTP_CLIENT, INSTANCE_ID, LOGGER],
    useFactory: (
      settings: Settings,
      feed: Feed,
      consumers: ConsumerStore,
      httpClient: WebhookHttpClient,
      instanceId: string | undefined,
      logger: Logger,
    ): Webhooks => {
      return createWebhookDispatcher({
        consumers,
        feed,
        post: httpClient.post,
        sdkAppId: settings.live.sdkAppId,
        instanceId,
        logger: logger.child({ context: 'webhooks' }),
        onAttempt: recordWebhookAttempt,
      })
    },
  },
  {
    provide: FORWARDING,
    inject: [SETTINGS, EVENT_STORE, FEED, Clock, INSTANCE_ID, LOGGER, INBOX_FORWARDERS],
    useFactory: (
      settings: Settings,
      store: EventStore,
      feed: Feed,
      clock: Clock,
      instanceId: string | undefined,
      logger: Logger,
      inboxForwarders: readonly InboxForwarder[],
    ): CallbackForwarder => {
      return createCallbackForwarder({
        store,
        consumers: createConsumerStore({ store, locate: feed.locate, now: clock.now, streams: forwardingStreamNames }),
        prefixes: callbackStreams,
        since: feed.locateTime,
        inboxForwarders,
        urls: settings.live.callbackForwardUrls,
        proxy: settings.proxy,
        instanceId,
        logger: logger.child({ context: 'forwarding' }),
        onAttempt: recordForwardingAttempt,
      })
    },
  },
]
