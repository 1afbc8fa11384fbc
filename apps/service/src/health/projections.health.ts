import { setTimeout as delay } from 'node:timers/promises'
import { Inject, Injectable } from '@nestjs/common'
import type { HealthCheck, HealthResult } from '#platform'
import { StoreUnavailableError } from '#store'
import { findFaultedOutputStream, type Projections, type ProjectionStatus } from '#store/projections'
import { calculateLag } from '../common/lag.js'
import { singleFlight } from '../common/single-flight.js'
import { PROJECTIONS } from '../infrastructure/tokens.js'

const statusTimeoutMs = 2_000
/** How long a projection may be down before the check fails. This gives `ProjectionWatchdog` time to restart it. */
const gracePeriodMs = 10_000

/**
 * Fails once a projection has been faulted or stopped for 10 s. All instances share the same projections, so without the delay, a brief
 * fault would mark every instance as unready. The check still passes in two cases:
 * - The projection status is unavailable, for example during a leader election. `StoreHealthCheck` covers that case.
 * - The fault was caused by a single room's output stream. One room must not take every instance out of service.
 */
@Injectable()
export class ProjectionsHealthCheck implements HealthCheck {
  readonly name = 'projections'
  private readonly loadStatuses = singleFlight(() => this.projections.status())
  private downSince: number | undefined

  constructor(@Inject(PROJECTIONS) private readonly projections: Projections) {}

  async check(): Promise<HealthResult> {
    const statuses = await this.tryLoadStatuses()
    if (!statuses) {
      return { ok: true, detail: { state: 'unknown', reason: 'the store is not responding' } }
    }
    const isDown = statuses.some((projection) => projection.status !== 'Running' && findFaultedOutputStream(projection) === undefined)
    this.downSince = isDown ? (this.downSince ?? performance.now()) : undefined
    const isDownTooLong = this.downSince !== undefined && performance.now() - this.downSince > gracePeriodMs
    const entries = statuses.map(({ name, status, stateReason, ...progress }) => [
      name,
      { status, stateReason, caughtUp: progress.caughtUp, lag: calculateLag(progress), position: String(progress.position) },
    ])
    const isFaulted = statuses.some(({ status }) => status === 'Faulted')
    return { ok: !isDownTooLong, detail: { ...Object.fromEntries(entries), ...(isFaulted && { state: 'stuck' }) } }
  }

  /** Returns undefined if the store is unavailable or does not respond in time. */
  private async tryLoadStatuses(): Promise<readonly ProjectionStatus[] | undefined> {
    try {
      return await Promise.race([this.loadStatuses(), delay(statusTimeoutMs, undefined, { ref: false })])
    } catch (error) {
      if (error instanceof StoreUnavailableError) {
        return undefined
      }
      throw error
    }
  }
}
