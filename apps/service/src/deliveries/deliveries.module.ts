import { Module } from '@nestjs/common'
import { FeedModule } from '../feed/feed.module.js'
import { DeleteWebhookHandler } from './commands/delete-webhook.handler.js'
import { MoveWebhookHandler } from './commands/move-webhook.handler.js'
import { PauseWebhookHandler } from './commands/pause-webhook.handler.js'
import { ReplaceWebhookHeadersHandler } from './commands/replace-webhook-headers.handler.js'
import { ResumeWebhookHandler } from './commands/resume-webhook.handler.js'
import { RotateWebhookSecretHandler } from './commands/rotate-webhook-secret.handler.js'
import { SeekWebhookHandler } from './commands/seek-webhook.handler.js'
import { SetWebhookHandler } from './commands/set-webhook.handler.js'
import { SkipCallbackHandler } from './commands/skip-callback.handler.js'
import { SkipEventHandler } from './commands/skip-event.handler.js'
import { TestWebhookHandler } from './commands/test-webhook.handler.js'
import { ForwardingHealthCheck, WebhooksHealthCheck } from './deliveries.health.js'
import { DeliveriesMetrics } from './deliveries.metrics.js'
import { deliveriesProviders } from './deliveries.providers.js'
import { DeliveriesService } from './deliveries.service.js'
import { DeliveryStatusService } from './delivery-status.service.js'
import { ForwardingTargetsController } from './forwards.controller.js'
import { OutgoingWebhooksController } from './outgoing-webhooks.controller.js'
import { GetWebhookHandler } from './queries/get-webhook.handler.js'
import { ListForwardingTargetsHandler } from './queries/list-forwards.handler.js'
import { ListWebhookAttemptsHandler } from './queries/list-webhook-attempts.handler.js'
import { ListWebhooksHandler } from './queries/list-webhooks.handler.js'
import { SetWebhookController } from './set-webhook.controller.js'
import { FORWARDING } from './tokens.js'
import { WebhookRegistry } from './webhook-registry.service.js'
import { WebhookRenewer } from './webhook-renewer.service.js'

const commandHandlers = [
  DeleteWebhookHandler,
  MoveWebhookHandler,
  PauseWebhookHandler,
  ReplaceWebhookHeadersHandler,
  ResumeWebhookHandler,
  RotateWebhookSecretHandler,
  SeekWebhookHandler,
  SetWebhookHandler,
  SkipCallbackHandler,
  SkipEventHandler,
  TestWebhookHandler,
]
const queryHandlers = [GetWebhookHandler, ListForwardingTargetsHandler, ListWebhookAttemptsHandler, ListWebhooksHandler]

/** Pushes data to other systems: events to outgoing webhooks, and the vendor's callbacks to existing backends. */
@Module({
  imports: [FeedModule],
  controllers: [OutgoingWebhooksController, SetWebhookController, ForwardingTargetsController],
  providers: [
    ...deliveriesProviders,
    WebhookRegistry,
    WebhookRenewer,
    DeliveriesService,
    DeliveryStatusService,
    WebhooksHealthCheck,
    ForwardingHealthCheck,
    DeliveriesMetrics,
    ...commandHandlers,
    ...queryHandlers,
  ],
  exports: [FORWARDING, WebhookRegistry, DeliveriesService, DeliveryStatusService, WebhooksHealthCheck, ForwardingHealthCheck],
})
export class DeliveriesModule {}
