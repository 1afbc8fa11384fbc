import type { Logger } from 'pino'
import type { ArrivalNotes } from '../arrival-notes.js'
import type { Coverage } from '../coverage.js'
import { findLastEvidence, type OutageFinding } from '../outage.js'
import { hasEverWorked, noteWorkingSetting, toFingerprint } from './working-settings.js'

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

/** Tells a quiet period from a broken proxy, certificate, or DNS record, by sending a test callback through the public URL. */
export class Probe {
  private readonly setting: string
  private attemptedAt: number
  /** When the last failed probes were sent. */
  private failures: readonly number[] = []
  private lastFailureReason: string | undefined

  constructor(private readonly deps: ProbeDeps) {
    this.setting = toFingerprint('probe', deps.publicUrl)
    this.attemptedAt = deps.now()
  }

  async sendIfDue(signal: AbortSignal): Promise<void> {
    const { coverage, notes, send, now, logger } = this.deps
    if (!this.isDue) {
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
    } else if (reason !== this.lastFailureReason) {
      logger.warn({ reason }, `A test callback to PUBLIC_URL did not arrive (${reason}). Run: room-ledger doctor --callback`)
    }
    this.failures = reason === undefined ? [] : [...this.failures, this.attemptedAt].slice(-failuresPerOutage)
    this.lastFailureReason = reason
  }

  findOutages(): readonly OutageFinding[] {
    const from = this.workedAt
    const isOutage = this.failures.filter((at) => at > from).length === failuresPerOutage && this.hasSucceeded
    return isOutage ? [{ part: 'path', problem: 'unreachable', from, detectedAt: this.failures.at(-1)! }] : []
  }

  /** Some networks never let a machine reach its own public URL, so failures mean something only after a success. */
  private get hasSucceeded(): boolean {
    return hasEverWorked(this.deps.coverage.proofs, this.setting)
  }

  private get workedAt(): number {
    return findLastEvidence(this.deps.coverage.evidence, 'path')
  }

  private get isDue(): boolean {
    const now = this.deps.now()
    const waitedMs = Math.abs(now - this.attemptedAt)
    if (now - this.workedAt < quietMs) {
      return waitedMs >= firstProbeMs && !this.hasSucceeded
    }
    return waitedMs >= (this.hasSucceeded ? retryMs : quietMs)
  }
}
