export { addressProblem, type Allowed } from './allowed.js'
export { amend, standingOf, type Attempt } from './deliver.js'
export { isBeforeHook, type SentOn } from './callback-source.js'
export { createForwarding, forwardStreams, type Forwarding, type ForwardTarget } from './forwarding.js'
export { createForwards, type Forwards } from './forwards.js'
export { createPost, type Post } from './post.js'
export { push, type PusherOptions } from './pusher.js'
export { remainingAfterErasure } from './remaining.js'
export { newSecret, secretProblem } from './signature.js'
export type * from './source.js'
export { maxPassed, skip, type NotSkipped } from './skip.js'
export { begin, failingLanes, resumed, type Failing, type RetryDelays, type Standing, type Waiting } from './standing.js'
export {
  createWebhooks,
  settingsOf,
  webhookStreams,
  type Webhooks,
  type WebhookSecret,
  type WebhookSettings,
  type WebhookState,
  type WebhookTarget,
} from './webhooks.js'
