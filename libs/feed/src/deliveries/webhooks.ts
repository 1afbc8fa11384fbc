import { createHash } from 'node:crypto'
import type { JsonObject } from '#store'
import type { Consumers, ConsumerStreams, Feed, Registration } from '#feed'
import { deliver, type Attempt } from './deliver.js'
import { feedSource, type FeedEvent } from './feed-source.js'
import type { Post } from './post.js'
import { signedHeaders } from './signature.js'
import type { Item, Outcome } from './source.js'
import type { Patience } from './standing.js'

/** The settings of a webhook that cannot change. */
export interface WebhookTarget {
  readonly url: string
  readonly roomId?: string | undefined
  /** Events in one delivery; without it one at a time. */
  readonly batch?: number | undefined
}
/** The settings that can change. */
export interface WebhookState {
  readonly secrets: readonly WebhookSecret[]
  readonly state: 'active' | 'paused' | 'failed'
  /** Why it is not active, if no client has paused it. */
  readonly why?: string | null
}
export interface WebhookSecret {
  readonly secret: string
  /** RFC 3339; null: until it is replaced. */
  readonly until: string | null
}

/** Webhooks are stored like consumers of the feed, in streams of their own. */
export const webhookStreams: ConsumerStreams = { registry: 'webhooks', progress: 'webhook-' }

export type WebhookSettings = WebhookTarget & WebhookState

export const settingsOf = ({ target, push }: Registration): WebhookSettings => ({ ...target, ...push }) as unknown as WebhookSettings

export interface WebhooksOptions {
  /** The consumers of `webhookStreams`. */
  readonly consumers: Consumers
  readonly feed: Feed
  readonly post: Post['post']
  readonly me: string | undefined
  readonly log: (message: string) => void
  readonly onAttempt?: (name: string, isTaken: boolean) => void
  /** Gaps between attempts. Default: 5 s to 1 h. */
  readonly patience?: Patience
  /** Milliseconds after which a webhook that keeps failing is given up. Default: three days. */
  readonly giveUpMs?: number
}

const minute = 60_000
const hour = 60 * minute
const usualPatience: Patience = { first: 5_000, max: hour }
const threeDays = 72 * hour
/** Milliseconds between checks of the list of webhooks. */
const lookEvery = 1_000
/** Attempts that are stored with one write. */
const maxAttempts = 20

const endingOf = {
  gone: { state: 'paused', why: 'the target answered 410' },
  failed: { state: 'failed', why: 'nothing was taken for three days' },
} as const

interface Running {
  readonly settings: string
  readonly stopping: AbortController
  readonly done: Promise<void>
}

export const createWebhooks = (options: WebhooksOptions) => {
  const { consumers, feed, post, me, log, onAttempt, patience = usualPatience, giveUpMs = threeDays } = options
  const running = new Map<string, Running>()

  /** @param items events of the feed, or a test event */
  const send = async (
    settings: WebhookSettings,
    items: readonly Pick<Item<FeedEvent>, 'payload'>[],
  ): Promise<Attempt & { outcome: Outcome }> => {
    const { url, batch, secrets } = settings
    const texts = items.map(({ payload }) => payload.text)
    const ids = items.map(({ payload }) => payload.id)
    const body = batch === undefined ? texts[0]! : `[${texts.join(',')}]`
    const id = batch === undefined ? ids[0]! : `batch-${createHash('sha256').update(ids.join()).digest('hex').slice(0, 32)}`
    const now = Date.now()
    const valid = secrets.filter(({ until }) => until === null || Date.parse(until) > now).map(({ secret }) => secret)
    const type = batch === undefined ? 'application/cloudevents+json' : 'application/cloudevents-batch+json'
    const headers = {
      'content-type': type,
      'user-agent': 'room-ledger',
      ...signedHeaders(valid, id, Math.floor(now / 1000), body),
    }
    const answer = await post(url, headers, body)
    const ok = 'status' in answer && answer.status >= 200 && answer.status < 300
    const said = 'status' in answer ? String(answer.status) : answer.failure
    return {
      at: new Date(now).toISOString(),
      eventId: ids[0]!,
      events: ids.length,
      ok,
      answer: said,
      ms: Date.now() - now,
      outcome: ok ? { ok } : { ok, why: said, isFinal: said === '410', retryAfter: answer.retryAfter },
    }
  }

  /** @param before the previous run, which may still wait for an answer: it ends first */
  const run = (registration: Registration, before: Promise<void> | undefined): void => {
    const settings = settingsOf(registration)
    const stopping = new AbortController()
    const { name, types } = registration
    let attempts: Attempt[] = []
    const end = async (how: 'gone' | 'failed'): Promise<void> => {
      try {
        await consumers.change(name, endingOf[how])
        stopping.abort()
      } catch (error) {
        // The next attempt fails again, and this is tried again.
        log(`webhook ${name}: ${(error as Error).message}`)
      }
    }
    const start = () =>
      deliver(
        {
          consumers,
          registration,
          me,
          patience,
          giveUpMs,
          source: feedSource(feed, { types, roomId: settings.roomId }),
          batch: settings.batch,
          onEnd: end,
          log: (message) => log(`webhook ${name}: ${message}`),
          attempts: () => {
            const some = attempts
            attempts = []
            return some
          },
          send: async (items) => {
            const { outcome, ...attempt } = await send(settings, items)
            onAttempt?.(name, outcome.ok)
            attempts = [...attempts.slice(1 - maxAttempts), attempt]
            return outcome
          },
        },
        stopping.signal,
      )
    const done = (before ?? Promise.resolve()).then(start).finally(() => {
      if (running.get(registration.id)?.stopping === stopping) running.delete(registration.id)
    })
    running.set(registration.id, { settings: JSON.stringify(settings), stopping, done })
  }

  let isPaused = false
  const look = async (): Promise<void> => {
    const active = (await consumers.list()).filter((registration) => settingsOf(registration).state === 'active' && !isPaused)
    const wanted = new Map(active.map((registration) => [registration.id, registration]))
    for (const [id, { settings, stopping }] of running) {
      const registration = wanted.get(id)
      const isSame = registration && JSON.stringify(settingsOf(registration)) === settings
      if (isSame && !stopping.signal.aborted) wanted.delete(id)
      else stopping.abort()
    }
    for (const registration of wanted.values()) run(registration, running.get(registration.id)?.done)
  }

  let looking = Promise.resolve()
  const lookAgain = (): Promise<void> => (looking = looking.then(look).catch((error: Error) => log(`webhooks: ${error.message}`)))
  let timer: NodeJS.Timeout | undefined
  return {
    start: (): void => void (timer = setInterval(() => void lookAgain(), lookEvery)),
    /** Applies a change that this instance has made at once. */
    changed: lookAgain,
    /** Delivers nothing meanwhile, and reads anew how far each webhook is: what is kept of that names rooms. */
    pausedFor: async (work: () => Promise<void>): Promise<void> => {
      isPaused = true
      await lookAgain()
      await Promise.all([...running.values()].map(({ done }) => done))
      await work().finally(() => {
        isPaused = false
        return lookAgain()
      })
    },
    /** Sends an event that is not in the ledger. */
    test: async (registration: Registration, event: JsonObject): Promise<Attempt> => {
      const payload = { id: String(event['id']), text: JSON.stringify(event) }
      const { outcome: _, ...attempt } = await send(settingsOf(registration), [{ payload }])
      return attempt
    },
    stop: async (): Promise<void> => {
      clearInterval(timer)
      await looking
      for (const { stopping } of running.values()) stopping.abort()
      await Promise.all([...running.values()].map(({ done }) => done))
    },
  }
}
export type Webhooks = ReturnType<typeof createWebhooks>
