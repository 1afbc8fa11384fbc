// Publishes room events as a feed of CloudEvents. Clients can read pages, subscribe to server-sent events, or register a named consumer
// whose progress the ledger stores.
// Start reading at `feed.ts`. `deliveries/` pushes events to webhooks, and `../generate/` builds the published schemas.
export type { CloudEvent } from './cloud-event.js'
export { createCursorResolver, feedStart, decodeFeedCursor, nowCursor, type LocateCursorResult, type FeedLocation } from './cursor.js'
export { findEventSchema, eventSchemas } from './event-schemas.js'
export { createFeed, type Feed } from './feed.js'
export { feedEventTypes, type FeedFilter } from './filter.js'
export type { FeedPage } from './page.js'
export {
  createConsumerStore,
  feedStreams,
  toProgress,
  type ConsumerStore,
  type ConsumerRecord,
  type ConsumerProgressResult,
} from './consumers/consumer-store.js'
export {
  maxConsumers,
  maxConsumersPerOwner,
  getConsumerOwner,
  readConsumerRegistry,
  type ConsumerRegistry,
  type ConsumerRegistration,
  type ConsumerRegistrationRequest,
  getChooserId,
  getTargetChoices,
  type Takeover,
} from './consumers/registry.js'
export type { BacklogScanLimits, ConsumerBacklog } from './backlog.js'
