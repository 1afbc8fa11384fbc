import { failingLanes, settingsOf, standingOf } from '#feed/deliveries'
import type { Consumers, Feed } from '#feed'
import { counter, gauges, type HealthCheck } from '#platform'
import { budgets, viewsOf, withWaiting, type Located } from '../feed/consumer-view.js'
import { shareAnswer } from './share-answer.js'

const attempts = counter('room_ledger_webhook_attempts_total', 'Deliveries that were tried: taken, or failed (it is tried again)', [
  'webhook',
  'result',
])
export const countAttempt = (webhook: string, isTaken: boolean): void => attempts.inc({ webhook, result: isTaken ? 'taken' : 'failed' })

/** The number of events that wait, including those of rooms that are behind, and since when the oldest has waited. */
export const waitingFor = ({ progress, waiting }: Pick<Located, 'progress' | 'waiting'>) => {
  const { lanes } = standingOf({ progress })
  const behind = Object.values(lanes)
  const [since] = [waiting?.oldest, ...behind.map((lane) => lane.since)].filter((time) => time !== undefined).toSorted()
  return { lag: waiting && behind.reduce((sum, lane) => sum + lane.waiting, waiting.count), since }
}

/** The state of all webhooks. Calls at the same time share one answer. */
export const createWebhookStates = ({ feed, registered }: { readonly feed: Feed; readonly registered: Consumers }) =>
  shareAnswer(async () => {
    const located = await withWaiting(feed, await viewsOf(registered, await registered.list()), budgets.many)
    return located.map((one) => {
      const { state } = settingsOf(one.registration)
      const isFailing = failingLanes(standingOf(one)).length > 0
      return { name: one.registration.name, state: state === 'active' && isFailing ? 'failing' : state, ...waitingFor(one) }
    })
  })
export type WebhookStates = ReturnType<typeof createWebhookStates>

/** The number of webhooks in each state. `failing`: a delivery failed, and will be tried again. */
export const countStates = async (read: WebhookStates) => {
  const all = await read()
  const count = (wanted: string): number => all.filter(({ state }) => state === wanted).length
  return { active: count('active'), failing: count('failing'), paused: count('paused'), failed: count('failed') }
}

/** Webhooks that do not take what they are sent, or were given up, the one that has waited longest first. */
export const findFailing = async (read: WebhookStates) =>
  (await read())
    .flatMap(({ name, state, since }) => (state === 'failing' || state === 'failed' ? [{ name, state, since: since ?? null }] : []))
    .toSorted((a, b) => ((a.since ?? '') < (b.since ?? '') ? -1 : 1))

export const measureWebhooks = (read: WebhookStates): void => {
  gauges(
    'room_ledger_webhooks',
    'Webhooks by state: active, failing (something is not taken, and tried again), paused, failed (given up after three days)',
    ['state'],
    async () => Object.entries(await countStates(read)).map(([state, value]) => ({ labels: { state }, value })),
  )
  gauges(
    'room_ledger_webhook_lag',
    'Events that wait for a webhook, counted to 10,000. Absent while the store does not answer',
    ['webhook'],
    async () => (await read()).flatMap(({ name, lag }) => (lag === undefined ? [] : { labels: { webhook: name }, value: lag })),
  )
  gauges(
    'room_ledger_webhook_waiting_seconds',
    'How long the oldest event has been waiting for a webhook; 0 = none waits. Absent for one that is paused',
    ['webhook'],
    async () =>
      (await read()).flatMap(({ name, state, since }) =>
        state === 'paused'
          ? []
          : { labels: { webhook: name }, value: since === undefined ? 0 : Math.max(0, (Date.now() - Date.parse(since)) / 1000) },
      ),
  )
}

/** Reports if events are delivered. Informational: the service works without. It names no webhook, because `/health/ready` is public. */
export const webhooksCheck = (read: WebhookStates): HealthCheck => ({
  name: 'deliveries',
  informational: true,
  check: async () => {
    const { failing, paused, failed } = await countStates(read)
    return { ok: failing + failed === 0, detail: { failing, paused, failed } }
  },
})
