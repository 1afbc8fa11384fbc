import { Module } from '@nestjs/common'
import { ForwardsController } from '../forwards/forwards.controller.js'
import { SetWebhookController, SetWebhookHandler } from '../webhooks/set-webhook.controller.js'
import { webhookHandlers, WebhooksController } from '../webhooks/webhooks.controller.js'
import { consumerHandlers, ConsumersController } from './consumers.controller.js'
import { eventHandlers, EventsController } from './events.controller.js'
import { SchemasController } from './schemas.controller.js'

/** What other programs get: events that they fetch, and what is sent to webhooks and backends. */
@Module({
  controllers: [EventsController, ConsumersController, SchemasController, WebhooksController, SetWebhookController, ForwardsController],
  providers: [...eventHandlers, ...consumerHandlers, ...webhookHandlers, SetWebhookHandler],
})
export class FeedModule {}
