import { Inject, Injectable } from '@nestjs/common'
import type { AuditLog, CheckpointSigner } from '#audit'
import type { HealthCheck } from '#platform'
import { AUDIT_LOG } from '../infrastructure/tokens.js'
import { CHECKPOINT_SIGNER } from './tokens.js'

/** Reports whether checkpoints are being signed and copied to `AUDIT_CHECKPOINT_SINK`. */
@Injectable()
export class AuditHealthCheck implements HealthCheck {
  readonly name = 'audit'
  /** A failure does not mark the instance as unready, because the instance can still handle room requests. */
  readonly informational = true

  constructor(
    @Inject(AUDIT_LOG) private readonly auditLog: AuditLog,
    @Inject(CHECKPOINT_SIGNER) private readonly signer: CheckpointSigner,
  ) {}

  async check(): ReturnType<HealthCheck['check']> {
    const { size, caughtUp } = this.auditLog.status()
    const { last, refused, sinkFailure } = this.signer.status()
    return {
      ok: refused === undefined && sinkFailure === undefined,
      // Detailed reasons are only logged, because they contain file and host names and this endpoint is public.
      detail: {
        size,
        caughtUp,
        checkpoint: last ? { size: last.size, createdAt: last.createdAt } : null,
        signing: refused?.kind ?? 'ok',
        sink: sinkFailure === undefined ? 'ok' : 'failing',
      },
    }
  }
}
