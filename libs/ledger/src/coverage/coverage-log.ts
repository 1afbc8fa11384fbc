import { KeyedMutex } from '#async'
import { findStartOfLoss, type GapSpan, type InstanceRun } from '#room'
import { createNonRoomEvent, type EventLog, type EventStore, type JsonObject, type RecordedEvent } from '#store'
import { coverageStream, heartbeatStream } from '../streams.js'

export type ReportedRun = InstanceRun & {
  /** The last request for reports that the instance had read when it reported, as a revision of the `coverage` stream. */
  readonly seen: number
}

type Heartbeat = Pick<ReportedRun, 'id' | 'seen' | 'waitingSince'>

/**
 * Reads the coverage records. The stream `coverage` has the rare ones, and is cached in full. The stream `instances` has the
 * heartbeats, of which only the newest are ever read. All methods that use the store throw StoreUnavailableError.
 */
export class CoverageReader<Store extends EventLog = EventLog> {
  private readonly mutex = new KeyedMutex()
  private readonly reports = new Map<string, { readonly run: ReportedRun; readonly position: bigint }>()
  private readonly lastEvents = new Map<string, RecordedEvent>()
  private requests: { readonly revision: number; readonly at: number }[] = []
  private gaps: GapSpan[] = []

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

  get lastRequest(): number {
    return this.requests.at(-1)?.revision ?? -1
  }

  findRun(id: string): ReportedRun | undefined {
    return this.reports.get(id)?.run
  }

  hasReportAfter(position: bigint): boolean {
    return this.reports.values().some((report) => report.position > position)
  }

  /** Reads the new records, or all of them if the store was restored. */
  refresh(): Promise<void> {
    return this.mutex.runExclusive(coverageStream, async () => {
      // Heartbeats are read first, so that the run of each is known.
      const heartbeats = this.lastEvents.has(coverageStream) ? await this.readNewEvents(heartbeatStream) : undefined
      const records = heartbeats && (await this.readNewEvents(coverageStream))
      if (heartbeats && records) {
        this.apply([...records, ...heartbeats])
      } else {
        await this.load()
      }
    })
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

  private apply(events: readonly RecordedEvent[]): void {
    for (const event of events) {
      const { stream, type, data, position, revision } = event
      const at = Date.parse(String(event.metadata['recordedAt']))
      this.lastEvents.set(stream, event)
      if (type === 'GapObserved') {
        this.gaps.push(data as GapSpan)
      } else if (type === 'ReportsRequested') {
        this.requests.push({ revision, at })
      } else if (type === 'RunReported') {
        const run = data as ReportedRun
        // Another instance can close a run as abandoned without having seen its newest heartbeat, which would then seem lost.
        const reportedUntil = run.cleanStop === false ? this.findRun(run.id)?.until : undefined
        this.reports.set(run.id, { run: { ...run, until: Math.max(run.until, reportedUntil ?? -Infinity) }, position })
      } else {
        const { id, seen, waitingSince } = data as Heartbeat
        const previous = this.reports.get(id)
        if (previous && previous.position < position) {
          this.reports.set(id, { run: { ...previous.run, until: at, seen, waitingSince }, position })
        } else if (previous?.run.cleanStop === false && previous.run.until < at) {
          this.reports.set(id, { ...previous, run: { ...previous.run, until: at } })
        }
      }
    }
  }
}

/** Also writes the coverage records. A write becomes visible with the next `refresh`. */
export class CoverageLog extends CoverageReader<EventStore> {
  /** Records the state of a run, as a heartbeat if the run only continues. */
  async recordRun({ askedAt: _askedAt, ...run }: ReportedRun): Promise<void> {
    const recorded = this.findRun(run.id)
    if (recorded?.startedAt === run.startedAt && recorded.cleanStop === undefined && run.cleanStop === undefined) {
      const heartbeat: Heartbeat = { id: run.id, seen: run.seen, waitingSince: run.waitingSince }
      await this.append(heartbeatStream, 'RunContinued', heartbeat, run.until)
    } else {
      await this.append(coverageStream, 'RunReported', run)
    }
  }

  async recordGap(gap: GapSpan): Promise<void> {
    await this.append(coverageStream, 'GapObserved', gap)
  }

  /** Records that the time from the last reports in this store until `to` was lost. Without reports, that time is unknown anyway. */
  async recordRestore(to: number): Promise<void> {
    const from = findStartOfLoss(this.runs)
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
