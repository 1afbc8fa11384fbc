import type { Logger } from 'pino'
import { Mutex, msUntilNextSecond, PeriodicTask, withTimeout } from '#async'
import {
  deriveCoverageGaps,
  findRecentGap,
  isInstanceGone,
  isInstanceSilent,
  reportIntervalMs,
  reportRequestTimeoutMs,
  toCoverageGap,
  type CoverageGap,
  type GapSpan,
  type InstanceRun,
  type TimeSpan,
} from '#room'
import { maxInstanceSkewMs, StoreUnavailableError, StreamPoller, type EventStore } from '#store'
import { CoverageLog } from './coverage-log.js'
import type { SilentInstance } from '../common/silent-instance.js'
import { findNewestEnd } from './instance-file.js'
import { coverageStream, heartbeatStream } from '../common/streams.js'
import {
  findUndrainedInstances,
  listOtherInstances,
  recordGoneInstance,
  selectSilentInstances,
  toSilentInstance,
  waitForReports,
  type GoneRefusal,
  type SilentInstanceStatus,
} from './other-instances.js'
import { getOutagesAsOf, mergeEvidence, mergeOutageRecords, toOutageGaps, type ArrivalEvidence, type Outage } from './outage.js'
import { RestoreDetector } from './restore-detector.js'
import type { RunTracker } from './run-tracker.js'
import { markResolvedGaps, StatementAuthors, type DescribedGap, type GapStatement } from './statements.js'

export interface CoverageDeps {
  readonly store: EventStore
  readonly tracker: RunTracker
  /** Returns Unix milliseconds. */
  readonly now: () => number
  readonly logger: Logger
}

/** The period `[from, to)` in RFC 3339. An absent end is open. */
export interface CoveragePeriod {
  readonly from?: string | null | undefined
  readonly to?: string | null | undefined
}

export interface CoverageStatement {
  /** When coverage was first recorded. Earlier time is unknown. */
  readonly since: string | null
  readonly gaps: readonly CoverageGap[]
}

interface DerivedCoverage {
  readonly since: string | null
  readonly gaps: readonly GapSpan[]
  /** The rejections and outages that `gaps` includes. */
  readonly rejections: readonly GapSpan[]
  readonly outages: readonly Outage[]
}

/** The outages, and the records that they were merged from. */
type MergedOutages = Readonly<Record<'stored' | 'unreported' | 'all' | 'open', readonly Outage[]>>

/** Retention checks for silent instances before each batch, and asks them at most this often. */
const freshReportMs = 10_000
const rejectionReportIntervalMs = 10_000

export const toTimeSpan = ({ from, to }: CoveragePeriod): TimeSpan => ({
  from: from ? Date.parse(from) : -Infinity,
  to: to ? Date.parse(to) : Infinity,
})

const selectOverlapping = (gaps: readonly GapSpan[], { from, to }: TimeSpan): readonly GapSpan[] =>
  gaps.filter((gap) => gap.from < to && gap.to > from)

/** Reports this instance's runs to the store, and says when the ledger as a whole may have missed callbacks. */
export class Coverage {
  /** True if several instances can use the store. */
  readonly isShared: boolean
  private readonly log: CoverageLog
  private readonly authors: StatementAuthors
  private readonly restoreDetector: RestoreDetector
  private readonly mutex = new Mutex()
  private readonly syncTask: PeriodicTask
  /** Other instances are judged as of this time, so that an outage of the store does not make them look silent. */
  private refreshedAt: number | undefined
  private cache: DerivedCoverage | undefined
  private outageCache: MergedOutages | undefined
  private hasSyncFailed = false

  constructor(private readonly deps: CoverageDeps) {
    this.log = new CoverageLog(deps.store, deps.now)
    this.authors = new StatementAuthors(deps.store)
    this.restoreDetector = new RestoreDetector(deps.store, this.log, deps.tracker)
    this.isShared = deps.store.isShared
    const poller = new StreamPoller(deps.store, [coverageStream, heartbeatStream])
    this.syncTask = new PeriodicTask({ intervalMs: msUntilNextSecond, run: () => this.sync(poller), onError: () => undefined })
  }

  start(): Promise<void> {
    this.syncTask.start()
    return this.sync()
  }

  /** Makes the last report. Call it after the port has closed and the drain has stopped. */
  async stop(): Promise<void> {
    await this.syncTask.stop()
    await this.sync()
  }

  /** Reads the other instances' reports, and makes this instance's report if one is due. A failure is logged, and the next call retries. */
  sync(poller?: StreamPoller): Promise<void> {
    return this.mutex.runExclusive(async () => {
      try {
        if (this.isShared || this.refreshedAt === undefined || this.hasSyncFailed) {
          await this.refresh(poller)
          await this.restoreDetector.check({ isReportDue: this.isReportDue() })
        }
        if (this.isReportDue()) {
          await this.report()
        }
        this.hasSyncFailed = false
      } catch (err) {
        if (!this.hasSyncFailed) {
          this.deps.logger.warn({ err }, 'Coverage cannot be recorded in the store, so it is kept in DATA_DIR until the store is back')
        }
        this.hasSyncFailed = true
      }
    })
  }

  /**
   * Returns the gaps that overlap a period, oldest first, after reading the other instances' latest reports.
   * @param knownAt Leaves out the declarations and resolutions that were made, and the outages that were detected, after this time.
   * @throws StoreUnavailableError
   */
  async read(period: CoveragePeriod = {}, knownAt?: string): Promise<CoverageStatement> {
    await this.catchUp()
    const { since, gaps } = this.derive()
    const statements = this.log.statements.filter(({ at }) => knownAt === undefined || at <= Date.parse(knownAt))
    const knownGaps = knownAt === undefined ? gaps : this.deriveGapsAsOf(Date.parse(knownAt), statements)
    const described = await this.authors.describe(selectOverlapping(knownGaps, toTimeSpan(period)), statements)
    return { since, gaps: described.map(toCoverageGap) }
  }

  /** Reads the other instances' latest reports. */
  async catchUp(): Promise<void> {
    if (this.isShared) {
      await this.refresh()
    }
  }

  get since(): string | null {
    return this.derive().since
  }

  /**
   * Returns the gaps that overlap a span, oldest first, from memory. It includes the resolved ones. The other instances' reports may be a second old.
   * @throws StoreUnavailableError if the records have never been read
   */
  findGaps(span: TimeSpan): readonly GapSpan[] {
    return selectOverlapping(this.derive().gaps, span)
  }

  /** Null also if the records have never been read. */
  get recentGap(): CoverageGap | null {
    return this.refreshedAt === undefined ? null : findRecentGap(this.derive().gaps, this.deps.now())
  }

  /** Returns the gaps that lie wholly within a span, and have ended. */
  findEndedGaps(span: TimeSpan): readonly GapSpan[] {
    const end = Math.min(span.to, this.deps.now())
    return this.findGaps(span).filter(({ from, to }) => span.from <= from && to <= end)
  }

  /**
   * Adds why each gap was declared, and who resolved it and why.
   * @throws StoreUnavailableError
   */
  describeGaps(gaps: readonly GapSpan[]): Promise<readonly DescribedGap[]> {
    return this.authors.describe(gaps, this.log.statements)
  }

  /** The runs of all instances. Like the following members, it includes what this instance has not reported yet, and needs no store. */
  get runs(): readonly InstanceRun[] {
    return [...new Map([...this.log.runs, ...this.deps.tracker.takeSnapshot().runs].map((run) => [run.id, run])).values()]
  }

  /** The rejections, restores, and declared gaps. */
  get observedGaps(): readonly GapSpan[] {
    return [...this.log.observedGaps, ...this.deps.tracker.rejections]
  }

  get outages(): readonly Outage[] {
    return this.mergeOutages().all
  }

  get openOutages(): readonly Outage[] {
    return this.mergeOutages().open
  }

  get evidence(): ArrivalEvidence {
    return mergeEvidence([...this.log.evidence, this.deps.tracker.arrival.state.evidence], this.deps.now() + maxInstanceSkewMs)
  }

  get proofs(): readonly string[] {
    return [...this.log.proofs, ...this.deps.tracker.arrival.state.proofs]
  }

  /** The instances whose `instance-silent` gap continues. */
  get silentInstances(): readonly SilentInstanceStatus[] {
    const { log, refreshedAt } = this
    return this.isShared && refreshedAt !== undefined ? selectSilentInstances(log, this.deps.tracker.instance, refreshedAt) : []
  }

  /**
   * Records a gap that an administrator reported.
   * @throws StoreUnavailableError
   */
  async declareGap(gap: GapSpan): Promise<void> {
    await this.log.recordGap(gap)
    await this.refresh()
  }

  /**
   * Records that an administrator resolved the gaps of a period. The access log must have the entry with that period already.
   * @throws StoreUnavailableError
   */
  async resolveGaps(period: TimeSpan, gaps: readonly GapSpan[]): Promise<void> {
    await this.log.recordResolution(period, gaps)
    await this.refresh()
  }

  /**
   * Undoes the resolutions of the gaps in which a loss may have happened, if they were made before a check found it.
   * @throws StoreUnavailableError
   */
  async reopenGaps(loss: TimeSpan, foundAt: number): Promise<void> {
    for (const gap of this.findGaps(loss).filter(({ resolvedAt = Infinity }) => resolvedAt <= foundAt)) {
      await this.log.recordReopening(gap)
      await this.refresh()
    }
  }

  /**
   * Ends the gap of a silent instance, at `goneAt` or now.
   * @throws StoreUnavailableError
   */
  async declareGone(id: string, goneAt?: number): Promise<GoneRefusal | undefined> {
    if (id === this.deps.tracker.instance) {
      return { refused: 'instance-reporting', id }
    }
    await waitForReports(this.log, this.deps.tracker.instance)
    const refusal = await recordGoneInstance(this.log, id, goneAt)
    await this.refresh()
    return refusal
  }

  /** Gets a new report from the other instances. Without the store, their last reports have to do. */
  async collectReports(): Promise<void> {
    if (this.isShared) {
      await withTimeout(reportRequestTimeoutMs, () => waitForReports(this.log, this.deps.tracker.instance)).catch(() => undefined)
    }
  }

  /** Returns other instances that may have a backlog. If their reports leave that open, it asks them, and waits up to 5 s. */
  async listSilentInstances(): Promise<readonly SilentInstance[]> {
    if (!this.isShared) {
      return []
    }
    await this.refresh()
    const others = listOtherInstances(this.log, this.deps.tracker.instance)
    const now = this.deps.now()
    const silent = others.filter((run) => run.waitingSince !== undefined || isInstanceSilent(run, now))
    const areReportsFresh = others.every(({ until, askedAt }) => askedAt === undefined && now - until < freshReportMs)
    return silent.length > 0 || areReportsFresh ? silent.map(toSilentInstance) : this.confirmOtherInboxes()
  }

  /** Gives the other instances up to 5 s to confirm that their inboxes are drained. Returns those that do not. */
  async confirmOtherInboxes(): Promise<readonly SilentInstance[]> {
    return this.isShared ? findUndrainedInstances(this.log, this.deps.tracker.instance) : []
  }

  private async refresh(poller?: StreamPoller): Promise<void> {
    const startedAt = this.deps.now()
    await (poller ? this.log.refreshIfChanged(poller) : this.log.refresh())
    this.refreshedAt = startedAt
    this.cache = undefined
  }

  private isReportDue(): boolean {
    const { tracker } = this.deps
    const run = tracker.takeSnapshot().runs.at(-1)
    const reported = run && this.log.findRun(run.id)
    if (!run || !reported) {
      return run !== undefined
    }
    const intervalMs = tracker.rejections.length > 0 ? rejectionReportIntervalMs : reportIntervalMs
    const hasBacklogChanged = (reported.waitingSince === undefined) !== (tracker.waitingSince === undefined)
    const isRequested = reported.seen < this.log.lastRequest
    const { outages, proofs } = tracker.arrival.state
    return (
      outages.length > 0 ||
      proofs.some((proof) => !this.log.proofs.has(proof)) ||
      hasBacklogChanged ||
      isRequested ||
      reported.cleanStop !== run.cleanStop ||
      Math.abs(run.until - reported.until) >= intervalMs
    )
  }

  private async report(): Promise<void> {
    const { log } = this
    const { tracker, now } = this.deps
    const snapshot = tracker.takeSnapshot()
    const { outages, evidence } = tracker.arrival.state
    const proofs = tracker.arrival.state.proofs.filter((proof) => !log.proofs.has(proof))
    const latestRun = snapshot.runs.at(-1)!
    // A new run asks whether the others are still there. If they are not, the time before its start is a gap.
    const asksOthers = this.isShared && !log.findRun(latestRun.id) && listOtherInstances(log, tracker.instance).length > 0
    const seen = asksOthers ? await log.requestReports() : log.lastRequest

    // Gaps come first, so that the store never claims their time as covered.
    for (const outage of outages) {
      await log.recordOutage(outage)
    }
    for (const rejection of snapshot.rejections) {
      await log.recordGap(rejection)
    }
    for (const run of snapshot.runs) {
      const recorded = log.findRun(run.id)
      if (run === latestRun || recorded?.cleanStop !== true) {
        const until = findNewestEnd(run, recorded, snapshot.lastReport)
        const reportedUntil = run.cleanStop === false ? Math.max(until, log.findReportedUntil(run.id)) : undefined
        await log.recordRun({ ...run, until, reportedUntil, seen, waitingSince: tracker.waitingSince, evidence: { ...evidence }, proofs })
      }
    }
    // Closing the abandoned runs bounds the search for heartbeats at the next startup.
    for (const run of log.runs) {
      const isAbandoned = run.cleanStop === undefined && (this.isLocal(run.instance) || isInstanceGone(run, now()))
      if (isAbandoned && !snapshot.runs.some(({ id }) => id === run.id)) {
        await log.recordRun({ ...run, cleanStop: false })
      }
    }
    await this.refresh()
    tracker.arrival.forgetOutages(outages)
    await tracker.markReported(snapshot)
  }

  /** Only one process can use a SQLite file, so any other instance in it is a predecessor of this one. */
  private readonly isLocal = (instance: string): boolean => !this.isShared || instance === this.deps.tracker.instance

  private mergeOutages(): MergedOutages {
    const stored = this.log.outages
    const unreported = this.deps.tracker.arrival.state.outages
    if (this.outageCache?.stored !== stored || this.outageCache.unreported !== unreported) {
      const all = mergeOutageRecords([...stored, ...unreported])
      this.outageCache = { stored, unreported, all, open: all.filter(({ status }) => status === 'open') }
    }
    return this.outageCache
  }

  private deriveGapsAsOf(knownAt: number, statements: readonly GapStatement[]): readonly GapSpan[] {
    const observedGaps = [
      ...this.observedGaps.filter((gap) => !this.log.wasDeclaredAfter(gap, knownAt)),
      ...toOutageGaps(getOutagesAsOf(this.outages, knownAt)),
    ]
    return markResolvedGaps(
      deriveCoverageGaps({ runs: this.runs, observedGaps, isLocal: this.isLocal, now: this.refreshedAt! }),
      statements,
    )
  }

  private derive(): DerivedCoverage {
    if (this.refreshedAt === undefined) {
      throw new StoreUnavailableError('The coverage records have not been read yet')
    }
    const { outages } = this
    const { rejections } = this.deps.tracker
    if (this.cache?.rejections !== rejections || this.cache.outages !== outages) {
      const { runs } = this
      const observedGaps = [...this.observedGaps, ...toOutageGaps(outages)]
      const firstStart = runs.reduce((first, { startedAt }) => Math.min(first, startedAt), Infinity)
      this.cache = {
        since: runs.length === 0 ? null : new Date(firstStart).toISOString(),
        gaps: markResolvedGaps(
          deriveCoverageGaps({ runs, observedGaps, isLocal: this.isLocal, now: this.refreshedAt }),
          this.log.statements,
        ),
        rejections,
        outages,
      }
    }
    return this.cache
  }
}
