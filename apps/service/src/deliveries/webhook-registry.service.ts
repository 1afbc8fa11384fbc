import { Inject, Injectable } from '@nestjs/common'
import { type ConsumerStore, type Feed, type ConsumerRecord, type FeedLocation, type ConsumerRegistration, type Takeover } from '#feed'
import {
  findAbsentUsers,
  findRemovedKeys,
  listDeliveryAttempts,
  updateDeliveryState,
  resetRetries,
  skipDelivery,
  type CustomHeaders,
  type DeliveryAttempt,
  type KeyStatus,
  type SkipFailureReason,
  type getWebhookSettings,
} from '#feed/deliveries'
import { hasScope, type ApiKeys, type Requester } from '#platform'
import type { EventStore, JsonObject } from '#store'
import { SubscriberRegistry } from '../feed/subscriber-registry.js'
import { FEED } from '../feed/tokens.js'
import { API_KEYS, EVENT_STORE } from '../infrastructure/tokens.js'
import { readKeyStatus } from './key-status.js'
import { presentWebhook, type WebhookView } from './present-webhook.js'
import { WEBHOOK_CONSUMERS } from './tokens.js'

type WebhookSecrets = ReturnType<typeof getWebhookSettings>['secrets']
type SkippedEvent = Parameters<typeof skipDelivery>[1]
type SkipDeps = Parameters<typeof skipDelivery>[2]

/** The number of recent delivery attempts to include in a webhook's `lastAnswers` field. */
const recentAttemptCount = 5

/** The stored settings and progress of the outgoing webhooks. Every method can throw `StoreUnavailableError`. */
@Injectable()
export class WebhookRegistry extends SubscriberRegistry {
  private emptyReplacedSettings: (() => Promise<void>) | undefined

  constructor(
    @Inject(FEED) feed: Feed,
    @Inject(WEBHOOK_CONSUMERS) consumers: ConsumerStore,
    @Inject(API_KEYS) apiKeys: ApiKeys | undefined,
    @Inject(EVENT_STORE) store: EventStore,
  ) {
    super('webhook', feed, consumers, store, apiKeys)
  }

  /** Sets the function that removes replaced and deleted settings from the store. It must not throw. */
  onSettingsReplaced(emptyReplacedSettings: () => Promise<void>): void {
    this.emptyReplacedSettings = emptyReplacedSettings
  }

  override async remove(name: string, requester: Requester): Promise<boolean> {
    const existed = await super.remove(name, requester)
    await this.emptyReplacedSettings?.()
    return existed
  }

  /** Finds a webhook by name, without checking the caller's permissions. */
  find(name: string): Promise<ConsumerRecord | undefined> {
    return this.consumers.find(name)
  }

  readKeyStatus(): Promise<KeyStatus> {
    return readKeyStatus(this.store, this.apiKeys)
  }

  /** Returns the API view of a webhook, including its lag and recent delivery attempts. */
  async describe(webhook: ConsumerRecord, keyStatus: KeyStatus): Promise<WebhookView> {
    const webhookWithLag = await this.withLag(webhook)
    const recentAttempts = await this.listAttempts(webhook.registration, recentAttemptCount)
    return presentWebhook(webhookWithLag, recentAttempts, findRemovedKeys(webhook.registration, keyStatus))
  }

  /** Returns the most recent delivery attempts, newest first. */
  listAttempts(registration: ConsumerRegistration, limit: number): Promise<readonly DeliveryAttempt[]> {
    return listDeliveryAttempts(this.consumers, registration, limit)
  }

  async pause(name: string, requester: Requester): Promise<void> {
    await this.consumers.updatePushSettings(name, { state: 'paused', why: null, whyCode: null }, { ...requester })
  }

  /** Activates the webhook, and schedules its pending retries to run immediately. */
  async resume(name: string, requester: Requester): Promise<void> {
    await this.restartRetries(name)
    await this.consumers.updatePushSettings(name, await this.buildActivation(name, requester), { ...requester })
  }

  /** Changes the URL, and resumes the webhook. Without `headers`, it keeps the current ones. */
  async move(name: string, url: string, headers: CustomHeaders | undefined, requester: Requester): Promise<void> {
    await this.changeTarget(name, { url, ...(headers && { headers }), ...(await this.buildActivation(name, requester)) }, requester)
  }

  replaceHeaders(name: string, headers: CustomHeaders, requester: Requester): Promise<void> {
    return this.changeTarget(name, { headers }, requester)
  }

  async seek(name: string, to: FeedLocation): Promise<void> {
    await this.consumers.seek(name, to)
  }

  /** Skips the undelivered events of one room, up to the given event. Returns the reason if the event cannot be skipped. */
  skip(name: string, event: SkippedEvent, deps: Omit<SkipDeps, 'now'>): Promise<SkipFailureReason | undefined> {
    return updateDeliveryState(this.consumers, name, (deliveryState) =>
      skipDelivery(deliveryState, event, { ...deps, now: new Date().toISOString() }),
    )
  }

  async replaceSecrets(name: string, secrets: WebhookSecrets, requester: Requester): Promise<void> {
    await this.consumers.updatePushSettings(name, { secrets }, { ...requester })
    await this.emptyReplacedSettings?.()
  }

  /** Returns the settings that resume a webhook. The requester takes the place of each key that has lost its access, and of each absent user. */
  private async buildActivation(name: string, requester: Requester): Promise<JsonObject> {
    const webhook = await this.find(name)
    const keyIds = webhook ? findRemovedKeys(webhook.registration, await this.readKeyStatus()) : []
    const userIds = webhook ? findAbsentUsers(webhook.registration, Date.now()).map(({ id }) => id) : []
    const takeover: Takeover = { keyIds, userIds, scope: hasScope(requester, 'events:read') ? 'events:read' : 'admin' }
    return { state: 'active', why: null, whyCode: null, ...(keyIds.length + userIds.length > 0 && { takeover }) }
  }

  /** Changes the URL or the headers, and retries the pending deliveries at once. */
  private async changeTarget(name: string, push: JsonObject, requester: Requester): Promise<void> {
    // This comes first, so that a crash cannot leave the new target with the backoff of the former one.
    await this.restartRetries(name)
    await this.consumers.updatePushSettings(name, push, { ...requester })
    // A delivery loop may still be using the former target. This write makes its next save conflict, so none of its results count.
    await this.restartRetries(name)
    await this.emptyReplacedSettings?.()
  }

  private async restartRetries(name: string): Promise<void> {
    const now = new Date().toISOString()
    await updateDeliveryState(this.consumers, name, (deliveryState) => resetRetries(deliveryState, now))
  }
}
