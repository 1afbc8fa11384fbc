import type { Logger } from 'pino'
import { KeyedMutex, PeriodicTask } from '#async'
import { reportIntervalMs } from '#room'
import { maxClockSkewMs, type Coverage } from '../coverage.js'
import { findLastEvidence, type ArrivalProblem, type Outage, type OutageFinding } from '../outage.js'
import type { RunTracker } from '../run-tracker.js'
import { mayBeReplay, signatureToleranceMs, type SignedRefusal } from '../signatures.js'
import { configDelayMs, ConfigWatch, type ConfigWatchDeps } from './config-watch.js'
import { findCurrentOutage, type CurrentOutage } from './current-outage.js'
import { Probe, type ProbeDeps } from './probe.js'

/** What reconciliation knows about lost callbacks. Times are Unix milliseconds. */
export interface LossSource {
  findOutages(): Promise<readonly OutageFinding[]>
  /** When a change without a callback was last found, and when any instance last recorded a callback. */
  summarize(): { readonly lastLossAt: number; readonly lastRecordedAt: number }
}

export interface CallbackArrivalDeps extends Pick<ConfigWatchDeps, 'requirements' | 'readConfig'> {
  readonly coverage: Coverage
  readonly tracker: RunTracker
  readonly losses: LossSource
  readonly probe: Pick<ProbeDeps, 'publicUrl' | 'send'> | undefined
  /** How far the local clock is ahead of the vendor's, or 0 if that is unknown. */
  readonly getClockLeadMs: () => number
  /** Returns Unix milliseconds. */
  readonly now: () => number
  readonly logger: Logger
}

export interface ArrivalVerdict {
  /** The problem, if there is one. Without an outage, it is harmless, like the URL of a mirror. */
  readonly state: ArrivalProblem | 'rejecting' | 'connected' | 'unknown'
  readonly outage: CurrentOutage | undefined
}

const checkIntervalMs = 1_000
/** Release 0.4.0 sees an open outage only up to its latest record. A new one is due when the outage has grown by this share. */
const recordAgainRatio = 0.05
/** On a shared store, judging refusals makes every instance write a report, and a wrong clock causes a refusal each second. */
const refusalIntervalMs = 10_000
const allTime = { from: -Infinity, to: Infinity }

/**
 * Decides whether callbacks are arriving. An outage begins at the last evidence that its part worked, and ends at the next. Outages are
 * stored with the coverage, so every instance, and everything that reports on callbacks, sees the same ones.
 */
export class CallbackArrival {
  private readonly config: ConfigWatch
  private readonly probe: Probe | undefined
  private readonly tasks: readonly PeriodicTask[]
  private readonly mutex = new KeyedMutex()
  private isRunning = false
  private reportsCollectedAt = -Infinity

  constructor(private readonly deps: CallbackArrivalDeps) {
    const notes = deps.tracker.arrival
    this.config = new ConfigWatch({ ...deps, notes })
    this.probe = deps.probe && new Probe({ ...deps, ...deps.probe, notes })
    // Each source has its own task, so that one that hangs does not delay the others.
    const jobs = [() => this.config.isDue && this.readConfig(), (signal: AbortSignal) => this.probe?.sendIfDue(signal), () => this.check()]
    this.tasks = jobs.map((run) => new PeriodicTask({ intervalMs: checkIntervalMs, run, onError: this.logFailure, runOnStart: true }))
  }

  start(): void {
    this.isRunning = true
    this.deps.tracker.arrival.on('callback', this.endOutages).on('refusal', this.handleRefusal)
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
    return { state: outage?.problem ?? this.config.state, outage }
  }

  /** Reads the vendor's configuration now. */
  async readConfig(): Promise<void> {
    const { tracker } = this.deps
    const proofCount = tracker.arrival.state.proofs.length
    await this.config.read()
    // `doctor` reads proofs from the instance file. Without the proof of a mirror, it advises replacing the vendor's URL.
    if (this.isRunning && tracker.arrival.state.proofs.length > proofCount) {
      void tracker.save()
    }
    void this.check()
  }

  /** Brings the verdict up to date with the evidence. It never rejects. */
  check(): Promise<void> {
    return this.mutex.runExclusive('check', async () => (this.isRunning ? this.decide() : undefined)).catch(this.logFailure)
  }

  private async decide(): Promise<void> {
    const { coverage, tracker, losses, now } = this.deps
    // An instance of an older release reports no evidence, so the callbacks that it has recorded stand in.
    const lastRecordedAt = coverage.hasOlderInstance ? losses.summarize().lastRecordedAt : -Infinity
    if (lastRecordedAt > findLastEvidence(coverage.evidence, 'delivery')) {
      tracker.arrival.noteEvidence('delivery', lastRecordedAt)
    }
    this.endOutages()
    this.withdrawOutages()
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
      this.judgeRefusals(refusals)
      for (const finding of await this.findNewOutages()) {
        this.beginOutage(finding)
      }
      this.endOutages()
    }
  }

  private async findNewOutages(): Promise<readonly OutageFinding[]> {
    const { coverage, losses } = this.deps
    const isNew = ({ part, faultId }: OutageFinding): boolean =>
      !coverage.openOutages.some((outage) => outage.part === part && outage.faultId === faultId)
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
    const { coverage, tracker, now, logger } = this.deps
    for (const outage of coverage.openOutages) {
      const workedAt = findLastEvidence(coverage.evidence, outage.part)
      const wasClockAhead = outage.detectedAt > now() + maxClockSkewMs
      if (workedAt > (wasClockAhead ? now() - maxClockSkewMs : outage.detectedAt)) {
        tracker.arrival.noteOutage({ ...outage, to: workedAt, status: 'ended' })
        logger.info({ problem: outage.problem, part: outage.part }, 'Callbacks can arrive again')
      }
    }
  }

  /** A mirror looks like an outage until its first callback. The gap stays if the mirror may have been added to repair a real outage. */
  private withdrawOutages(): void {
    const { coverage, tracker, losses } = this.deps
    const wasHarmless = ({ faultId: id, part, problem, from, to, detectedAt }: Outage): boolean =>
      id !== undefined &&
      coverage.hasProof(id) &&
      this.config.isHarmless({ id, part, problem }) &&
      (to - detectedAt < configDelayMs || !this.config.wasCorrect(part)) &&
      losses.summarize().lastLossAt < from
    for (const outage of coverage.outages.filter((candidate) => candidate.status === 'ended' && wasHarmless(candidate))) {
      tracker.arrival.noteOutage({ ...outage, status: 'withdrawn' })
    }
  }

  private judgeRefusals(refusals: readonly SignedRefusal[]): void {
    const { coverage, tracker, getClockLeadMs } = this.deps
    const leadMs = getClockLeadMs()
    for (const refusal of refusals) {
      const { from, to, signedAt } = refusal
      // Another instance with a correct clock receives the same signatures, so only the vendor's clock can confirm this case.
      const isClockWrong = Math.abs(leadMs) > signatureToleranceMs && Math.abs(to - leadMs - signedAt) <= signatureToleranceMs
      if (isClockWrong || !mayBeReplay(refusal, coverage.runs, coverage.findGaps(allTime))) {
        tracker.recordRejection({ from, to })
      }
      if (isClockWrong) {
        // Facts are dated by the vendor's clock, which a signature rounds down to the second.
        tracker.recordRejection({ from: signedAt - (to - from), to: signedAt + 1_000 })
      }
    }
    tracker.arrival.forgetRefusals(refusals)
  }

  private readonly handleRefusal = (): void => void this.check()

  /** Only the error's name is logged, because its message can contain a room ID. */
  private readonly logFailure = (error: Error): void =>
    this.deps.logger.debug({ reason: error.name }, 'Could not check whether callbacks are arriving')
}
