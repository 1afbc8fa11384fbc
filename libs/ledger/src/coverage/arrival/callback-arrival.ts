// The terms of this directory:
// - A *part* must work for a callback to arrive, such as the URL or the token (`ArrivalPart`). Its *setting* is the value that it has.
// - *Evidence* is the last time at which a part worked: a callback or a probe passed it, or the vendor had applied a working setting.
// - A *fault* is a setting at the vendor that differs from what the ledger needs. Callbacks may still arrive, as through a *mirror*,
//   which is another backend that passes them on.
// - A *finding* says that a part does not work. It comes from a fault, the probe, or reconciliation, and is stored as an *outage*.
// - A *proof* is the stored record that a part worked with a setting. All instances share the proofs. The newest one names the part's
//   *working setting*.
// - A part *worked before* a fault if it has any working setting. The vendor may keep using that setting for a while, so callbacks are
//   *trusted* only from three minutes after the fault was seen. Otherwise, they are trusted at once.
// - A fault is *known to work* if it is the working setting. It is *harmless* if it is known to work, or once a trusted callback has
//   arrived under it, which makes it the working setting.
// - An outage is *withdrawn*, and leaves no gap, if its fault is harmless, its part had not worked before, and reconciliation found no loss.
//   If reconciliation finds one later, that period is recorded again as a new outage.
import type { Logger } from 'pino'
import { Mutex, msUntilNextSecond, PeriodicTask } from '#async'
import { reportIntervalMs, type TimeSpan } from '#room'
import { maxInstanceSkewMs } from '#store'
import { findLastEvidence, toOutageGaps, toOutageKey, type ArrivalProblem, type Outage, type OutageFinding } from '../outage.js'
import { ConfigWatch, type ConfigSummary, type ConfigWatchDeps } from './config-watch.js'
import { findCurrentOutage, type CurrentOutage } from './current-outage.js'
import { Probe, type ProbeDeps } from './probe.js'
import { judgeRefusals, type RefusalJudgeDeps } from './refusal-judge.js'

/** What reconciliation knows about lost creates, destroys, and owner changes. Times are Unix milliseconds. */
export interface LossSource {
  findOutages(): Promise<readonly OutageFinding[]>
  hasLossIn(span: TimeSpan): Promise<boolean>
  /** Returns the periods in which the recently found losses happened. */
  listRecentLosses(): Promise<readonly TimeSpan[]>
  /** Reopens each resolved gap in which a loss has been found since its resolution. */
  reopenResolvedGaps(): Promise<void>
}

export interface CallbackArrivalDeps extends Pick<ConfigWatchDeps, 'requirements' | 'readConfig'>, RefusalJudgeDeps {
  readonly losses: LossSource
  readonly probe: Pick<ProbeDeps, 'publicUrl' | 'send'> | undefined
  /** Returns Unix milliseconds. */
  readonly now: () => number
  readonly logger: Logger
}

export interface ArrivalVerdict extends Pick<ConfigSummary, 'missingCommands'> {
  /** The problem, if there is one. Without an outage, it is harmless, like the URL of a mirror. */
  readonly state: ArrivalProblem | 'rejecting' | 'connected' | 'unknown'
  readonly outage: CurrentOutage | undefined
}

/** An open outage is recorded again when it has grown by this share, so that the stored record says how long it has lasted at least. */
const recordAgainRatio = 0.05
/** Refusals are judged at most this often on a shared store, because each judgment makes every instance write a report. */
const refusalIntervalMs = 10_000

/**
 * Decides whether callbacks are arriving. An outage begins at the last evidence that its part worked, and ends at the next. Outages are
 * stored with the coverage, so every instance, and everything that reports on callbacks, sees the same ones.
 */
export class CallbackArrival {
  private readonly config: ConfigWatch
  private readonly probe: Probe | undefined
  private readonly tasks: readonly PeriodicTask[]
  private readonly mutex = new Mutex()
  /** The outages that looked harmless, but in which reconciliation found a loss. */
  private readonly confirmedOutages = new Set<string>()
  private isRunning = false
  private reportsCollectedAt = -Infinity

  constructor(private readonly deps: CallbackArrivalDeps) {
    const notes = deps.tracker.arrival
    this.config = new ConfigWatch({ ...deps, notes })
    this.probe = deps.probe && new Probe({ ...deps, ...deps.probe, notes })
    // Each source has its own task, so that one that hangs does not delay the others.
    const jobs = [
      () => this.readConfigIfDue(),
      (signal: AbortSignal) => this.probe?.sendIfDue(signal),
      () => this.check(),
      () => deps.losses.reopenResolvedGaps(),
    ]
    this.tasks = jobs.map((run) => new PeriodicTask({ intervalMs: msUntilNextSecond, run, onError: this.logFailure, runOnStart: true }))
  }

  start(): void {
    this.isRunning = true
    this.deps.tracker.arrival.on('callback', this.endOutages).on('refusal', this.handleRefusal).on('proof', this.saveProofs)
    for (const task of this.tasks) {
      task.start()
    }
  }

  /** It does not wait for a check in flight, because the next start repeats the check. */
  stop(): void {
    const { coverage, tracker, now } = this.deps
    this.isRunning = false
    for (const task of this.tasks) {
      void task.stop()
    }
    for (const outage of coverage.openOutages) {
      tracker.arrival.noteOutage({ ...outage, to: now() })
    }
  }

  get verdict(): ArrivalVerdict {
    const { coverage, now } = this.deps
    const outage = findCurrentOutage(coverage.openOutages, coverage.observedGaps, coverage.evidence, now())
    const { state, missingCommands } = this.config.summary
    return { state: outage?.problem ?? state, outage, missingCommands }
  }

  /** Reads the vendor's configuration now. */
  async readConfig(): Promise<void> {
    await this.config.read()
    void this.check()
  }

  async readConfigIfDue(): Promise<void> {
    if (this.config.isDue) {
      await this.readConfig()
    }
  }

  /** Brings the verdict up to date with the evidence. It never rejects. */
  check(): Promise<void> {
    return this.mutex.runExclusive(async () => (this.isRunning ? this.decide() : undefined)).catch(this.logFailure)
  }

  private async decide(): Promise<void> {
    const { coverage, tracker, now } = this.deps
    this.config.noteWorkingSettings()
    this.endOutages()
    for (const outage of coverage.openOutages) {
      if (now() - outage.to >= Math.max(reportIntervalMs, (outage.to - outage.detectedAt) * recordAgainRatio)) {
        tracker.arrival.noteOutage({ ...outage, to: now() })
      }
    }

    const { refusals } = tracker.arrival.state
    const isThrottled = coverage.isShared && Math.abs(now() - this.reportsCollectedAt) < refusalIntervalMs
    if ((refusals.length > 0 && !isThrottled) || (await this.findNewOutages()).length > 0) {
      // Another instance may have received callbacks since its last report.
      await coverage.collectReports()
      this.reportsCollectedAt = now()
      judgeRefusals(refusals, this.deps)
      for (const finding of await this.findNewOutages()) {
        this.beginOutage(finding)
      }
      this.endOutages()
    }
    await this.reinstateOutages()
    await this.withdrawOutages()
  }

  private async findNewOutages(): Promise<readonly OutageFinding[]> {
    const { coverage, losses } = this.deps
    const isNew = ({ part, faultId, detectedAt }: OutageFinding): boolean =>
      !coverage.outages.some(
        (outage) => outage.part === part && (outage.detectedAt === detectedAt || (outage.status === 'open' && outage.faultId === faultId)),
      )
    const direct = [...this.config.findOutages(), ...(this.probe?.findOutages() ?? [])].filter(isNew)
    // A direct finding explains the losses, and needs no store.
    return direct.length > 0 ? direct : (await losses.findOutages()).filter(isNew)
  }

  private beginOutage(finding: OutageFinding): void {
    const { tracker, now, logger } = this.deps
    const { problem, part } = finding
    const from = finding.from === -Infinity ? tracker.startedAt : finding.from
    tracker.arrival.noteOutage({ ...finding, from, to: now(), status: 'open' })
    logger.warn({ problem, part }, `Callbacks are not arriving (${problem}). Run: room-ledger doctor --callback`)
  }

  private readonly endOutages = (): void => {
    const { coverage, tracker, logger } = this.deps
    for (const outage of coverage.openOutages) {
      const end = this.findEnd(outage)
      if (end !== undefined) {
        tracker.arrival.noteOutage({ ...outage, to: end, status: 'ended' })
        logger.info({ problem: outage.problem, part: outage.part }, 'Callbacks can arrive again')
      }
    }
  }

  private findEnd(outage: Outage): number | undefined {
    const { coverage, tracker, now } = this.deps
    const { part, detectedAt, trustedFrom = detectedAt } = outage
    if (detectedAt < tracker.startedAt && this.config.isInessential(part)) {
      return Math.max(outage.to, tracker.startedAt)
    }
    const workedAt = findLastEvidence(coverage.evidence, part)
    const wasClockAhead = detectedAt > now() + maxInstanceSkewMs
    const isEvidence = wasClockAhead
      ? workedAt > now() - maxInstanceSkewMs
      : workedAt > detectedAt && (workedAt > trustedFrom || this.config.wasRepairedBy(outage, workedAt))
    return isEvidence ? workedAt : undefined
  }

  /** Withdraws the outages that were only the wait for a mirror's first callback. */
  private async withdrawOutages(): Promise<void> {
    const { coverage, tracker, losses } = this.deps
    for (const outage of coverage.outages) {
      const isHarmless = outage.status === 'ended' && this.config.wasHarmless(outage)
      if (!isHarmless || this.confirmedOutages.has(toOutageKey(outage))) {
        continue
      }
      if (await losses.hasLossIn(outage)) {
        this.confirmedOutages.add(toOutageKey(outage))
      } else {
        tracker.arrival.noteOutage({ ...outage, status: 'withdrawn' })
      }
    }
  }

  /** A withdrawal is final in the merged records, so a loss that is found afterward needs a new outage for the same period. */
  private async reinstateOutages(): Promise<void> {
    const { coverage, tracker, losses, now } = this.deps
    const isInGap = ({ from, to }: Outage): boolean => toOutageGaps(coverage.outages).some((gap) => gap.from <= from && to <= gap.to)
    const withdrawn = coverage.outages.filter((outage) => outage.status === 'withdrawn' && !isInGap(outage))
    const recentLosses = withdrawn.length === 0 ? [] : await losses.listRecentLosses()
    const outage = withdrawn.find(({ from, to }) => from < to && recentLosses.some((loss) => loss.from < to && loss.to > from))
    if (outage) {
      const { from, to } = outage
      tracker.arrival.noteOutage({ part: 'delivery', problem: 'callbacks-missing', from, to, detectedAt: now(), status: 'ended' })
    }
  }

  /** `doctor` reads from the instance file whether a mirror works. */
  private readonly saveProofs = (): void => {
    if (this.isRunning) {
      void this.deps.tracker.save()
    }
  }

  private readonly handleRefusal = (): void => void this.check()

  /** Only the error's name is logged, because its message can contain a room ID. */
  private readonly logFailure = (error: Error): void =>
    this.deps.logger.debug({ reason: error.name }, 'Could not check whether callbacks are arriving')
}
