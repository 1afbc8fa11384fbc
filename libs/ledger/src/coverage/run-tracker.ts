import { randomBytes } from 'node:crypto'
import { hostname, uptime } from 'node:os'
import type { Logger } from 'pino'
import { PeriodicTask } from '#async'
import { mergeSpans, type GapSpan, type InstanceRun, type TimeSpan } from '#room'
import { StateFile } from '../common/state-file.js'
import type { Inbox } from '../inbox/inbox.js'
import { ArrivalNotes } from './arrival-notes.js'
import { getInstancePath, readInstanceFile, type InstanceState } from './instance-file.js'
import { SeenSignatures } from './signatures.js'

export interface RunTrackerDeps {
  readonly dataDir: string
  readonly inbox: Pick<Inbox, 'backlog'>
  /** Returns Unix milliseconds. */
  readonly now: () => number
  /** Returns the milliseconds since the machine booted. Unlike `performance.now()`, that includes the time that it was suspended. */
  readonly steadyNow?: () => number
  readonly hasBuiltInSandbox?: boolean
  /** True if a socket or a proxy holds callbacks while this process is stopped. */
  readonly hasCallbackHolder: boolean
  /** See `InstanceRun.socketId`. */
  readonly socketId?: string | undefined
  readonly logger: Logger
}

const saveIntervalMs = 10_000
/** A process that was paused for this long has not accepted callbacks in the meantime. */
const maxPauseMs = 30_000
/** If the clock gains more than this after a doubtful start, it has been set. */
const maxClockDriftMs = 30_000
/** A rejected callback was sent up to this long ago, because it may have waited for the store. */
const rejectionLeadMs = 30_000

const createId = (): string => randomBytes(6).toString('hex')

/**
 * Tracks when this instance accepts callbacks. Each unbroken period is a run. The tracker uses a file in `DATA_DIR`, so it works without
 * the store, and survives a crash.
 */
export class RunTracker {
  readonly arrival: ArrivalNotes
  private readonly state: InstanceState
  private readonly signatures = new SeenSignatures()
  private readonly file: StateFile
  private readonly saveTask = new PeriodicTask({ intervalMs: saveIntervalMs, run: () => this.save(), onError: () => undefined })
  private readonly steadyNow: () => number
  private lastSteadyTime = 0
  /** True if the clock was behind the previous run when this one began, as on a machine that has not set its clock yet. */
  private isStartDoubtful = false

  constructor(private readonly deps: RunTrackerDeps) {
    this.file = new StateFile(getInstancePath(deps.dataDir), deps.logger)
    this.steadyNow = deps.steadyNow ?? (() => uptime() * 1000)
    this.state = readInstanceFile(deps.dataDir) ?? { instance: createId(), runs: [], rejections: [] }
    this.state.arrival ??= { evidence: {}, proofs: [], faultsSince: {}, outages: [], refusals: [] }
    this.arrival = new ArrivalNotes(this.state.arrival)
    this.updateOpenRun({ cleanStop: false })
  }

  get instance(): string {
    return this.state.instance
  }

  get hasBuiltInSandbox(): boolean {
    return this.deps.hasBuiltInSandbox === true
  }

  /** When the latest run began. */
  get startedAt(): number {
    return this.state.runs.at(-1)?.startedAt ?? this.deps.now()
  }

  get rejections(): readonly GapSpan[] {
    return this.state.rejections
  }

  /** When the oldest callback in the inbox was received. */
  get waitingSince(): number | undefined {
    const { oldestReceivedAt } = this.deps.inbox.backlog
    return oldestReceivedAt === null ? undefined : Date.parse(oldestReceivedAt)
  }

  /** Call this when the port has opened. */
  async open(): Promise<void> {
    if (!this.openRun) {
      this.beginRun()
      this.saveTask.start()
      await this.save()
    }
  }

  /** Call this just before the port closes. */
  async close(): Promise<void> {
    if (this.openRun) {
      this.extendRun()
      this.updateOpenRun({ cleanStop: true })
      await Promise.all([this.saveTask.stop(), this.save()])
    }
  }

  /** Notes that the instance could not take an authentic callback, by default at this moment. */
  recordRejection(span = this.getRejectionSpan()): void {
    this.state.rejections = mergeSpans<GapSpan>([...this.state.rejections, { ...span, cause: 'rejecting' }])
  }

  /** Notes a request with a valid signature. A refusal becomes a gap only once `CallbackArrival` has ruled out a replay. */
  recordSignature(signedAt: number, { isRefused = false } = {}): void {
    const run = this.openRun
    if (!run || !this.signatures.add(signedAt)) {
      return
    }
    const times = [...(run.signedRange ?? []), signedAt]
    this.updateOpenRun({ signedRange: [Math.min(...times), Math.max(...times)] })
    if (isRefused) {
      this.arrival.noteRefusal({ ...this.getRejectionSpan(), runId: run.id, signedAt })
    }
  }

  /** Returns the state as of now. */
  takeSnapshot(): Readonly<InstanceState> {
    this.extendRun()
    return { ...this.state }
  }

  /** Forgets the parts of a snapshot that the store has taken. */
  async markReported({ runs, rejections }: Readonly<InstanceState>): Promise<void> {
    const { id, until } = runs.at(-1)!
    this.state.lastReport = { id, until }
    this.state.runs = this.state.runs.slice(runs.length - 1)
    this.state.rejections = this.state.rejections.filter((rejection) => !rejections.includes(rejection))
    await this.save()
  }

  /** Gives up the claim to have covered the time before `time`, because the store has lost it. */
  forgetBefore(time: number): void {
    this.extendRun()
    this.state.lastReport = undefined
    this.state.runs = this.state.runs
      .filter(({ until }) => until >= time)
      .map((run) => ({ ...run, id: createId(), startedAt: Math.max(run.startedAt, time) }))
  }

  /** Never rejects. If the file stays behind, the gap after a crash is only longer. */
  save(): Promise<void> {
    return this.file.save(() => JSON.stringify(this.takeSnapshot()))
  }

  private get openRun(): InstanceRun | undefined {
    const run = this.state.runs.at(-1)
    return run?.cleanStop === undefined ? run : undefined
  }

  private getRejectionSpan(): TimeSpan {
    const now = this.deps.now()
    return { from: Math.max(now - rejectionLeadMs, Math.min(now, this.startedAt)), to: now + 1 }
  }

  private beginRun(): void {
    const now = this.deps.now()
    this.lastSteadyTime = this.steadyNow()
    this.isStartDoubtful = this.state.runs.some(({ until }) => until > now)
    const run = { id: createId(), instance: this.instance, host: hostname(), startedAt: now, until: now, signedRange: [] }
    const { hasCallbackHolder, socketId } = this.deps
    const machine = { uptimeMs: Math.round(this.lastSteadyTime), onKubernetes: !hasCallbackHolder || undefined, socketId }
    this.state.runs = [...this.state.runs, { ...run, ...machine, withSandbox: this.hasBuiltInSandbox || undefined }]
  }

  /** Moves the end of the open run to now, unless the process was paused in between. */
  private extendRun(): void {
    const run = this.openRun
    if (!run) {
      return
    }
    const now = this.deps.now()
    const elapsedMs = this.steadyNow() - this.lastSteadyTime
    this.lastSteadyTime += elapsedMs
    if (elapsedMs > maxPauseMs) {
      this.beginRunAfterPause()
    } else {
      this.updateOpenRun({ until: now, startedAt: this.getCorrectedStart(run, now, elapsedMs) })
    }
  }

  /** Ends the open run where it was last extended, as a crash would, so that no run covers the pause. */
  private beginRunAfterPause(): void {
    this.updateOpenRun({ cleanStop: false })
    this.beginRun()
  }

  /**
   * Returns the run's start, moved with the clock if that has been corrected. Otherwise, the run would cover earlier outages, or begin in
   * the future.
   * @param elapsedMs The time that has really passed since `until`.
   */
  private getCorrectedStart({ startedAt, until }: InstanceRun, now: number, elapsedMs: number): number {
    const clockJumpMs = Math.round(now - until - elapsedMs)
    const wasSetForward = this.isStartDoubtful && clockJumpMs > maxClockDriftMs
    const wasSetBack = now < startedAt
    return wasSetForward || wasSetBack ? startedAt + clockJumpMs : startedAt
  }

  private updateOpenRun(change: Partial<InstanceRun>): void {
    if (this.openRun) {
      this.state.runs = [...this.state.runs.slice(0, -1), { ...this.openRun, ...change }]
    }
  }
}
