import { setTimeout as delay } from 'node:timers/promises'
import type { DriftHold } from '#ledger'
import type { HealthCheck } from '#platform'
import { StoreUnavailable } from '#store'
import type { Projections, ProjectionStatus } from '#store/projections'
import type { Adapters } from '../startup/adapters.js'
import { lagOf } from './lag.js'
import { atMostEvery, shareAnswer } from './share-answer.js'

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

type Parts = Pick<Adapters, 'store' | 'directory' | 'projections' | 'live'>

/** Checks that decide if the service is ready; the vendor's reachability is only reported. */
export const createChecks = ({ store, directory, projections, live }: Parts): readonly HealthCheck[] => {
  const background = live.inBackground()
  const vendorOutcome = atMostEvery(askVendorEveryMs, async () => (await background.getRoomInfo({ roomId: 'room-ledger-health' })).outcome)
  const assertWritable = atMostEvery(tryWriteEveryMs, () => store.assertWritable())
  return [
    {
      name: 'store',
      check: async () => {
        await store.head()
        await assertWritable()
        return { ok: true, detail: { engine: store.engine } }
      },
    },
    createProjectionsCheck(projections),
    {
      name: 'directory',
      check: async () => {
        const { caughtUp, position } = directory.status()
        return { ok: true, detail: { caughtUp, position: String(position) } }
      },
    },
    {
      name: 'vendor',
      informational: true,
      check: async () => {
        const outcome = await vendorOutcome()
        const { breaker, configurationFault } = live.status()
        // Not the vendor's words: anybody may ask.
        const fault = configurationFault && { errorCode: configurationFault.errorCode, at: configurationFault.at }
        return { ok: outcome === 'ok' || outcome === 'refused', detail: { outcome, breaker, ...(fault && { configurationFault: fault }) } }
      },
    },
  ]
}

/** Reports missing rooms that wait for an administrator. Informational: the service works all the same. */
export const driftCheck = (hold: DriftHold): HealthCheck => ({
  name: 'drift',
  informational: true,
  check: async () => {
    const { state } = await hold.read()
    return { ok: state !== 'held', detail: { state } }
  },
})

/** Milliseconds for which an answer of the vendor is reused: frequent health checks must not become frequent calls. */
const askVendorEveryMs = 2_000
/** The same for a write that is tried. */
const tryWriteEveryMs = 1_000
