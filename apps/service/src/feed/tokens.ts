/** `Feed`: reads the recorded events as CloudEvents. */
export const FEED = Symbol('FEED')

/** `ConsumerStore`: the stored registrations and positions of the named consumers. Handlers use `ConsumerService` instead. */
export const FEED_CONSUMERS = Symbol('FEED_CONSUMERS')
