import { Injectable, type OnModuleInit } from '@nestjs/common'
import { registerGauge } from '#platform'
import { registerSingleLabelGauge } from '../common/labeled-gauge.js'
import { ConsumerService } from './consumer.service.js'
import { EventStreamSender } from './event-stream-sender.js'

@Injectable()
export class FeedMetrics implements OnModuleInit {
  constructor(
    private readonly streams: EventStreamSender,
    private readonly consumers: ConsumerService,
  ) {}

  onModuleInit(): void {
    registerGauge('room_ledger_feed_streams', 'Open event streams', () => this.streams.openCount)
    registerGauge(
      'room_ledger_feed_streams_behind',
      'Open event streams whose client has not read everything that was sent',
      () => this.streams.backloggedCount,
    )
    registerSingleLabelGauge(
      'room_ledger_consumer_lag',
      'Number of unacknowledged events per consumer, capped at 10,000. Absent while the store is unavailable',
      'consumer',
      async () => {
        const consumers = await this.consumers.listAllWithLag()
        return consumers.map(({ registration, waiting }) => [registration.name, waiting?.count])
      },
    )
  }
}
