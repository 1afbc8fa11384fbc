import type { ConsumerStore, Feed } from '#feed'
import { createToken } from '#platform/injection'

/** Reads the recorded events as CloudEvents. */
export const FEED = createToken<Feed>('FEED')

/** The stored registrations and positions of the named consumers. Handlers use `ConsumerService` instead. */
export const FEED_CONSUMERS = createToken<ConsumerStore>('FEED_CONSUMERS')
