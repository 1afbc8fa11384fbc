import { Inject, Injectable } from '@nestjs/common'
import type { Reconciler } from '#ledger'
import type { HealthCheck, HealthResult } from '#platform'
import { RECONCILER } from './tokens.js'

/** Reports whether the periodic comparison with the vendor (drift scan) is paused until an administrator reviews the missing rooms. */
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
