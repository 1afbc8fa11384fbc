import { Injectable } from '@nestjs/common'
import type { HealthCheck, HealthResult } from '#platform'
import { ReadModelMonitor } from './read-model-monitor.js'

/** Reports whether the Merkle tree has stopped updating. The instance stays ready, because it can still handle room requests. */
@Injectable()
export class MerkleTreeHealthCheck implements HealthCheck {
  readonly name = 'tree'

  constructor(private readonly monitor: ReadModelMonitor) {}

  async check(): Promise<HealthResult> {
    return { ok: true, detail: this.monitor.describe('tree') }
  }
}
