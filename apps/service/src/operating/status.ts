import { statSync } from 'node:fs'
import { inTime, productionChecklist, type ChecklistItem, type HealthCheck, type Settings } from '#platform'
import type { Auditor } from '#audit'
import type { Adapters } from '../startup/adapters.js'
import type { CallbackMonitor } from '../callbacks/callback-monitor.js'
import type { ConsumerLags } from '../feed/consumer-view.js'
import { shareAnswer } from '../health/share-answer.js'
import { countBackends } from '../health/forward-metrics.js'
import { lagOf } from '../health/lag.js'
import { version } from '../package.js'
import type { DriftHold, Retention } from '#ledger'
import type { Forwards } from '#feed/deliveries'
import { countStates, findFailing, type WebhookStates } from '../health/webhook-health.js'

interface Parts extends Pick<Adapters, 'store' | 'projections' | 'directory' | 'auditLog' | 'live'> {
  readonly settings: Settings
  readonly checks: readonly HealthCheck[]
  readonly auditor: Auditor
  readonly driftHold: DriftHold
  readonly monitor: Pick<CallbackMonitor, 'lastReceived' | 'unreportedChanges'>
  readonly consumerLags: ConsumerLags
  readonly webhookStates: WebhookStates
  readonly forwards: Forwards
  readonly retention: Retention
  /** RFC 3339. */
  readonly now: () => string
}

/** Milliseconds for the store or the vendor to answer. */
const timeoutMs = 5_000

/** The status of all parts of the service in one answer, which concurrent callers share. */
export const createStatus = (parts: Parts) => {
  const { settings, store, projections, directory, auditLog, live, auditor, monitor, webhookStates, now } = parts
  const startedAt = now()
  const checklist: readonly ChecklistItem[] = productionChecklist(settings)

  const isHealthy = async (name: string): Promise<boolean> => {
    const check = parts.checks.find((one) => one.name === name)!
    const result = await inTime(timeoutMs, () => check.check()).catch(() => undefined)
    return result?.ok === true
  }
  const progressOf = ({ position, caughtUp }: ReturnType<typeof directory.status>, head: bigint) => ({
    lag: lagOf({ position, head, caughtUp: false }),
    rebuilding: !caughtUp,
  })
  const checkpointOf = ({ last, refused }: ReturnType<Auditor['status']>) => ({
    last: last
      ? {
          size: last.size,
          signedAt: last.createdAt,
          ageSeconds: Math.max(0, Math.round((Date.parse(now()) - Date.parse(last.createdAt)) / 1000)),
        }
      : null,
    refused: refused?.reason ?? null,
  })

  const read = async () => {
    const [head, states, drift, waiting, deliveries, notTaken, passedOn, isStoreHealthy, isVendorHealthy] = await Promise.all([
      store.head(),
      projections.status(),
      parts.driftHold.read(),
      parts.consumerLags(),
      countStates(webhookStates),
      findFailing(webhookStates),
      countBackends(parts.forwards),
      isHealthy('store'),
      isHealthy('vendor'),
    ])
    const audit = auditor.status()
    const { breaker, queues, inFlight, lastFailure } = live.status()
    return {
      version,
      /** Of Node. */
      nodeVersion: process.version,
      startedAt,
      store: {
        kind: settings.eventStore.kind,
        ok: isStoreHealthy,
        /** In bytes; null where a server keeps it. */
        size: sizeOf(settings),
      },
      projections: states.map((state) => ({
        name: state.name,
        status: state.status,
        stateReason: state.stateReason,
        lag: lagOf(state),
        rebuilding: !state.caughtUp,
      })),
      /** The search index. Its lag, and that of the tree: events with SQLite, bytes of the log with EventStoreDB. */
      directory: progressOf(directory.status(), head),
      /** The Merkle tree. */
      tree: progressOf(auditLog.status(), head),
      vendor: {
        sandbox: settings.sandbox,
        reachable: isVendorHealthy,
        /** `open`: it could not be reached of late, and no call is made. `probing`: one call finds out whether it is back. */
        breaker,
        /** Calls that wait for their turn. */
        queued: Object.values(queues).reduce((sum, queue) => sum + queue, 0),
        inFlight,
        /** Of a call that was throttled, met a fault of the configuration, or got no clear answer. */
        lastFailure: lastFailure ?? null,
      },
      drift: drift.state,
      /** `refused`: why this instance signs none at the moment. */
      checkpoint: checkpointOf(audit),
      /** Where checkpoints also go. `reachedAt`: when it last had all of them. */
      sink: {
        set: settings.audit.checkpointSink !== undefined,
        reachedAt: audit.sinkReachedAt ?? null,
        failure: audit.sinkFailure ?? null,
      },
      /** Named ones. Lags are counted to 10,000. */
      consumers: {
        count: waiting.length,
        greatestLag: Math.max(0, ...waiting.map((one) => one.waiting?.count ?? 0)),
      },
      /**
       * Webhooks by state. `failing`: something is not taken at the moment, and tried again. `failed`: given up. `notTaken` names both,
       * with the time since when the oldest event waits.
       */
      deliveries: { ...deliveries, notTaken },
      /** Backends that callbacks are passed on to. `behind`: something has been waiting for more than a minute. */
      forwards: passedOn,
      /** Rooms that ended longer ago are emptied; null: never. */
      retention: parts.retention.status(),
      callbacks: { lastReceived: monitor.lastReceived(), unreportedChanges: monitor.unreportedChanges() },
      /** The checklist for production. */
      checklist,
    }
  }
  return shareAnswer(read)
}
export type StatusReader = ReturnType<typeof createStatus>
/** How an instance of the service is. What counts from a start, counts from its own. */
export interface ServiceStatus extends Awaited<ReturnType<StatusReader>> {}

const sizeOf = ({ eventStore }: Settings): number | null =>
  eventStore.kind === 'sqlite' ? (statSync(eventStore.path, { throwIfNoEntry: false })?.size ?? null) : null
