import { Inject, Injectable, type OnModuleInit } from '@nestjs/common'
import type { AuditLog, CheckpointSigner } from '#audit'
import { registerGauge } from '#platform'
import type { EventStore } from '#store'
import { applyCollectedEvents, calculateReadModelLag } from '../common/lag.js'
import { Clock } from '../infrastructure/clock.js'
import { AUDIT_LOG, CHECKPOINT_SIGNER, EVENT_STORE } from '../infrastructure/tokens.js'

/** Declares the `room_ledger_audit_*` gauges. Their values are read on each scrape. */
@Injectable()
export class AuditMetrics implements OnModuleInit {
  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(CHECKPOINT_SIGNER) private readonly signer: CheckpointSigner,
    private readonly clock: Clock,
  ) {}

  onModuleInit(): void {
    const lagUnit = this.store.engine === 'eventstoredb' ? 'bytes of the log' : 'events'

    registerGauge('room_ledger_audit_size', 'Number of events in the Merkle tree', () => this.auditLog.status().size)
    registerGauge(
      'room_ledger_audit_lag',
      `How far the Merkle tree is behind the head of the log, in ${lagUnit}; 0 if it has caught up. Absent while the store is unavailable`,
      async () => {
        const head = await this.store.head()
        await applyCollectedEvents(this.auditLog, head)
        return calculateReadModelLag(this.auditLog.status().position, head)
      },
    )
    registerGauge(
      'room_ledger_audit_checkpoint_age_seconds',
      'Age of the latest known checkpoint, signed by any instance. Absent until the first checkpoint is signed',
      () => this.checkpointAgeSeconds(),
    )
    registerGauge(
      'room_ledger_audit_refused',
      '1 if this instance refuses to sign checkpoints (/health/ready gives the reason), otherwise 0',
      () => (this.signer.status().refused ? 1 : 0),
    )
    registerGauge(
      'room_ledger_audit_sink_failing',
      '1 if checkpoints are not reaching the sink; 0 if they are, or if no sink is configured',
      () => (this.signer.status().sinkFailure === undefined ? 0 : 1),
    )
  }

  /** Throws if no checkpoint exists yet, so that the gauge is omitted from the scrape. */
  private checkpointAgeSeconds(): number {
    const { last } = this.signer.status()
    if (!last) {
      throw new Error('No checkpoint has been signed yet.')
    }
    const ageMs = Date.parse(this.clock.now()) - Date.parse(last.createdAt)
    return Math.max(0, ageMs / 1000)
  }
}
