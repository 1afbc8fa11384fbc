import { Mutex } from '#async'
import { signatureToleranceMs } from '#live-engine/wire'
import { findStartOfLoss, type CoverageCause, type GapSpan, type InstanceRun, type TimeSpan } from '#room'
import { createNonRoomEvent, type EventLog, type EventStore, type JsonObject, type RecordedEvent, type StreamPoller } from '#store'
import { coverageStream, heartbeatStream } from '../common/streams.js'
import { mergeOutageRecords, type ArrivalEvidence, type Outage } from './outage.js'
import type { GapStatement } from './statements.js'

export type ReportedRun = InstanceRun & {
  /** The last request for reports that the instance had read when it reported, as a revision of the `coverage` stream. */
  readonly seen: number
  readonly evidence?: ArrivalEvidence | undefined
  /** Only the proofs that no earlier report has. */
  readonly proofs?: readonly string[] | undefined
  /**
   * Present if the instance itself closed the run after a crash or a pause. It is the latest end in any report of the run, which is after
   * `until` if the clock was set back.
   */
  readonly reportedUntil?: number | undefined
}

type Heartbeat = Pick<ReportedRun, 'id' | 'seen' | 'waitingSince' | 'signedRange' | 'evidence'>

/** Some causes are stored as `rejecting` with an `actualCause`, which marks the records that a restore carries over. */
type StoredGap = GapSpan & { readonly actualCause?: CoverageCause; readonly outage?: Omit<Outage, 'from' | 'to'> }

/** A resolution is stored as a `GapObserved` event with this cause. */
export type StoredResolution = TimeSpan & {
  readonly cause: 'resolved'
  readonly actualCause: 'resolved'
  readonly gaps: readonly GapSpan[]
  /** Present in a record that undoes resolutions. Its `gaps` are empty, so releases up to 0.15.0 read it without effect. */
  readonly reopenedGaps?: readonly GapSpan[]
}

/**
 * Merges an earlier report's `until` into a run that ended without a clean stop. If another instance closed the run, it may have missed
 * that report, so the run is extended. If the run's own instance closed it, its end is right, and only `reportedUntil` grows.
 */
const addEarlierReport = (run: ReportedRun, until: number): ReportedRun => {
  if (run.cleanStop !== false) {
    return run
  }
  return run.reportedUntil === undefined
    ? { ...run, until: Math.max(run.until, until) }
    : { ...run, reportedUntil: Math.max(run.reportedUntil, until) }
}

/** Each of two instances can be a minute off the vendor's clock and still accept callbacks. */
const maxClockLagMs = 2 * signatureToleranceMs

const toStoredGap = (gap: GapSpan): StoredGap =>
  gap.cause === 'not-arriving' || gap.cause === 'declared' ? { ...gap, cause: 'rejecting', actualCause: gap.cause } : gap

/**
 * Reads the coverage records. The stream `coverage` has the rare ones, and is cached in full. The stream `instances` has the
 * heartbeats, of which only the newest are ever read. All methods that use the store throw StoreUnavailableError.
 */
export class CoverageReader<Store extends EventLog = EventLog> {
  private readonly mutex = new Mutex()
  private readonly reports = new Map<string, { readonly run: ReportedRun; readonly position: bigint }>()
  private readonly lastEvents = new Map<string, RecordedEvent>()
  private requests: { readonly revision: number; readonly at: number }[] = []
  private gaps: GapSpan[] = []
  private readonly recordingTimes = new WeakMap<GapSpan, number>()
  private storedStatements: readonly GapStatement[] = []
  private storedOutages: readonly Outage[] = []
  private readonly evidenceByInstance = new Map<string, ArrivalEvidence>()
  private readonly storedProofs = new Set<string>()
  private lastRefreshAt = -Infinity

  /** @param now Returns Unix milliseconds. */
  constructor(
    protected readonly store: Store,
    readonly now: () => number,
  ) {}

  get runs(): readonly ReportedRun[] {
    return Array.from(this.reports.values(), ({ run }) =>
      run.cleanStop === undefined ? { ...run, askedAt: this.requests.find(({ revision }) => revision > run.seen)?.at } : run,
    )
  }

  get observedGaps(): readonly GapSpan[] {
    return this.gaps
  }

  /** @param gap An element of `observedGaps`. */
  wasDeclaredAfter(gap: GapSpan, time: number): boolean {
    return gap.cause === 'declared' && this.recordingTimes.get(gap)! > time
  }

  /** The declarations, resolutions, and reopenings, oldest first. */
  get statements(): readonly GapStatement[] {
    return this.storedStatements
  }

  get outages(): readonly Outage[] {
    return this.storedOutages
  }

  /** The evidence in the latest report of each instance. */
  get evidence(): readonly ArrivalEvidence[] {
    return [...this.evidenceByInstance.values()]
  }

  get proofs(): ReadonlySet<string> {
    return this.storedProofs
  }

  get lastRequest(): number {
    return this.requests.at(-1)?.revision ?? -1
  }

  /** False if the store has lost this report, which it once took. */
  hasReport({ id, until }: Pick<InstanceRun, 'id' | 'until'>): boolean {
    return this.findReportedUntil(id) >= until
  }

  /** Returns how far the store's reports of a run reach, or -Infinity if it has none. */
  findReportedUntil(id: string): number {
    const { until = -Infinity, reportedUntil = until } = this.findRun(id) ?? {}
    return Math.max(until, reportedUntil)
  }

  findRun(id: string): ReportedRun | undefined {
    return this.reports.get(id)?.run
  }

  hasReportAfter(position: bigint): boolean {
    return this.reports.values().some((report) => report.position > position)
  }

  /** Reads the new records, or all of them if the store was restored. */
  refresh(): Promise<void> {
    return this.mutex.runExclusive(async () => {
      const startedAt = this.now()
      // Heartbeats are read first, so that the run of each is known.
      const heartbeats = this.lastEvents.has(coverageStream) ? await this.readNewEvents(heartbeatStream) : undefined
      const records = heartbeats && (await this.readNewEvents(coverageStream))
      if (heartbeats && records) {
        this.apply([...records, ...heartbeats], this.lastRefreshAt)
      } else {
        await this.load()
      }
      this.lastRefreshAt = startedAt
    })
  }

  /** Like `refresh`, but skips the reads if neither stream has changed. Other refreshes do not wait for the poller's check. */
  async refreshIfChanged(poller: StreamPoller): Promise<void> {
    const startedAt = this.now()
    await poller.readIfChanged(() => this.refresh())
    this.lastRefreshAt = startedAt
  }

  /** Returns undefined if the stream has lost the event that was read last. */
  private async readNewEvents(stream: string): Promise<readonly RecordedEvent[] | undefined> {
    const last = this.lastEvents.get(stream)
    const events = await Array.fromAsync(this.store.readStream(stream, { from: last?.revision ?? 0 }))
    return !last || events.shift()?.id === last.id ? events : undefined
  }

  private async load(): Promise<void> {
    const records = await Array.fromAsync(this.store.readStream(coverageStream))
    const heartbeats = await this.readLastHeartbeats(records)
    this.reports.clear()
    this.lastEvents.clear()
    this.requests = []
    this.gaps = []
    this.storedStatements = []
    this.storedOutages = []
    this.evidenceByInstance.clear()
    this.storedProofs.clear()
    this.apply([...records, ...heartbeats])
  }

  /** Reads backward until each open run has its last heartbeat, or is known to have none. */
  private async readLastHeartbeats(records: readonly RecordedEvent[]): Promise<readonly RecordedEvent[]> {
    const lastRecords = new Map(records.filter(({ type }) => type === 'RunReported').map((event) => [event.data['id'], event]))
    let openRuns = [...lastRecords.values()].filter(({ data }) => data['cleanStop'] === undefined)
    const heartbeats: RecordedEvent[] = []
    for await (const heartbeat of this.store.readStream(heartbeatStream, { direction: 'backwards' })) {
      heartbeats.push(heartbeat)
      openRuns = openRuns.filter(({ data, position }) => data['id'] !== heartbeat.data['id'] && position < heartbeat.position)
      if (openRuns.length === 0) {
        break
      }
    }
    return heartbeats.toReversed()
  }

  /** @param writtenAfter A time on our clock at which the events did not exist yet. An earlier timestamp comes from a clock that is behind. */
  private apply(events: readonly RecordedEvent[], writtenAfter = -Infinity): void {
    const outageRecords: Outage[] = []
    const statements: GapStatement[] = []
    for (const event of events) {
      const { stream, type, data, position, revision } = event
      const at = Date.parse(String(event.metadata['recordedAt']))
      const clockLagMs = at < writtenAfter ? Math.min(writtenAfter - at, maxClockLagMs) : undefined
      this.lastEvents.set(stream, event)
      if (type === 'GapObserved' && data['cause'] === 'resolved') {
        const { from, to, gaps = [], reopenedGaps } = data as StoredResolution
        statements.push({ kind: reopenedGaps ? 'reopened' : 'resolved', from, to, gaps: reopenedGaps ?? gaps, at, position })
      } else if (type === 'GapObserved') {
        const { from, to, cause, actualCause = cause, outage } = data as StoredGap
        if (outage) {
          outageRecords.push({ ...outage, from, to })
        } else {
          const gap = { from, to, cause: actualCause }
          this.gaps.push(gap)
          this.recordingTimes.set(gap, at)
          if (actualCause === 'declared') {
            statements.push({ kind: 'declared', from, to, gaps: [], at, position })
          }
        }
      } else if (type === 'ReportsRequested') {
        this.requests.push({ revision, at: at + (clockLagMs ?? 0) })
      } else if (type === 'RunReported') {
        const run = data as ReportedRun
        this.applyReport(addEarlierReport({ ...run, clockLagMs }, this.findReportedUntil(run.id)), position)
      } else {
        const { id, seen, waitingSince, signedRange, evidence } = data as Heartbeat
        const previous = this.reports.get(id)
        if (previous && previous.position < position) {
          this.applyReport(
            { ...previous.run, until: at, seen, waitingSince, signedRange, evidence, goneAt: undefined, clockLagMs },
            position,
          )
        } else if (previous) {
          this.reports.set(id, { ...previous, run: addEarlierReport(previous.run, at) })
        }
      }
    }
    if (statements.length > 0) {
      this.storedStatements = [...this.storedStatements, ...statements]
    }
    if (outageRecords.length > 0) {
      this.storedOutages = mergeOutageRecords([...this.storedOutages, ...outageRecords])
    }
  }

  private applyReport(run: ReportedRun, position: bigint): void {
    this.reports.set(run.id, { run, position })
    if (run.evidence) {
      this.evidenceByInstance.set(run.instance, run.evidence)
    }
    for (const proof of run.proofs ?? []) {
      this.storedProofs.add(proof)
    }
  }
}

/** Also writes the coverage records. A write becomes visible with the next `refresh`. */
export class CoverageLog extends CoverageReader<EventStore> {
  /** Records the state of a run, as a heartbeat if the run only continues. */
  async recordRun({ askedAt: _askedAt, clockLagMs: _clockLagMs, ...run }: ReportedRun): Promise<void> {
    const recorded = this.findRun(run.id)
    const continues = recorded?.startedAt === run.startedAt && recorded.cleanStop === undefined && run.cleanStop === undefined
    if (continues && !run.proofs?.length) {
      const { id, seen, waitingSince, signedRange, evidence } = run
      const heartbeat: Heartbeat = { id, seen, waitingSince, signedRange, evidence }
      await this.append(heartbeatStream, 'RunContinued', heartbeat, run.until)
    } else {
      await this.append(coverageStream, 'RunReported', run)
    }
  }

  async recordGap(gap: GapSpan): Promise<void> {
    await this.append(coverageStream, 'GapObserved', toStoredGap(gap))
  }

  async recordResolution(period: TimeSpan, resolvedGaps: readonly GapSpan[]): Promise<void> {
    const gaps = resolvedGaps.map(({ from, to, cause }) => ({ from, to, cause }))
    await this.append(coverageStream, 'GapObserved', {
      ...period,
      cause: 'resolved',
      actualCause: 'resolved',
      gaps,
    } satisfies StoredResolution)
  }

  async recordReopening({ from, to, cause }: GapSpan): Promise<void> {
    const record: StoredResolution = { from, to, cause: 'resolved', actualCause: 'resolved', gaps: [], reopenedGaps: [{ from, to, cause }] }
    await this.append(coverageStream, 'GapObserved', record)
  }

  async recordOutage({ from, to, ...outage }: Outage): Promise<void> {
    await this.append(coverageStream, 'GapObserved', { ...toStoredGap({ from, to, cause: 'not-arriving' }), outage })
  }

  /**
   * Records that the time until `to` was lost.
   * @param from Default: it follows from the last reports in this store. Without reports, that time is unknown anyway.
   */
  async recordRestore(to: number, from = findStartOfLoss(this.runs)): Promise<void> {
    if (from !== undefined && from < to) {
      await this.recordGap({ from, to, cause: 'restored' })
    }
  }

  /** Asks all instances to report now. Returns the value that `seen` reaches in their reports. */
  requestReports(): Promise<number> {
    return this.append(coverageStream, 'ReportsRequested', {})
  }

  private async append(stream: string, type: string, data: object, at = this.now()): Promise<number> {
    const result = await this.store.append(stream, [createNonRoomEvent(type, data as JsonObject, new Date(at).toISOString())], 'any')
    return result.ok ? result.revision : result.actual
  }
}
