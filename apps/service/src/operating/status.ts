import { statSync } from 'node:fs'
import { inTime, productionChecklist, type ChecklistItem, type HealthCheck, type Settings } from '#platform'
import type { Observed } from '../health/checks.js'
import { countBackends, countStates, findFailing, readWebhookStates } from '../health/deliveries.js'
import { lagOf } from '../health/lag.js'
import { shareAnswer } from '../health/share-answer.js'
import { version } from '../package.js'

/** Milliseconds for the store or the vendor to answer. */
const timeoutMs = 5_000

/** The status of all parts of the service in one answer, which concurrent callers share. */
export const createStatus = (parts: Observed, checks: readonly HealthCheck[]) => {
  const { settings, store, projections, directory, auditLog, live, auditor, monitor, now } = parts
  const startedAt = now()
  const checklist: readonly ChecklistItem[] = productionChecklist(settings)

  const isHealthy = async (name: string): Promise<boolean> => {
    const check = checks.find((one) => one.name === name)!
    const result = await inTime(timeoutMs, () => check.check()).catch(() => undefined)
    return result?.ok === true
  }
  const progressOf = ({ position, caughtUp }: ReturnType<typeof directory.status>, head: bigint) => ({
    lag: lagOf({ position, head, caughtUp: false }),
    rebuilding: !caughtUp,
  })
  const checkpointOf = ({ last, refused }: ReturnType<typeof auditor.status>) => ({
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
    const [head, states, drift, waiting, webhooks, passedOn, isStoreHealthy, isVendorHealthy] = await Promise.all([
      store.head(),
      projections.status(),
      parts.settlement.driftHold.read(),
      parts.consumers.countAll(),
      readWebhookStates(parts.registered),
      countBackends(parts.forwarding),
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
      deliveries: { ...countStates(webhooks), notTaken: findFailing(webhooks) },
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
/** How an instance of the service is. What counts from a start, counts from its own. */
export interface ServiceStatus extends Awaited<ReturnType<ReturnType<typeof createStatus>>> {}

const sizeOf = ({ eventStore }: Settings): number | null =>
  eventStore.kind === 'sqlite' ? (statSync(eventStore.path, { throwIfNoEntry: false })?.size ?? null) : null
