import type { Logger } from 'pino'
import type { ArrivalNotes } from '../arrival-notes.js'
import type { Coverage } from '../coverage.js'
import { findLastEvidence, type Outage, type OutageFinding } from '../outage.js'
import { findWorkingSetting, noteWorkingSetting, toFingerprint } from './working-settings.js'

export interface ProbeDeps {
  readonly coverage: Coverage
  readonly notes: ArrivalNotes
  readonly publicUrl: string
  /** Sends a test callback. Returns why it did not reach the service, or undefined if it did. */
  readonly send: (signal: AbortSignal) => Promise<string | undefined>
  readonly now: () => number
  readonly logger: Logger
}

const quietMs = 60_000
const retryMs = 15_000
/** A busy service has no quiet minute before its first outage, so a probe that does not count yet also runs under traffic. */
const firstProbeMs = 300_000
const failuresPerOutage = 2
/** A probe follows a callback directly if it is sent within this time, which allows for an earlier probe that hangs. */
const directlyAfterMs = 30_000
/** The working setting of a path that lets the vendor's callbacks pass, but not the probe. */
const filteredSetting = 'filtered'

/** Tells a quiet period from a broken proxy, certificate, or DNS record, by sending a test callback through the public URL. */
export class Probe {
  private readonly setting: string
  private attemptedAt: number
  /** When the last failed probes were sent. */
  private failures: readonly number[] = []
  private lastFailureReason: string | undefined
  /** The end of the latest outage after which the probe still failed. */
  private disprovedEnd: number | undefined

  constructor(private readonly deps: ProbeDeps) {
    this.setting = toFingerprint('probe', deps.publicUrl)
    this.attemptedAt = deps.now()
  }

  async sendIfDue(signal: AbortSignal): Promise<void> {
    const { coverage, notes, send, now, logger } = this.deps
    const doubtfulOutage = this.findDoubtfulOutage()
    if (!doubtfulOutage && !this.isDue) {
      return
    }
    this.attemptedAt = now()
    const reason = await send(signal)
    if (signal.aborted) {
      return
    }
    if (reason === undefined) {
      noteWorkingSetting(notes, coverage.proofs, 'path', this.setting)
      // The path worked at some moment between the request and the response. Use the bound that cannot shorten a gap.
      const endsOutage = coverage.openOutages.some(({ part }) => part === 'path')
      notes.noteEvidence('path', endsOutage ? now() : this.attemptedAt)
    } else if (doubtfulOutage) {
      this.disprovedEnd = doubtfulOutage.to
      noteWorkingSetting(notes, coverage.proofs, 'path', filteredSetting)
      logger.warn({ reason }, `Callbacks arrive, but test callbacks to PUBLIC_URL do not (${reason}). They are ignored until one arrives`)
    } else if (reason !== this.lastFailureReason) {
      logger.warn({ reason }, `A test callback to PUBLIC_URL did not arrive (${reason}). Run: room-ledger doctor --callback`)
    }
    this.failures = reason === undefined ? [] : [...this.failures, this.attemptedAt].slice(-failuresPerOutage)
    this.lastFailureReason = reason
  }

  findOutages(): readonly OutageFinding[] {
    const from = this.workedAt
    const isOutage = this.failures.filter((at) => at > from).length === failuresPerOutage && this.isTrusted
    return isOutage ? [{ part: 'path', problem: 'unreachable', from, detectedAt: this.failures.at(-1)! }] : []
  }

  /** Returns true if the probe still failed after the callback that ended the outage, as behind a list of allowed IP addresses. */
  wasHarmless({ part, to }: Outage): boolean {
    return part === 'path' && to === this.disprovedEnd
  }

  /** Returns an outage that a vendor callback has just ended. Only the next probe shows whether it was real. */
  private findDoubtfulOutage(): Outage | undefined {
    const { coverage, now } = this.deps
    const probedAt = Math.max(this.attemptedAt, coverage.evidence.path ?? -Infinity)
    return coverage.outages.find(
      ({ part, status, to }) => part === 'path' && status === 'ended' && to > probedAt && to <= now() && now() - to < directlyAfterMs,
    )
  }

  /** Some networks never let a machine reach its own public URL, so failures mean something only after a success. */
  private get isTrusted(): boolean {
    const { proofs } = this.deps.coverage
    const working = findWorkingSetting(proofs, 'path')
    // Release 0.5.0 stored only the fingerprint.
    return working ? working.setting === this.setting : proofs.includes(this.setting)
  }

  private get workedAt(): number {
    return findLastEvidence(this.deps.coverage.evidence, 'path')
  }

  private get isDue(): boolean {
    const now = this.deps.now()
    const waitedMs = Math.abs(now - this.attemptedAt)
    if (now - this.workedAt < quietMs) {
      return waitedMs >= firstProbeMs && !this.isTrusted
    }
    return waitedMs >= (this.isTrusted ? retryMs : quietMs)
  }
}
