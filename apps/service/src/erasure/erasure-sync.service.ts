import { setTimeout as delay } from 'node:timers/promises'
import { Inject, Injectable } from '@nestjs/common'
import { msUntilNextSecond, PeriodicTask, singleFlight, withTimeout, type Deadline } from '#async'
import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import type { Projector } from '#index/projectors'
import { erasureJournalStream } from '#ledger'
import type { Continuity } from '#ledger/continuity'
import { Coverage } from '#ledger/coverage'
import { LOGGER, type Logger } from '#platform'
import { markErrorAsSensitive, StoreUnavailableError, StreamPoller, type EventStore } from '#store'
import { ReceivedCallbackLog } from '../callbacks/monitoring/received-callback-log.js'
import { AUDIT_LOG, CONNECTION_CONTINUITY, EVENT_STORE, ROOM_INDEX } from '../infrastructure/tokens.js'

/** If the last poll for erasures is older than this, an incoming request triggers a new poll. */
const pollValidForMs = 2_000
/** How long a request waits for the erasure poll. After that, only a query that can contain personal data keeps waiting. */
const pollTimeoutMs = 1_000
/** An erasure gives the other instances this long to poll, so an older poll may have missed a finished erasure. */
const maxPollAgeMs = pollValidForMs + pollTimeoutMs
/** An erasure fails, and is retried, if the read models make no progress for this long. */
const stallTimeoutMs = 30_000
/** An erasure is considered complete when no events have been rewritten for this long. */
const quietPeriodMs = 10_000

type ReadModel = Pick<Projector, 'rewrite' | 'rebuild' | 'compact'>

/**
 * Applies erasures made by other instances that share the same EventStoreDB. Every instance polls the store for rewritten events, and
 * delays requests until its read models have caught up. The instance that performs an erasure responds only after the others have had time
 * to poll.
 *
 * With SQLite there is only one instance, and this service stays idle.
 */
@Injectable()
export class ErasureSync {
  private readonly readModels: readonly (RoomIndex | AuditLog)[]
  /** True if the read models were empty at startup, in which case they cannot contain previously erased data. */
  private readonly startedEmpty: boolean
  private readonly poller: StreamPoller
  private readonly pollTask: PeriodicTask
  private onPoll: () => Promise<void> = async () => undefined
  private onErasureApplied: () => void = () => undefined

  /** The log position of the most recent event rewrite (caused by an erasure) that this instance has seen. */
  private lastRewrite = -1n
  private lastPolledAt = performance.now()
  private isStoreUnavailable = false
  /** Shared by the waiting queries, so that polls do not pile up during an outage. */
  private readonly runOverduePoll = singleFlight(() => this.poll())
  private isCatchingUp = false
  private caughtUp = Promise.resolve()
  /** When this instance last detected an erasure. Reset to undefined once compaction has removed the erased data from its disk. */
  private uncompactedSince: number | undefined

  constructor(
    @Inject(EVENT_STORE) private readonly store: EventStore,
    @Inject(ROOM_INDEX) roomIndex: RoomIndex,
    @Inject(AUDIT_LOG) auditLog: AuditLog,
    @Inject(LOGGER) logger: Logger,
    @Inject(CONNECTION_CONTINUITY) private readonly continuity: Continuity,
    private readonly receivedCallbacks: ReceivedCallbackLog,
    private readonly coverage: Coverage,
  ) {
    store.invalidation.subscribe(() => receivedCallbacks.forgetRooms())
    this.readModels = [roomIndex, auditLog]
    this.startedEmpty = roomIndex.status().position < 0n
    this.poller = new StreamPoller(store, [erasureJournalStream])
    this.pollTask = new PeriodicTask({
      intervalMs: msUntilNextSecond,
      run: (signal) => this.pollAndCompact(signal),
      onError: (err) =>
        logger.error(
          { context: 'erasure', err: markErrorAsSensitive(err) },
          'Could not remove erased data from the read-model databases. Retrying.',
        ),
    })
  }

  get isEnabled(): boolean {
    return this.store.isShared
  }

  /**
   * Returns the read models to update when this instance erases data. On EventStoreDB, each instance finds and applies erasures by polling
   * the log. The result is then a single placeholder, which only waits until the poller has applied the erasure.
   */
  get readModelsToRewrite(): readonly ReadModel[] {
    if (!this.isEnabled) {
      return this.readModels
    }
    const wait = (): Promise<void> => this.waitForAllInstances()
    return [{ rewrite: wait, rebuild: wait, compact: () => this.compact() }]
  }

  /**
   * Polls once, and then in the background. Call it before the service accepts requests.
   * @param onErasureApplied Called after the caches have been cleared for a newly found erasure.
   * @param onPoll Reads what other instances have written to the erasure journal, as part of each poll.
   * @throws StoreUnavailableError
   */
  async start(onErasureApplied: () => void, onPoll = this.onPoll): Promise<void> {
    if (!this.isEnabled) {
      return
    }
    this.onPoll = onPoll
    this.onErasureApplied = onErasureApplied
    if (this.startedEmpty) {
      this.lastRewrite = await this.store.syncRewrites()
    }
    await this.poll()
    this.pollTask.start()
  }

  /** Waits until every other instance has either polled, or will poll before it responds to a request. */
  async waitForOtherInstances(): Promise<void> {
    if (this.isEnabled) {
      await delay(pollValidForMs)
    }
  }

  /** Stops polling. It does not wait for a poll in flight, because the store may be unavailable. */
  stop(): void {
    void this.pollTask.stop()
  }

  /** Waits until this instance has applied all erasures. Returns false if some erasures are still not applied at the deadline. */
  async waitUntilCurrent(deadline: Deadline): Promise<boolean> {
    if (!this.isStoreUnavailable && performance.now() - this.lastPolledAt > pollValidForMs) {
      const pollSucceeded = this.poll().then(
        () => true,
        () => false,
      )
      this.isStoreUnavailable = !(await withTimeout(pollTimeoutMs, () => pollSucceeded, { fallback: false }))
    }
    // A poll also times out while it loads a backlog of rewrites, and it can fail halfway through one.
    if (this.isStoreUnavailable && this.store.getNewestSeenRewrite() > this.lastRewrite) {
      return false
    }
    return !this.isCatchingUp || withTimeout(deadline.remainingMs, () => this.caughtUp.then(() => true), { fallback: false })
  }

  /**
   * Rejects a query while this instance is cut off from the store. The query would otherwise wait for the store, or serve data that another
   * instance has erased meanwhile.
   * @param route.readsIndex True for a list, which a sole instance can still serve.
   * @param route.worksWithoutStore True for the callback report, which then omits its room IDs instead of failing.
   * @throws StoreUnavailableError
   */
  async assertRecentPoll(deadline: Deadline, { readsIndex = false, worksWithoutStore = false } = {}): Promise<void> {
    const oldestValidPoll = performance.now() - maxPollAgeMs
    if (!this.isEnabled || this.lastPolledAt >= oldestValidPoll || (readsIndex && this.isOnlyInstance)) {
      return
    }
    if (worksWithoutStore) {
      this.receivedCallbacks.forgetRooms()
      return
    }
    // The poll in flight may have begun during an outage that is just ending, and then another one is needed.
    do {
      await withTimeout(deadline.remainingMs, this.runOverduePoll, { fallback: undefined })
    } while (this.lastPolledAt < oldestValidPoll && !deadline.hasPassed)
    if (this.lastPolledAt < oldestValidPoll || !(await this.waitUntilCurrent(deadline))) {
      throw new StoreUnavailableError('This instance cannot read the latest events from EventStoreDB')
    }
  }

  /** True if the last poll failed, and there is no other instance that could still reach the store. */
  get isAloneInOutage(): boolean {
    return this.isStoreUnavailable && this.isOnlyInstance
  }

  /** True if no other instance has ever used the ledger. An instance last seen as stopped may have restarted and erased data since. */
  private get isOnlyInstance(): boolean {
    return new Set(this.coverage.runs.map(({ instance }) => instance)).size <= 1
  }

  private async pollAndCompact(signal: AbortSignal): Promise<void> {
    const startedAt = performance.now()
    try {
      await this.poller.readIfChanged(async () => {
        // After a restore of the server, the poll drops the erasures that were lost.
        await this.continuity.askWitnesses()
        await this.poll()
      })
      this.recordPoll(startedAt)
    } catch {
      this.isStoreUnavailable = true
    }
    if (!signal.aborted && this.uncompactedSince !== undefined && performance.now() - this.uncompactedSince > quietPeriodMs) {
      await this.compact()
    }
  }

  private async poll(): Promise<void> {
    const startedAt = performance.now()
    const position = await this.store.syncRewrites()
    // The position moves backward if the server was restored.
    if (position !== this.lastRewrite) {
      this.lastRewrite = position
      this.uncompactedSince = performance.now()
      this.isCatchingUp = true
      this.caughtUp = this.catchUpTo(position)
    }
    await this.onPoll()
    this.recordPoll(startedAt)
  }

  private recordPoll(startedAt: number): void {
    this.lastPolledAt = Math.max(this.lastPolledAt, startedAt)
    this.isStoreUnavailable = false
  }

  private async catchUpTo(position: bigint): Promise<void> {
    await Promise.all(this.readModels.map((readModel) => readModel.waitFor(position)))
    this.onErasureApplied()
    if (position === this.lastRewrite) {
      this.isCatchingUp = false
    }
  }

  private async waitForAllInstances(): Promise<void> {
    await delay(maxPollAgeMs)
    await this.poll()
    await this.waitForReadModels()
  }

  /**
   * Waits until the read models have applied the erasure. There is no overall timeout, because a rebuild can take a long time.
   * @throws StoreUnavailableError if the read models stop making progress.
   */
  private async waitForReadModels(): Promise<void> {
    const getProgress = (): string =>
      this.readModels
        .map((readModel) => readModel.status().position)
        .filter((position) => position < this.lastRewrite)
        .join()
    const caughtUp = this.caughtUp.then(() => true)
    let progress = getProgress()
    while (!(await withTimeout(stallTimeoutMs, () => caughtUp, { fallback: false }))) {
      if (getProgress() === progress) {
        throw new StoreUnavailableError('The read models have stopped following the log. See /health/ready for the cause')
      }
      progress = getProgress()
    }
  }

  /** Removes the erased events from the read models' files. */
  private async compact(): Promise<void> {
    await this.poll()
    await this.waitForReadModels()
    const compactedUpTo = this.lastRewrite
    for (const readModel of this.readModels) {
      await readModel.compact()
    }
    // Clear `uncompactedSince` only after compaction succeeds, so that the next poll retries after a failure.
    if (this.lastRewrite === compactedUpTo) {
      this.uncompactedSince = undefined
    }
  }
}
