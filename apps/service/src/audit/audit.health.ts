import { Inject, Injectable } from '@nestjs/common'
import type { AuditLog, CheckpointSigner, SigningRefusal, SigningRefusalReason } from '#audit'
import type { HealthCheck } from '#platform'
import { AUDIT_LOG, CHECKPOINT_SIGNER } from '../infrastructure/tokens.js'

/** How long the health check waits for the checkpoint signer right after startup. It is short, because health probes time out quickly. */
const firstCheckTimeoutMs = 300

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
    await this.signer.waitForFirstCheck(firstCheckTimeoutMs)
    const { size, caughtUp } = this.auditLog.status()
    const { last, refused, sinkFailure } = this.signer.status()
    return {
      ok: refused === undefined && sinkFailure === undefined,
      // Detailed reasons appear only in the log and in `GET /v1/status`, because they name files, hosts, and rooms, and this endpoint is public.
      detail: {
        size,
        caughtUp,
        checkpoint: last ? { size: last.size, createdAt: last.createdAt } : null,
        signing: refused?.kind ?? 'ok',
        sink: sinkFailure === undefined ? 'ok' : 'failing',
        ...(refused && { problem: describeProblem(refused), remedy: refused.remedy }),
      },
    }
  }
}

const problems: Readonly<Record<SigningRefusalReason, string>> = {
  inconsistent: 'the log does not extend an earlier checkpoint. The store is a restored backup, or has been altered',
  'sink-away': 'the latest checkpoint cannot be read from the sink',
  'key-replaced': 'the signing key has been replaced',
  behind: 'the Merkle tree is behind the log',
}

const describeProblem = ({ kind, missingEvents }: SigningRefusal): string => {
  const streamCount = new Set(missingEvents.map(({ stream }) => stream)).size
  const streams = streamCount === 1 ? '1 stream' : `${streamCount} streams`
  const cause = streamCount === 0 ? problems[kind] : `events of ${streams} are missing from the store. GET /v1/status names them`
  return `Checkpoint signing is suspended: ${cause}`
}
