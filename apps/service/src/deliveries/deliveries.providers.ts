import { randomUUID } from 'node:crypto'
import type { Provider } from '@nestjs/common'
import { createConsumerStore } from '#feed'
import {
  createCallbackForwarder,
  createDeliveryClient,
  createWebhookDispatcher,
  forwardingStreamNames,
  webhookStreamNames,
} from '#feed/deliveries'
import { callbackStreams } from '#ledger'
import { signForForwarding } from '#live-engine'
import { LOGGER, provide } from '#platform'
import { FEED } from '../feed/tokens.js'
import { Clock } from '../infrastructure/clock.js'
import { API_KEYS, CONTINUITY, EVENT_STORE, SETTINGS } from '../infrastructure/tokens.js'
import { recordForwardingAttempt, recordWebhookAttempt } from './deliveries.metrics.js'
import { readKeyStatus } from './key-status.js'
import { FORWARDING, INBOX_FORWARDERS, INSTANCE_ID, WEBHOOK_CONSUMERS, WEBHOOK_HTTP_CLIENT, WEBHOOKS } from './tokens.js'

export const deliveriesProviders: Provider[] = [
  provide(INSTANCE_ID, { store: EVENT_STORE }, ({ store }) => (store.isShared ? randomUUID() : undefined)),
  provide(WEBHOOK_CONSUMERS, { store: EVENT_STORE, feed: FEED, clock: Clock }, ({ store, feed, clock }) =>
    createConsumerStore({ store, locate: feed.locate, now: clock.now, streams: webhookStreamNames }),
  ),
  provide(WEBHOOK_HTTP_CLIENT, { settings: SETTINGS }, ({ settings }) =>
    createDeliveryClient(settings.deliveryAllow, { proxy: settings.proxy }),
  ),
  provide(
    WEBHOOKS,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      apiKeys: API_KEYS,
      feed: FEED,
      consumers: WEBHOOK_CONSUMERS,
      continuity: CONTINUITY,
      httpClient: WEBHOOK_HTTP_CLIENT,
      instanceId: INSTANCE_ID,
      logger: LOGGER,
    },
    ({ settings, store, apiKeys, httpClient, logger, ...dependencies }) =>
      createWebhookDispatcher({
        ...dependencies,
        store,
        post: httpClient.post,
        readKeyStatus: () => readKeyStatus(store, apiKeys),
        sdkAppId: settings.live.sdkAppId,
        logger: logger.child({ context: 'webhooks' }),
        onAttempt: recordWebhookAttempt,
      }),
  ),
  provide(
    FORWARDING,
    {
      settings: SETTINGS,
      store: EVENT_STORE,
      feed: FEED,
      clock: Clock,
      instanceId: INSTANCE_ID,
      logger: LOGGER,
      inboxForwarders: INBOX_FORWARDERS,
    },
    ({ settings, store, feed, clock, instanceId, logger, inboxForwarders }) =>
      createCallbackForwarder({
        store,
        consumers: createConsumerStore({ store, locate: feed.locate, now: clock.now, streams: forwardingStreamNames }),
        prefixes: callbackStreams,
        since: feed.locateTime,
        inboxForwarders,
        urls: settings.live.callbackForwardUrls,
        renewSignature: (callback) => signForForwarding(callback, settings.live.callbackTokens, Date.now()),
        proxy: settings.proxy,
        instanceId,
        logger: logger.child({ context: 'forwarding' }),
        onAttempt: recordForwardingAttempt,
      }),
  ),
]
