import { Inject, Injectable } from '@nestjs/common'
import type { Reconciler } from '#ledger'
import type { HealthCheck, HealthResult } from '#platform'
import { RECONCILER } from './tokens.js'

/** Reports whether the drift scan is waiting for an administrator's decision. */
@Injectable()
export class DriftHealthCheck implements HealthCheck {
  readonly name = 'drift'
  readonly informational = true

  constructor(@Inject(RECONCILER) private readonly reconciler: Reconciler) {}

  async check(): Promise<HealthResult> {
    const { state } = await this.reconciler.driftHold.read()
    return { ok: state !== 'held', detail: { state } }
  }
}
