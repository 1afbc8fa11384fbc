import { setTimeout as delay } from 'node:timers/promises'
import { Inject, Injectable } from '@nestjs/common'
import type { HealthCheck, HealthResult } from '#platform'
import { StoreUnavailableError } from '#store'
import type { Projections, ProjectionStatus } from '#store/projections'
import { calculateLag } from '../common/lag.js'
import { singleFlight } from '../common/single-flight.js'
import { PROJECTIONS } from '../infrastructure/tokens.js'

const statusTimeoutMs = 2_000
/** How long a projection may be down before the check fails. This gives `ProjectionWatchdog` time to restart it. */
const gracePeriodMs = 10_000

/**
 * Fails once a projection has been faulted or stopped for 10 s. The delay is needed because all instances share the same projections, so
 * a brief fault would otherwise mark every instance as unready. The check passes if the projection status is unavailable, for example
 * during a leader election, because `StoreHealthCheck` covers that case.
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
    const areAllRunning = statuses.every(({ status }) => status === 'Running')
    this.downSince = areAllRunning ? undefined : (this.downSince ?? performance.now())
    const isDownTooLong = this.downSince !== undefined && performance.now() - this.downSince > gracePeriodMs
    const entries = statuses.map(({ name, status, stateReason, ...progress }) => [
      name,
      { status, stateReason, caughtUp: progress.caughtUp, lag: calculateLag(progress) },
    ])
    return { ok: !isDownTooLong, detail: Object.fromEntries(entries) }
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
