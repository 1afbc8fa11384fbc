import { Module } from '@nestjs/common'
import { AcknowledgeEventsHandler } from './commands/acknowledge-events.handler.js'
import { DeleteConsumerHandler } from './commands/delete-consumer.handler.js'
import { RegisterConsumerHandler } from './commands/register-consumer.handler.js'
import { SeekConsumerHandler } from './commands/seek-consumer.handler.js'
import { ConsumerService } from './consumer.service.js'
import { ConsumersController } from './consumers.controller.js'
import { FeedController } from './feed.controller.js'
import { FeedMetrics } from './feed.metrics.js'
import { feedProviders } from './feed.providers.js'
import { GetConsumerHandler } from './queries/get-consumer.handler.js'
import { ListConsumersHandler } from './queries/list-consumers.handler.js'
import { ListEventsHandler } from './queries/list-events.handler.js'
import { ReadConsumerEventsHandler } from './queries/read-consumer-events.handler.js'
import { StreamEventsHandler } from './queries/stream-events.handler.js'
import { SchemasController } from './schemas.controller.js'
import { FEED } from './tokens.js'

const commandHandlers = [AcknowledgeEventsHandler, DeleteConsumerHandler, RegisterConsumerHandler, SeekConsumerHandler]
const queryHandlers = [GetConsumerHandler, ListConsumersHandler, ListEventsHandler, ReadConsumerEventsHandler, StreamEventsHandler]

/** Lets clients read events through paginated lists, server-sent events, and named consumers. For webhooks, see `DeliveriesModule`. */
@Module({
  controllers: [FeedController, ConsumersController, SchemasController],
  providers: [...feedProviders, ConsumerService, FeedMetrics, ...commandHandlers, ...queryHandlers],
  exports: [FEED, ConsumerService],
})
export class FeedModule {}
