import { setTimeout as delay } from 'node:timers/promises'
import type { Auditor } from '#audit'
import type { Forwarding } from '#feed/deliveries'
import type { Retention, Settlement } from '#ledger'
import type { HealthCheck, Settings } from '#platform'
import { StoreUnavailable } from '#store'
import type { Projections, ProjectionStatus } from '#store/projections'
import type { CallbackMonitor } from '../callbacks/callback-monitor.js'
import { createCallbackConfigCheck } from '../callbacks/config-check.js'
import type { Readers } from '../feed/readers.js'
import type { Streams } from '../feed/send-stream.js'
import type { Adapters } from '../startup/adapters.js'
import { countBackends, countStates, readWebhookStates } from './deliveries.js'
import { lagOf } from './lag.js'
import { atMostEvery, shareAnswer } from './share-answer.js'

/** The parts that health checks, gauges and the status report on. */
export interface Observed extends Adapters {
  readonly settings: Settings
  readonly auditor: Auditor
  readonly settlement: Settlement
  readonly retention: Retention
  readonly monitor: CallbackMonitor
  readonly streams: Streams
  readonly consumers: Readers
  readonly registered: Readers
  readonly forwarding: Forwarding
  /** RFC 3339. */
  readonly now: () => string
}

/** Milliseconds for which an answer of the vendor is reused: frequent health checks must not become frequent calls. */
const askVendorEveryMs = 2_000
/** The same for a write that is tried. */
const tryWriteEveryMs = 1_000
/** Milliseconds to wait for the status of the projections. */
const statusTimeoutMs = 2_000
/** Milliseconds for which a projection may be down: it is enabled again within that time. */
const graceMs = 10_000

/**
 * Instances share the projections of a server: a short fault must not take all of them out of service at once. So a
 * fault or a stop counts when it lasts. A server that says nothing about its projections, as a cluster between two leaders, does not
 * count: whether it serves data is for the check of the store to tell.
 */
export const createProjectionsCheck = (projections: Projections): HealthCheck => {
  const status = shareAnswer(() => projections.status())
  let downSince: number | undefined
  return {
    name: 'projections',
    check: async () => {
      const states = await Promise.race([status(), delay(statusTimeoutMs, undefined, { ref: false })]).catch((error: unknown) => {
        if (error instanceof StoreUnavailable) return undefined
        throw error
      })
      if (!states) return { ok: true, detail: { state: 'unknown', reason: 'the store does not answer at the moment' } }
      downSince = states.some(({ status }) => status !== 'Running') ? (downSince ?? performance.now()) : undefined
      const lasts = downSince !== undefined && performance.now() - downSince > graceMs
      return { ok: !lasts, detail: Object.fromEntries(states.map(describe)) }
    },
  }
}

const describe = ({ name, status, stateReason, ...progress }: ProjectionStatus) =>
  [name, { status, stateReason, caughtUp: progress.caughtUp, lag: lagOf(progress) }] as const

const required = (name: string, check: HealthCheck['check']): HealthCheck => ({ name, check })
/** Reported, but no reason to take an instance out of service: rooms are served all the same. */
const informational = (name: string, check: HealthCheck['check']): HealthCheck => ({ name, informational: true, check })

/** The checks of `/health/ready`. Anybody may ask for it, so they name no webhook, backend, file or host. */
export const createChecks = (parts: Observed): readonly HealthCheck[] => {
  const { store, directory, projections, live, auditLog, auditor, settlement, registered, forwarding } = parts
  const background = live.inBackground()
  const vendorOutcome = atMostEvery(askVendorEveryMs, async () => (await background.getRoomInfo({ roomId: 'room-ledger-health' })).outcome)
  const assertWritable = atMostEvery(tryWriteEveryMs, () => store.assertWritable())
  const forwardsCheck = informational('forwards', async () => {
    const detail = await countBackends(forwarding)
    return { ok: detail.behind === 0, detail }
  })
  return [
    required('store', async () => {
      await store.head()
      await assertWritable()
      return { ok: true, detail: { engine: store.engine } }
    }),
    createProjectionsCheck(projections),
    required('directory', async () => {
      const { caughtUp, position } = directory.status()
      return { ok: true, detail: { caughtUp, position: String(position) } }
    }),
    informational('vendor', async () => {
      const outcome = await vendorOutcome()
      const { breaker, configurationFault } = live.status()
      // Not the vendor's words: anybody may ask.
      const fault = configurationFault && { errorCode: configurationFault.errorCode, at: configurationFault.at }
      return { ok: outcome === 'ok' || outcome === 'refused', detail: { outcome, breaker, ...(fault && { configurationFault: fault }) } }
    }),
    informational('audit', async () => {
      const { size, caughtUp } = auditLog.status()
      const { last, refused, sinkFailure } = auditor.status()
      const checkpoint = last ? { size: last.size, createdAt: last.createdAt } : null
      // Not the reasons in full: anybody may ask, and they name files and hosts. The log has them.
      const detail = { size, caughtUp, checkpoint, signing: refused?.kind ?? 'ok', sink: sinkFailure === undefined ? 'ok' : 'failing' }
      return { ok: refused === undefined && sinkFailure === undefined, detail }
    }),
    // Missing rooms that wait for an administrator.
    informational('drift', async () => {
      const { state } = await settlement.driftHold.read()
      return { ok: state !== 'held', detail: { state } }
    }),
    informational('deliveries', async () => {
      const { failing, paused, failed } = countStates(await readWebhookStates(registered))
      return { ok: failing + failed === 0, detail: { failing, paused, failed } }
    }),
    ...(forwarding.targets.length > 0 ? [forwardsCheck] : []),
    createCallbackConfigCheck(parts),
  ]
}
