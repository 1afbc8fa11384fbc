import { createHash, randomUUID } from 'node:crypto'
import type { Logger } from 'pino'
import { KeyedMutex, PeriodicTask } from '#async'
import type { ConsumerStore, Feed, ConsumerRegistration } from '#feed'
import { toDeliveryAttempt, runDeliveryLoop, type DeliveryAttempt } from './delivery-loop.js'
import { createFeedSource, type SerializedFeedEvent } from './feed-source.js'
import { SharedPause } from './shared-pause.js'
import type { PostResult, DeliveryClient } from './delivery-client.js'
import { createSignatureHeaders } from './signature.js'
import type { RetryDelays } from './delivery-state.js'

/** The first three are the `target` of its registration, and cannot change. The others are its `push`. */
type WebhookSettings = {
  readonly url: string
  readonly roomId?: string
  /** Events in one delivery; without it one at a time. */
  readonly batch?: number
  /** `until`: RFC 3339; null: until it is replaced. */
  readonly secrets: readonly { readonly secret: string; readonly until: string | null }[]
  readonly state: 'active' | 'paused' | 'failed'
  /** Why it is not active, if no client has paused it. */
  readonly why?: string | null
}

/** Webhooks are stored like consumers of the feed, in streams of their own. */
export const webhookStreams = { registry: 'webhooks', progress: 'webhook-' }

export const getWebhookSettings = ({ target, push }: ConsumerRegistration): WebhookSettings => ({ ...target, ...push }) as WebhookSettings

/** The secrets that still sign. @param now milliseconds since 1970 */
export const getActiveSecrets = ({ secrets }: WebhookSettings, now: number) =>
  secrets.filter(({ until }) => until === null || Date.parse(until) > now)

interface WebhooksOptions {
  /** The consumers of `webhookStreams`. */
  readonly consumers: ConsumerStore
  readonly feed: Feed
  readonly post: DeliveryClient['post']
  readonly sdkAppId: number
  readonly instanceId: string | undefined
  readonly logger: Logger
  readonly onAttempt?: (name: string, result: 'taken' | 'failed') => void
  /** Gaps between attempts. Default: 5 s to 1 h. */
  readonly retryDelays?: RetryDelays
  /** Milliseconds after which a webhook that keeps failing is given up. Default: three days. */
  readonly giveUpMs?: number
}

const hour = 3_600_000
/** Milliseconds between checks of the list of webhooks. */
const syncEveryMs = 1_000

const endingOf = {
  gone: { state: 'paused', why: 'the target answered 410' },
  failed: { state: 'failed', why: 'nothing was taken for three days' },
} as const

export const createWebhookDispatcher = (options: WebhooksOptions) => {
  const {
    consumers,
    feed,
    post,
    sdkAppId,
    instanceId: me,
    logger,
    onAttempt,
    retryDelays = { first: 5_000, max: hour },
    giveUpMs = 72 * hour,
  } = options
  const running = new Map<string, { readonly settings: string; readonly stopping: AbortController; readonly done: Promise<void> }>()
  const allEnded = () => Promise.all([...running.values()].map(({ done }) => done))

  const send = (settings: WebhookSettings, events: readonly SerializedFeedEvent[]): Promise<PostResult> => {
    const { url, batch } = settings
    const texts = events.map(({ text }) => text)
    const ids = events.map(({ id }) => id)
    const body = batch === undefined ? texts[0]! : `[${texts.join(',')}]`
    const id = batch === undefined ? ids[0]! : `batch-${createHash('sha256').update(ids.join()).digest('hex').slice(0, 32)}`
    const now = Date.now()
    const valid = getActiveSecrets(settings, now).map(({ secret }) => secret)
    const type = batch === undefined ? 'application/cloudevents+json' : 'application/cloudevents-batch+json'
    return post(
      url,
      { 'content-type': type, 'user-agent': 'room-ledger', ...createSignatureHeaders(valid, id, Math.floor(now / 1000), body) },
      body,
    )
  }

  /** @param before the previous run, which may still wait for an answer: it ends first */
  const run = (registration: ConsumerRegistration, before: Promise<void> | undefined): void => {
    const settings = getWebhookSettings(registration)
    const stopping = new AbortController()
    const { name, types } = registration
    const end = async (how: 'gone' | 'failed'): Promise<void> => {
      try {
        await consumers.updatePushSettings(name, endingOf[how])
        stopping.abort()
      } catch (error) {
        // The next attempt fails again, and this is tried again.
        logger.warn({ webhook: name, err: error }, `Could not disable the webhook ${name}`)
      }
    }
    const start = () =>
      runDeliveryLoop(stopping.signal, {
        consumers,
        registration,
        instanceId: me,
        retryDelays,
        giveUpMs,
        maxStoredAttempts: 20,
        source: createFeedSource(feed, { types, roomId: settings.roomId }),
        batch: settings.batch,
        idOf: ({ payload }) => payload.id,
        onEnd: end,
        logger: logger.child({ webhook: name }),
        send: (items) =>
          send(
            settings,
            items.map(({ payload }) => payload),
          ),
        onAttempt: (ok) => onAttempt?.(name, ok ? 'taken' : 'failed'),
      })
    const done = (before ?? Promise.resolve()).then(start).finally(() => {
      if (running.get(registration.id)?.stopping === stopping) {
        running.delete(registration.id)
      }
    })
    running.set(registration.id, { settings: JSON.stringify(settings), stopping, done })
  }

  let state: 'idle' | 'started' | 'stopped' = 'idle'
  /** Counts the calls of `stopLoops`. A list of webhooks that was requested before such a call is outdated. */
  let generation = 0

  /** Starts and stops delivery loops so that they match the registered webhooks. */
  const syncLoops = async (): Promise<void> => {
    if (state !== 'started' || pause.isActive) {
      return
    }
    const generationAtStart = generation
    const registrations = await consumers.list()
    if (generation !== generationAtStart) {
      return
    }
    const active = registrations.filter((registration) => getWebhookSettings(registration).state === 'active')
    const wanted = new Map(active.map((registration) => [registration.id, registration]))
    for (const [id, { settings, stopping }] of running) {
      const registration = wanted.get(id)
      const isSame = registration && JSON.stringify(getWebhookSettings(registration)) === settings
      if (isSame && !stopping.signal.aborted) {
        wanted.delete(id)
      } else {
        stopping.abort()
      }
    }
    for (const registration of wanted.values()) {
      run(registration, running.get(registration.id)?.done)
    }
  }
  /** Does not read the store, so it also works during an outage. */
  const stopLoops = async (): Promise<void> => {
    generation += 1
    for (const { stopping } of running.values()) {
      stopping.abort()
    }
    await allEnded()
  }

  const syncMutex = new KeyedMutex()
  const reportSyncError = (error: Error): void => {
    if (state !== 'stopped') {
      logger.warn({ err: error }, 'Could not reload the list of webhooks')
    }
  }
  const sync = (): Promise<void> => syncMutex.runExclusive('sync', syncLoops).catch(reportSyncError)
  const periodicSync = new PeriodicTask({ intervalMs: syncEveryMs, run: sync, onError: reportSyncError })
  const activate = (): void => {
    if (state === 'idle') {
      state = 'started'
    }
  }
  const pause = new SharedPause({ suspend: stopLoops, resume: sync })
  return {
    start: (): void => {
      activate()
      periodicSync.start()
    },
    /** Applies a change that this instance has made at once. */
    syncNow: (): Promise<void> => {
      activate()
      return sync()
    },
    /**
     * Pauses deliveries during the task, then reloads each webhook and its progress, because the task may rename the rooms in them.
     * Calls may overlap: deliveries resume after the last task.
     */
    pauseDuring: (task: () => Promise<void>): Promise<void> => pause.run(task),
    /** Sends a CloudEvent that is not in the ledger. It shows whether the receiver can be reached, and accepts the signature. */
    sendTestEvent: async (registration: ConsumerRegistration): Promise<DeliveryAttempt> => {
      const { name } = registration
      const [id, begun] = [randomUUID(), Date.now()]
      const text = JSON.stringify({
        specversion: '1.0',
        id,
        source: `/sdk-apps/${sdkAppId}`,
        type: 'room-ledger.Test',
        subject: name,
        time: new Date(begun).toISOString(),
        datacontenttype: 'application/json',
        data: { webhook: name },
      })
      return toDeliveryAttempt(await send(getWebhookSettings(registration), [{ id, text }]), begun, id, 1)
    },
    stop: async (): Promise<void> => {
      state = 'stopped'
      // Not awaited: during a store outage a sync takes many seconds, and `stopLoops` discards its result.
      void periodicSync.stop()
      await stopLoops()
    },
  }
}
