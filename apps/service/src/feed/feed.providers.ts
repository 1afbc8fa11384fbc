import type { Provider } from '@nestjs/common'
import { checkpointStreamName } from '#audit'
import { createConsumerStore, createFeed } from '#feed'
import { LOGGER, provide } from '#platform'
import { Clock } from '../infrastructure/clock.js'
import { PublicUrl } from '../infrastructure/public-url.js'
import { EVENT_STORE } from '../infrastructure/tokens.js'
import { EventStreamSender } from './event-stream-sender.js'
import { FEED, FEED_CONSUMERS } from './tokens.js'

export const feedProviders: Provider[] = [
  provide(FEED, { store: EVENT_STORE, publicUrl: PublicUrl, logger: LOGGER }, ({ store, publicUrl, logger }) =>
    createFeed({
      store,
      timeIndexStream: checkpointStreamName,
      baseUrl: () => publicUrl.value,
      logger: logger.child({ context: 'feed' }),
    }),
  ),
  provide(FEED_CONSUMERS, { store: EVENT_STORE, feed: FEED, clock: Clock }, ({ store, feed, clock }) =>
    createConsumerStore({ store, locate: feed.locate, now: clock.now }),
  ),
  provide(EventStreamSender, { logger: LOGGER }, ({ logger }) => {
    const feedLogger = logger.child({ context: 'feed' })
    return new EventStreamSender({ onError: (err) => feedLogger.error({ err }, 'An event stream failed and was closed') })
  }),
]
