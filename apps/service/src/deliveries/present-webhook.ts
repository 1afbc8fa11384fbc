import { getTargetChoices } from '#feed'
import {
  findAbsentUsers,
  getDeactivationCode,
  getHeadersFor,
  listFailingStreams,
  getWebhookSettings,
  getDeliveryState,
  type DeliveryAttempt,
} from '#feed/deliveries'
import { parseRoomStreamName, type Requester } from '#room'
import type { ConsumerWithLag } from '../feed/subscriber-registry.js'
import { calculateBacklog } from './webhook-status.js'

/** Returns a webhook as the API shows it, without its secrets and the values of its headers. */
export const presentWebhook = (webhook: ConsumerWithLag, recentAttempts: readonly DeliveryAttempt[], removedKeys: readonly string[]) => {
  const { name, from, types, createdAt, createdBy, lastMove } = webhook.registration
  const settings = getWebhookSettings(webhook.registration)
  const { url, roomId, batch, state, why } = settings
  const deliveryState = getDeliveryState(webhook)
  const backlog = calculateBacklog(webhook)
  const choices = Object.values(getTargetChoices(webhook.registration))
  const authorizers = new Map(choices.map(({ by }) => [JSON.stringify(by), by as unknown as Requester]))
  return {
    name,
    url,
    types: types ?? null,
    roomId: roomId ?? null,
    batch: batch ?? null,
    /** The names of the headers that each delivery has besides the standard ones, in lower case and sorted. */
    headerNames: getHeadersFor(settings).map((header) => header.name),
    from,
    state,
    /** Why the service deactivated the webhook. Null if it is active or a client paused it. */
    why: why ?? null,
    /** The kind of `why`, for a client that has its own texts. */
    whyCode: getDeactivationCode(settings),
    createdAt,
    createdBy: createdBy as unknown as Requester,
    /** Who last changed the URL. Null if the webhook was never moved. */
    movedBy: (lastMove?.by ?? null) as Requester | null,
    /**
     * The credentials that deliveries depend on: those that created the webhook, last moved it, and last replaced its headers. A credential
     * that resumes the webhook takes the place of those in `removedKeys` and `absentUsers`.
     */
    authorizedBy: [...authorizers.values()],
    /** True if `removedKeys` is not empty. The service then pauses the webhook, which keeps its waiting events. */
    keyRemoved: removedKeys.length > 0,
    /** The IDs of the API keys in `authorizedBy` that have lost their access: they are gone, lack `events:read`, were rotated, or were removed and added again. */
    removedKeys,
    /**
     * The OIDC users in `authorizedBy` who have not authenticated for 76 days. The service pauses the webhook at `expiresAt`, after 90 days.
     */
    absentUsers: findAbsentUsers(webhook.registration, Date.now()).map(({ id, expiresAt }) => ({
      id,
      expiresAt: new Date(expiresAt).toISOString(),
    })),
    position: deliveryState.place,
    /**
     * The number of undelivered events, including those in `waitingRooms`. Counting stops 10,000 events after `position`. Null if
     * `position` refers to an event that is not in this ledger.
     */
    lag: backlog.lag ?? null,
    oldestWaiting: backlog.since ?? null,
    /** The rooms whose deliveries are failing, sorted by longest wait first. A failing room does not delay deliveries for other rooms. */
    waitingRooms: listFailingStreams(deliveryState).map((room) => ({
      roomId: parseRoomStreamName(room.lane),
      /** The room's events have been delivered up to this cursor. */
      position: room.after,
      since: room.since,
      failures: room.failures,
      retryAt: room.retryAt,
      answer: room.why,
    })),
    lastAnswers: recentAttempts,
  }
}

/** @schemaName Webhook */
export interface WebhookView extends ReturnType<typeof presentWebhook> {}
