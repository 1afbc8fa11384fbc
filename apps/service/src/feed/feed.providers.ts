import type { Provider } from '@nestjs/common'
import { checkpointStreamName } from '#audit'
import { createConsumerStore, createFeed, type ConsumerStore, type Feed } from '#feed'
import { LOGGER, type Logger } from '#platform'
import type { EventStore } from '#store'
import { Clock } from '../infrastructure/clock.js'
import { PublicUrl } from '../infrastructure/public-url.js'
import { EVENT_STORE } from '../infrastructure/tokens.js'
import { EventStreamSender } from './event-stream-sender.js'
import { FEED, FEED_CONSUMERS } from './tokens.js'

export const feedProviders: Provider[] = [
  {
    provide: FEED,
    inject: [EVENT_STORE, PublicUrl, LOGGER],
    useFactory: (store: EventStore, publicUrl: PublicUrl, logger: Logger): Feed =>
      createFeed({
        store,
        timeIndexStream: checkpointStreamName,
        baseUrl: () => publicUrl.value,
        logger: logger.child({ context: 'feed' }),
      }),
  },
  {
    provide: FEED_CONSUMERS,
    inject: [EVENT_STORE, FEED, Clock],
    useFactory: (store: EventStore, feed: Feed, clock: Clock): ConsumerStore =>
      createConsumerStore({ store, locate: feed.locate, now: clock.now }),
  },
  {
    provide: EventStreamSender,
    inject: [LOGGER],
    useFactory: (logger: Logger): EventStreamSender => {
      const feedLogger = logger.child({ context: 'feed' })
      return new EventStreamSender({ onError: (err) => feedLogger.error({ err }, 'An event stream failed and was closed') })
    },
  },
]
