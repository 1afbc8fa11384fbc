import { findAbsentUsers, listFailingStreams, getWebhookSettings, getDeliveryState } from '#feed/deliveries'
import type { ConsumerWithLag } from '../feed/subscriber-registry.js'

export interface WebhookBacklog {
  /** The number of undelivered events, including those being retried. Undefined if the webhook's cursor points to an unknown event. */
  readonly lag: number | undefined
  /** When the oldest undelivered event started waiting. */
  readonly since: string | undefined
}

export interface WebhookStatus extends WebhookBacklog {
  readonly name: string
  /** `failing` means that a delivery failed and will be retried. `failed` means that the service has stopped retrying. */
  readonly state: 'active' | 'failing' | 'paused' | 'failed'
  /** False if the webhook is not paused, or if a client paused it. */
  readonly isPausedByService: boolean
  /** True if the webhook is active, and will soon pause because an OIDC user no longer authenticates. */
  readonly isExpiring: boolean
}

export const calculateBacklog = ({ progress, waiting }: ConsumerWithLag): WebhookBacklog => {
  const delayedRooms = Object.values(getDeliveryState({ progress }).lanes)
  const waitingTimes = [waiting?.oldest, ...delayedRooms.map((room) => room.since)].filter((time) => time !== undefined)
  const [since] = waitingTimes.toSorted()
  const lag = waiting && delayedRooms.reduce((total, room) => total + room.waiting, waiting.count)
  return { lag, since }
}

export const toWebhookStatus = (webhook: ConsumerWithLag): WebhookStatus => {
  const { state, why } = getWebhookSettings(webhook.registration)
  const isFailing = state === 'active' && listFailingStreams(getDeliveryState(webhook)).length > 0
  const isPausedByService = state === 'paused' && Boolean(why)
  const isExpiring = state === 'active' && findAbsentUsers(webhook.registration, Date.now()).length > 0
  return {
    name: webhook.registration.name,
    state: isFailing ? 'failing' : state,
    isPausedByService,
    isExpiring,
    ...calculateBacklog(webhook),
  }
}

export const countByState = (webhooks: readonly WebhookStatus[]) => {
  const count = (state: WebhookStatus['state']): number => webhooks.filter((webhook) => webhook.state === state).length
  return { active: count('active'), failing: count('failing'), paused: count('paused'), failed: count('failed') }
}

/** Returns the webhooks in the `failing` or `failed` state, sorted so that the oldest undelivered event comes first. */
export const findFailingWebhooks = (webhooks: readonly WebhookStatus[]) =>
  webhooks
    .flatMap(({ name, state, since }) => (state === 'failing' || state === 'failed' ? [{ name, state, since: since ?? null }] : []))
    .toSorted((a, b) => ((a.since ?? '') < (b.since ?? '') ? -1 : 1))
