import { Inject, Injectable } from '@nestjs/common'
import { singleFlight, withTimeout } from '#async'
import type { HealthCheck, HealthResult } from '#platform'
import { StoreUnavailableError } from '#store'
import { findFaultedOutputStream, type Projections, type ProjectionStatus } from '#store/projections'
import { calculateLag } from '../common/lag.js'
import { PROJECTIONS } from '../infrastructure/tokens.js'

const statusTimeoutMs = 2_000

/**
 * Reports the state of the projections. It never fails readiness: all instances share the projections, and each can compute histories and
 * owner trails without them.
 */
@Injectable()
export class ProjectionsHealthCheck implements HealthCheck {
  readonly name = 'projections'
  readonly informational = true
  private readonly loadStatuses = singleFlight(() => this.projections.status(), { maxSharedMs: 1_000 })

  constructor(@Inject(PROJECTIONS) private readonly projections: Projections) {}

  async check(): Promise<HealthResult> {
    const statuses = await this.tryLoadStatuses()
    if (!statuses) {
      return { ok: true, detail: { state: 'unknown', reason: 'the store is not responding' } }
    }
    const isDown = statuses.some((projection) => projection.status !== 'Running' && findFaultedOutputStream(projection) === undefined)
    // `stateReason` can name a room's stream, and this endpoint is public.
    const entries = statuses.map(({ name, status, ...progress }) => [
      name,
      { status, caughtUp: progress.caughtUp, lag: calculateLag(progress), position: String(progress.position) },
    ])
    const isFaulted = statuses.some(({ status }) => status === 'Faulted')
    return { ok: !isDown, detail: { ...Object.fromEntries(entries), ...(isFaulted && { state: 'stuck' }) } }
  }

  /** Returns undefined if the store is unavailable or does not respond in time. */
  private async tryLoadStatuses(): Promise<readonly ProjectionStatus[] | undefined> {
    try {
      return await withTimeout(statusTimeoutMs, () => this.loadStatuses(), { fallback: undefined })
    } catch (error) {
      if (error instanceof StoreUnavailableError) {
        return undefined
      }
      throw error
    }
  }
}
