import { gauge, gauges } from '#platform'
import type { EventStore } from '#store'
import type { ProjectionStatus } from '#store/projections'
import type { Observed } from './checks.js'
import { looks } from './counters.js'
import { countStates, readWebhookStates } from './deliveries.js'
import { lagOf, lagOfIndex } from './lag.js'
import { shareAnswer } from './share-answer.js'

/** A gauge with one label. @param read pairs of label and value; one without a value is left out */
const gaugeBy = (
  label: string,
  name: string,
  help: string,
  read: () => Promise<readonly (readonly [string, number | undefined])[]>,
): void =>
  gauges(name, help, [label], async () =>
    (await read()).flatMap(([key, value]) => (value === undefined ? [] : { labels: { [label]: key }, value })),
  )

/** Positions in the log: EventStoreDB counts its bytes. */
const unitOf = ({ engine }: EventStore): string => (engine === 'eventstoredb' ? 'bytes of the log' : 'events')

/** Declares all gauges. Their values are asked for at each look at the metrics, not in between. */
export const measure = (parts: Observed): void => {
  const { store, live, auditLog, auditor, settlement, streams, consumers, registered, forwarding, now } = parts
  // An alert sees a counter grow only from a value that it had before.
  looks.inc({ result: 'different' }, 0)
  gauge(
    'room_ledger_drift_held',
    '1 = rooms that are missing at the vendor are not recorded as gone until an administrator decides (POST /v1/drift), 0 = they are. Absent while the store does not answer',
    async () => ((await settlement.driftHold.read()).state === 'held' ? 1 : 0),
  )
  gauge(
    'room_ledger_drift_round_seconds',
    'How long the last full walk over all active rooms took. Absent before the first is over',
    () => {
      const took = settlement.lastRoundMs()
      if (took === undefined) throw new Error('no round yet')
      return took / 1000
    },
  )

  gauge('room_ledger_feed_streams', 'Event streams that are open', () => streams.open())
  gauge('room_ledger_feed_streams_behind', 'Open event streams whose client has not taken all that it was sent', () => streams.behind())
  gaugeBy(
    'consumer',
    'room_ledger_consumer_lag',
    'Events that a named consumer has not acknowledged, counted to 10,000 at the most. Absent while the store does not answer',
    async () => (await consumers.countAll()).map(({ registration, waiting }) => [registration.name, waiting?.count]),
  )

  const webhooks = () => readWebhookStates(registered)
  gaugeBy(
    'state',
    'room_ledger_webhooks',
    'Webhooks by state: active, failing (something is not taken, and tried again), paused, failed (given up after three days)',
    async () => Object.entries(countStates(await webhooks())),
  )
  gaugeBy(
    'webhook',
    'room_ledger_webhook_lag',
    'Events that wait for a webhook, counted to 10,000. Absent while the store does not answer',
    async () => (await webhooks()).map(({ name, lag }) => [name, lag]),
  )
  const secondsSince = (time: string | undefined) => (time === undefined ? 0 : Math.max(0, (Date.now() - Date.parse(time)) / 1000))
  gaugeBy(
    'webhook',
    'room_ledger_webhook_waiting_seconds',
    'How long the oldest event has been waiting for a webhook; 0 = none waits. Absent for one that is paused',
    async () => (await webhooks()).map(({ name, state, since }) => [name, state === 'paused' ? undefined : secondsSince(since)]),
  )

  measureProgress(parts)

  gaugeBy('api', 'room_ledger_vendor_queue', 'Calls to the vendor that wait for their turn, by API', async () =>
    Object.entries(live.status().queues),
  )
  gaugeBy('state', 'room_ledger_vendor_breaker', '1 for the state of the breaker: closed, open, probing', async () => {
    const { breaker } = live.status()
    return ['closed', 'open', 'probing'].map((state) => [state, state === breaker ? 1 : 0])
  })

  gaugeBy(
    'target',
    'room_ledger_forward_waiting_seconds',
    'How long a recorded callback has been waiting for a backend to take it; 0 = none waits. Absent while the store does not answer',
    async () => (await forwarding.waiting()).map(({ name, seconds }) => [name, seconds]),
  )

  gauge('room_ledger_audit_size', 'Events under the Merkle tree', () => auditLog.status().size)
  gauge(
    'room_ledger_audit_lag',
    `How far the tree is behind the end of the log, in ${unitOf(store)}; 0 = not at all. Absent while the store does not answer`,
    async () => lagOf({ position: auditLog.status().position, head: await store.head(), caughtUp: false }),
  )
  gauge(
    'room_ledger_audit_checkpoint_age_seconds',
    'Since the last checkpoint was signed, by whatever instance this one knows of. Absent before the first',
    () => {
      const { last } = auditor.status()
      if (!last) throw new Error('there is none yet')
      return Math.max(0, (Date.parse(now()) - Date.parse(last.createdAt)) / 1000)
    },
  )
  gauge('room_ledger_audit_refused', '1 = this instance signs no checkpoints, /health/ready says why; 0 = it does', () =>
    auditor.status().refused ? 1 : 0,
  )
  gauge('room_ledger_audit_sink_failing', '1 = checkpoints do not reach the sink, 0 = they do, or there is none', () =>
    auditor.status().sinkFailure === undefined ? 0 : 1,
  )
}

/** Shows how far what is computed from the log has come. */
export const measureProgress = ({ store, directory, projections }: Pick<Observed, 'store' | 'directory' | 'projections'>): void => {
  const states = shareAnswer(() => projections.status())
  const perProjection = (name: string, help: string, valueOf: (state: ProjectionStatus) => number) =>
    gaugeBy('projection', name, `${help}. Absent while the store does not answer`, async () =>
      (await states()).map((state) => [state.name, valueOf(state)]),
    )

  perProjection('room_ledger_projection_lag', 'Events that a projection has not handled yet; 0 = none', lagOf)
  perProjection('room_ledger_projection_running', '1 = the projection runs, 0 = it is faulted or stopped', ({ status }) =>
    status === 'Running' ? 1 : 0,
  )
  perProjection(
    'room_ledger_projection_progress_ratio',
    'How much of the log a projection has read, 0 to 1: how far a rebuild is',
    (state) => 1 - lagOf(state) / (Number(state.head) + 1),
  )
  gauge(
    'room_ledger_directory_lag',
    `How far the search index is behind the end of the log, in ${unitOf(store)}; 0 = not at all. Absent while the store does not answer`,
    () => lagOfIndex({ store, directory }),
  )
}
