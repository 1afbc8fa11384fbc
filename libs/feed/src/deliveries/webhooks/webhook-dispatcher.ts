import { createHash, randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { Logger } from 'pino'
import { Mutex, msUntilNextSecond, PeriodicTask } from '#async'
import type { ConsumerStore, Feed, ConsumerRegistration } from '#feed'
import { toRoomStreamName } from '#room'
import { StreamPoller, type LogReader } from '#store'
import type { HttpPostResult, DeliveryClient } from '../engine/delivery-client.js'
import { toDeliveryAttempt, runDeliveryLoop, type DeliveryAttempt } from '../engine/delivery-loop.js'
import type { RetryDelays } from '../engine/delivery-state.js'
import { findAbsentUsers, maxAbsenceDays, startUserPeriods } from './absent-users.js'
import { getHeadersFor, type CustomHeaders } from './custom-headers.js'
import { createFeedSource, type SerializedFeedEvent } from './feed-source.js'
import { DeliveryPauseController, type LaneFilter } from '../engine/shared-pause.js'
import { findRemovedKeys, type KeyStatus } from './removed-keys.js'
import { createSignatureHeaders } from './signature.js'

/**
 * A webhook's settings. `roomId`, `batch`, and the first `url` are stored in the registration's `target` field, which cannot change. The
 * other settings are stored in its `push` field. So is the `url` of a move, which older releases then use too.
 */
type WebhookSettings = {
  readonly url: string
  readonly roomId?: string
  /** The maximum number of events per delivery. If omitted, events are sent one at a time. */
  readonly batch?: number
  /** `until` is the secret's expiry time in RFC 3339 format, or null if the secret is valid until it is replaced. */
  readonly secrets: readonly { readonly secret: string; readonly until: string | null }[]
  /** Read them with `getHeadersFor`. */
  readonly headers?: CustomHeaders
  readonly state: 'active' | 'paused' | 'failed'
  /** The reason why the service deactivated the webhook. It is not set if a client paused the webhook. */
  readonly why?: string | null
  /** The kind of `why`. Read it with `getDeactivationCode`. */
  readonly whyCode?: DeactivationCode | null
}

/** The codes are stored and released, so keep each one's meaning. */
export type DeactivationCode = 'gone' | 'failed' | 'access-lost' | 'change-lost'

/** Returns why the service deactivated a webhook, or null if it did not. */
export const getDeactivationCode = ({ state, why, whyCode }: WebhookSettings): DeactivationCode | null => {
  if (!why) {
    return null
  }
  if (whyCode) {
    return whyCode
  }
  // Releases up to 0.15.0 stored only the text.
  if (state === 'failed') {
    return 'failed'
  }
  if (why.includes('410 Gone')) {
    return 'gone'
  }
  return why.startsWith('the ledger may have lost') ? 'change-lost' : 'access-lost'
}

/** Webhooks are stored in the same way as feed consumers, but in their own streams. */
export const webhookStreamNames = { registry: 'webhooks', progress: 'webhook-' }

export const getWebhookSettings = ({ target, push }: ConsumerRegistration): WebhookSettings => ({ ...target, ...push }) as WebhookSettings

/**
 * Returns the secrets that have not expired.
 * @param now Unix time in milliseconds.
 */
export const getActiveSecrets = ({ secrets }: WebhookSettings, now: number) =>
  secrets.filter(({ until }) => until === null || Date.parse(until) > now)

interface WebhookDispatcherOptions {
  readonly store: Pick<LogReader, 'readStreamsVersion' | 'logReplacements'>
  /** A consumer store that uses `webhookStreamNames`. */
  readonly consumers: ConsumerStore
  readonly feed: Feed
  readonly post: DeliveryClient['post']
  /** Runs before a webhook begins to deliver, and pauses the webhooks if the store has lost events. */
  readonly continuity: { check(): Promise<unknown> }
  readonly readKeyStatus: () => Promise<KeyStatus>
  readonly sdkAppId: number
  readonly instanceId: string | undefined
  readonly logger: Logger
  readonly onAttempt?: (name: string, result: 'taken' | 'failed') => void
  /** Defaults to a backoff from 5 s to 1 h. */
  readonly retryDelays?: RetryDelays
  /** How long a webhook may keep failing before it is marked as failed. Defaults to three days. */
  readonly giveUpMs?: number
}

const hourMs = 3_600_000

const deactivations = {
  gone: { state: 'paused', why: 'the target responded with 410 Gone', whyCode: 'gone' },
  failed: { state: 'failed', why: 'deliveries failed for three days', whyCode: 'failed' },
} as const

/** Says which credentials of a webhook have lost their access. The result is empty if none has. */
const describeLostAccess = (webhook: ConsumerRegistration, keyStatus: KeyStatus): string => {
  const now = Date.now()
  const expiredUsers = findAbsentUsers(webhook, now).filter(({ expiresAt }) => expiresAt <= now)
  return [
    ...findRemovedKeys(webhook, keyStatus).map((id) => `the API key ${id} lost access`),
    ...expiredUsers.map(({ id }) => `the OIDC user ${id} has not authenticated for ${maxAbsenceDays} days`),
  ].join(' and ')
}

/** Runs one delivery loop for each active webhook. */
export const createWebhookDispatcher = (options: WebhookDispatcherOptions) => {
  const {
    store,
    consumers,
    feed,
    post,
    continuity,
    readKeyStatus,
    sdkAppId,
    instanceId,
    logger,
    onAttempt,
    retryDelays = { first: 5_000, max: hourMs },
    giveUpMs = 72 * hourMs,
  } = options
  const loops = new Map<string, { readonly settings: string; readonly controller: AbortController; readonly done: Promise<void> }>()

  const send = (settings: WebhookSettings, events: readonly SerializedFeedEvent[]): Promise<HttpPostResult> => {
    const { url, batch } = settings
    const texts = events.map(({ text }) => text)
    const ids = events.map(({ id }) => id)
    const body = batch === undefined ? texts[0]! : `[${texts.join(',')}]`
    const id = batch === undefined ? ids[0]! : `batch-${createHash('sha256').update(ids.join()).digest('hex').slice(0, 32)}`
    const now = Date.now()
    const secrets = getActiveSecrets(settings, now).map(({ secret }) => secret)
    const contentType = batch === undefined ? 'application/cloudevents+json' : 'application/cloudevents-batch+json'
    const signatureHeaders = createSignatureHeaders(secrets, id, Math.floor(now / 1000), body)
    const customHeaders = Object.fromEntries(getHeadersFor(settings).map(({ name, value }) => [name, value]))
    return post(url, { 'content-type': contentType, 'user-agent': 'room-ledger', ...customHeaders, ...signatureHeaders }, body)
  }

  /** @param previousLoop The webhook's previous loop, which may still be waiting for a response. The new loop starts after it ends. */
  const startLoop = (registration: ConsumerRegistration, previousLoop: Promise<void> | undefined): void => {
    const settings = getWebhookSettings(registration)
    const controller = new AbortController()
    const { name, types } = registration
    const hasSameTarget = (current: ConsumerRegistration): boolean => {
      const { url, headers } = getWebhookSettings(current)
      return url === settings.url && isDeepStrictEqual(headers, settings.headers)
    }
    const deactivate = async (reason: 'gone' | 'failed'): Promise<void> => {
      try {
        // A response to the former URL or headers can arrive after they have changed, and must not stop the new deliveries.
        await consumers.updatePushSettingsIf(name, deactivations[reason], hasSameTarget)
        controller.abort()
      } catch (error) {
        // Logging is enough here, because the next failed delivery triggers another attempt to deactivate the webhook.
        logger.warn({ webhook: name, err: error }, `Could not disable the webhook ${name}`)
      }
    }
    const run = () =>
      runDeliveryLoop(controller.signal, {
        consumers,
        registration,
        hasSameTarget,
        checkForRestore: async () => store.logReplacements.check(),
        instanceId,
        retryDelays,
        giveUpMs,
        maxStoredAttempts: 20,
        source: pause.guard(
          createFeedSource(feed, { types, roomId: settings.roomId }),
          settings.roomId && toRoomStreamName(settings.roomId),
        ),
        batch: settings.batch,
        idOf: ({ payload }) => payload.id,
        onEnd: deactivate,
        logger: logger.child({ webhook: name }),
        send: (items) =>
          send(
            settings,
            items.map(({ payload }) => payload),
          ),
        onAttempt: (ok) => onAttempt?.(name, ok ? 'taken' : 'failed'),
      })
    const done = (previousLoop ?? Promise.resolve()).then(run).finally(() => {
      if (loops.get(registration.id)?.controller === controller) {
        loops.delete(registration.id)
      }
    })
    loops.set(registration.id, { settings: JSON.stringify(settings), controller, done })
  }

  /** False only if the last sync has found that no webhook is active. */
  let mayHaveActiveWebhooks = true

  /** Lists the active webhooks, after pausing those whose credentials have lost their access. The pause is stored, so every instance obeys it. */
  const listDeliverable = async (): Promise<readonly ConsumerRegistration[]> => {
    const active = (await consumers.list()).filter((registration) => getWebhookSettings(registration).state === 'active')
    if (active.length === 0) {
      mayHaveActiveWebhooks = false
      return []
    }
    // The keys are read second, so that they include the key of every webhook in the list.
    const keyStatus = await readKeyStatus()
    const deliverable: ConsumerRegistration[] = []
    for (const registration of active) {
      const { id, name, changedAtPosition } = registration
      const why = describeLostAccess(registration, keyStatus)
      if (why === '') {
        await startUserPeriods(consumers, registration)
        deliverable.push(registration)
        continue
      }
      loops.get(id)?.controller.abort()
      const pause = { state: 'paused', why, whyCode: 'access-lost' }
      if (await consumers.updatePushSettingsIf(name, pause, (now) => now.changedAtPosition === changedAtPosition)) {
        logger.warn({ webhook: name }, `Paused the webhook ${name}, because ${why}`)
      }
    }
    return deliverable
  }

  let state: 'idle' | 'started' | 'stopped' = 'idle'
  /** Incremented by `stopLoops`, so that a sync that is already running can detect that its list of webhooks is stale. */
  let generation = 0

  /** Starts and stops delivery loops so that they match the registered webhooks. */
  const syncLoops = async (): Promise<void> => {
    mayHaveActiveWebhooks = true
    if (state !== 'started' || pause.isActive) {
      return
    }
    const generationAtStart = generation
    let active = await listDeliverable()
    // A store that has lost events may list a webhook that was deleted. The check then pauses it.
    if (active.some(({ id }) => !loops.has(id))) {
      await continuity.check()
      active = await listDeliverable()
    }
    if (generation !== generationAtStart) {
      return
    }
    const toStart = new Map(active.map((registration) => [registration.id, registration]))
    for (const [id, { settings, controller }] of loops) {
      const registration = toStart.get(id)
      const isUnchanged = registration && JSON.stringify(getWebhookSettings(registration)) === settings
      if (isUnchanged && !controller.signal.aborted) {
        toStart.delete(id)
      } else {
        controller.abort()
      }
    }
    for (const registration of toStart.values()) {
      startLoop(registration, loops.get(registration.id)?.done)
    }
  }
  /** Stops all loops without reading the store, so it also works during a store outage. */
  const stopLoops = async (): Promise<void> => {
    generation += 1
    for (const { controller } of loops.values()) {
      controller.abort()
    }
    await Promise.all([...loops.values()].map(({ done }) => done))
  }

  const syncMutex = new Mutex()
  /** Only the first of consecutive failures is logged, because an ACL makes every attempt fail at once. */
  let hasSyncFailed = false
  const reportSyncError = (error: Error): void => {
    if (state !== 'stopped' && !hasSyncFailed) {
      logger.warn({ err: error }, 'Could not reload the list of webhooks')
    }
    hasSyncFailed = true
  }
  const syncOrThrow = async (): Promise<void> => {
    await syncMutex.runExclusive(syncLoops)
    hasSyncFailed = false
  }
  const sync = (): Promise<void> => syncOrThrow().catch(reportSyncError)
  const poller = new StreamPoller(store, [webhookStreamNames.registry])
  const periodicSync = new PeriodicTask({
    intervalMs: msUntilNextSecond,
    // An active webhook also depends on the API keys, and its loop may have ended.
    run: () => (mayHaveActiveWebhooks ? sync() : poller.readIfChanged(syncOrThrow)),
    onError: reportSyncError,
  })
  const activate = (): void => {
    if (state === 'idle') {
      state = 'started'
    }
  }
  const pause = new DeliveryPauseController({ suspend: stopLoops, resume: sync })
  return {
    start: (): void => {
      activate()
      periodicSync.start()
    },
    /** Call this after changing a webhook, so that the change takes effect without waiting for the next periodic sync. */
    syncNow: (): Promise<void> => {
      activate()
      return sync()
    },
    /**
     * Pauses deliveries while the task runs. Each webhook and its progress are reloaded afterward, because a task such as an erasure can
     * change room IDs. If calls overlap, deliveries resume when the last task finishes.
     */
    pauseDuring: (task: () => Promise<void>): Promise<void> => pause.run(task),
    /** Starts no delivery until the promise resolves. Each webhook then waits only for its own requests in flight. */
    pauseUntil: (ready: Promise<unknown>): Promise<void> => pause.run(() => ready, { waitsForRequests: false }),
    pauseLanes: (filter: LaneFilter | undefined): void => pause.pauseLanes(filter),
    /** Sends a test event to check that the receiver is reachable and accepts the signature. The event is not recorded in the ledger. */
    sendTestEvent: async (registration: ConsumerRegistration): Promise<DeliveryAttempt> => {
      const { name } = registration
      const id = randomUUID()
      const startedAt = Date.now()
      const text = JSON.stringify({
        specversion: '1.0',
        id,
        source: `/sdk-apps/${sdkAppId}`,
        type: 'room-ledger.Test',
        subject: name,
        time: new Date(startedAt).toISOString(),
        datacontenttype: 'application/json',
        data: { webhook: name },
      })
      return toDeliveryAttempt(await send(getWebhookSettings(registration), [{ id, text }]), startedAt, id, 1)
    },
    stop: async (): Promise<void> => {
      state = 'stopped'
      // Do not wait for a running sync. It can take many seconds during a store outage, and `stopLoops` makes its result stale anyway.
      void periodicSync.stop()
      await stopLoops()
    },
  }
}
