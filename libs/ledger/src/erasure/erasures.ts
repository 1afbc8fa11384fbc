import { randomUUID } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import { markErrorAsSensitive, readFirstOwnEvent } from '#store'
import type { SilentInstance } from '../common/silent-instance.js'
import type { LegalHoldSubject } from '../legal-holds/hold-records.js'
import type { ErasureCounts, ErasureRequest, ErasureSubject, PendingErasure } from '../rewrite/journal-entries.js'
import { erasuresStream } from '../common/streams.js'
import type { CandidateIndex } from './candidate-index.js'
import { describeErasure, ErasureHistory, type RecordedErasure } from './erasure-history.js'
import { RewriteJournal } from '../rewrite/rewrite-journal.js'
import {
  ErasurePlanner,
  findRejection,
  toCounts,
  type ErasurePlannerDeps,
  type ErasurePlan,
  type HoldRejection,
  type PlanRejection,
} from './erasure-plan.js'
import { describePlan, type ErasurePreview } from './erasure-preview.js'
import { RunningErasures, type RunningErasuresDeps } from './running-erasures.js'
import type { RewritePhase } from '../rewrite/rewrite-job.js'
import type { RewriteRunner, RewriteRunnerDeps, RewriteWork } from '../rewrite/rewrite-runner.js'
import { isLoss, type Continuity } from '../continuity/continuity.js'
import { containsAccount } from '../stored-events/replace-word.js'

export type { ErasureCounts, ErasurePreview, ErasureRequest, RecordedErasure }

/** How long to remember an erasure request whose client has not received a successful response, in milliseconds. */
const unconfirmedTtlMs = 3_600_000

export interface AccountErasureServiceDeps extends Pick<RewriteRunnerDeps, 'logger'>, ErasurePlannerDeps, RunningErasuresDeps {
  readonly continuity: Continuity
  /** The account that this service uses to call the vendor. It cannot be erased. */
  readonly adminAccount?: string
  /** Flushes the events that are queued in memory. Storing them after the erasure could reintroduce the account. */
  readonly flushQueuedEvents?: () => Promise<void>
  /** Waits for the other instances to drain their inboxes, and returns those that do not. */
  readonly confirmOtherInboxes?: () => Promise<readonly SilentInstance[]>
}

/** How far a running erasure has come. */
export interface ErasureProgress {
  /** `waiting` means that the erasure is waiting for a retry, or that another instance is running it. */
  readonly phase: RewritePhase
  /** The number of events that have been rewritten. Null if another instance is running the erasure. */
  readonly done: number | null
  readonly total: number
}

type PlaceholderRejection = { readonly refused: 'account-is-placeholder' }

type ErasureResult =
  | RecordedErasure
  | PlanRejection
  | PlaceholderRejection
  | { readonly refused: 'reason-names-account' | 'admin-account' | 'decisions-unconfirmed' }
type RegistrationListener = (erasure: RecordedErasure) => void

const describeRunning = (pending: PendingErasure): RecordedErasure => ({ ...describeErasure(pending), status: 'running' })

/**
 * Removes accounts from all stored data without invalidating any Merkle proof (docs/adr/021-erasure.md). It checks a request and writes it
 * to the journal, and `RewriteRunner` carries it out. Every asynchronous method can throw StoreUnavailableError.
 */
export class AccountErasureService {
  readonly #deps: AccountErasureServiceDeps
  readonly #journal: RewriteJournal
  readonly #history: ErasureHistory
  readonly #planner: ErasurePlanner
  readonly #running: RunningErasures
  readonly #runner: RewriteRunner
  /**
   * Erasure requests that have not had a successful response yet, keyed by account. If the client repeats a request, this cache identifies
   * the erasure even after the account has been removed from the journal. Background retries also use it to start erasures that could not
   * be written to the journal.
   */
  readonly #unconfirmed = new LRUCache<string, ErasureRequest & { readonly erasureId: string }>({
    max: 1_000,
    ttl: unconfirmedTtlMs,
    ttlAutopurge: true,
  })
  #isAnyRecorded = false

  constructor(deps: AccountErasureServiceDeps, runner: RewriteRunner) {
    const { store, stamp } = deps
    this.#deps = deps
    this.#journal = new RewriteJournal(store, stamp.now)
    this.#history = new ErasureHistory(store, stamp)
    this.#planner = new ErasurePlanner({ ...deps, now: stamp.now })
    this.#running = new RunningErasures(deps, this.#journal, this.#history, this.#planner)
    this.#runner = runner
    runner.addPolicy({
      listUnfinishedIds: async () => (await this.list()).filter(({ status }) => status === 'running').map(({ erasureId }) => erasureId),
      loadUnfinished: async () => (await this.#journal.listPending()).map((pending) => this.#toWork(pending)),
      continueAfterFailure: () => this.#runExclusively(() => this.#beginUnconfirmed()),
      compact: (compactFiles) => this.#running.compact(compactFiles),
    })
  }

  /** Returns true if any account has ever been erased. If so, an erasure may be the reason why an account or room cannot be found. */
  isAnyRecorded(): boolean {
    return this.#isAnyRecorded
  }

  /** Returns a test for texts that name an account which any instance is erasing. An erasure skips events that are written while it runs. */
  async loadRunningErasureCheck(): Promise<(text: string) => boolean> {
    const journaled = this.#deps.store.isShared ? await this.#journal.listRunning() : []
    return (text) =>
      [...this.#running.listAccountsInProgress(), ...journaled.map(({ account }) => account)].some(
        (account) => text === account || containsAccount(text, account),
      )
  }

  /** Returns a number that changes whenever any instance begins an erasure. */
  readLastAliasNumber(): Promise<number> {
    return this.#journal.readLastAliasNumber()
  }

  /** Lists all erasures, oldest first. */
  async list(): Promise<readonly RecordedErasure[]> {
    return (await this.listWithProgress()).map(({ progress: _progress, ...erasure }) => erasure)
  }

  /** Like `list`, but a running erasure also has its `progress`. */
  async listWithProgress(): Promise<readonly (RecordedErasure & { readonly progress?: ErasureProgress })[]> {
    // Read the journal first. An erasure is added to the history before it leaves the journal, so reading in this order cannot miss one.
    const allPending = await this.#journal.listPending()
    const recorded = await this.#history.list()
    this.#isAnyRecorded ||= allPending.length > 0 || (await this.#hasRecords())
    const unrecorded = allPending.filter((pending) => !recorded.some(({ erasureId }) => erasureId === pending.erasureId))
    return [
      ...recorded.map((erasure) => {
        const progress = { phase: 'compacting', done: erasure.events, total: erasure.events } as const
        return erasure.status === 'done' ? erasure : { ...erasure, progress }
      }),
      ...unrecorded.map(describeRunning).map((erasure) => ({ ...erasure, progress: this.getProgress(erasure) })),
    ]
  }

  /** Returns the progress of an erasure that is still in the journal. */
  getProgress({ erasureId, events }: RecordedErasure): ErasureProgress {
    const job = this.#runner.getJob(erasureId)
    // Releases up to 0.2.0 did not write the planned counts to the journal.
    const total = events || (job?.done ?? 0)
    return job ? { phase: job.phase, done: Math.min(job.done, total), total } : { phase: 'waiting', done: null, total }
  }

  /**
   * Describes what an erasure would do, without changing anything.
   * @param candidates An index that lists the account. Without it, the whole log is searched.
   */
  async preview(subject: ErasureSubject, candidates?: CandidateIndex): Promise<ErasurePreview | HoldRejection | PlaceholderRejection> {
    if (await this.#isErased(subject.account)) {
      return { refused: 'account-is-placeholder' }
    }
    const plan = await this.#planner.plan(subject, { earlierScan: await candidates?.scan(subject.account) })
    return describePlan(this.#deps.continuity, plan, subject.account === this.#deps.adminAccount)
  }

  /**
   * Erases an account. Resolves when the account ID no longer appears in API responses. Compaction removes the old data from the disk
   * later. If the store fails after the erasure has started, it continues in the background, and repeating the request is safe.
   * @param onRegistered Called as soon as the erasure is in the journal and can no longer be rejected.
   */
  async erase(request: ErasureRequest, onRegistered?: RegistrationListener): Promise<ErasureResult> {
    const result = await this.#eraseWithoutCompaction(request, onRegistered)
    this.#runner.compactInBackground()
    return result
  }

  /**
   * Like `erase` for each request in turn, but it does not search the whole log for each account, and compacts only at the end.
   * @param candidates An index that lists all the accounts.
   * @param onResult Called after each request.
   */
  async eraseAll(
    requests: readonly ErasureRequest[],
    candidates: CandidateIndex,
    onResult?: () => void,
  ): Promise<readonly ErasureResult[]> {
    const results: ErasureResult[] = []
    try {
      for (const request of requests) {
        results.push(await this.#eraseWithoutCompaction(request, undefined, candidates))
        onResult?.()
      }
    } finally {
      this.#runner.compactInBackground()
    }
    return results
  }

  /** Like `erase`, but resolves as soon as the erasure is in the journal. A later failure is logged and retried. */
  eraseInBackground(request: ErasureRequest): Promise<ErasureResult> {
    const registered = Promise.withResolvers<RecordedErasure>()
    return Promise.race([registered.promise, this.erase(request, registered.resolve)])
  }

  /**
   * Returns the ID of a running erasure that changes events which a hold on this subject would cover.
   * @param checkedIds The erasures to skip. This call adds the erasures that it checks.
   */
  async findRunningErasureOf(subject: LegalHoldSubject, checkedIds: Set<string>): Promise<string | undefined> {
    await this.#deps.store.syncRewrites()
    for (const pending of [...(await this.#journal.listPending()), ...this.#running.list()]) {
      if (!checkedIds.has(pending.erasureId) && (await this.#planner.affects(pending, subject))) {
        return pending.erasureId
      }
      checkedIds.add(pending.erasureId)
    }
    return undefined
  }

  /** Finishes the erasures and retention batches that a crash has interrupted. Call this once, before serving queries. */
  async resume(): Promise<void> {
    await this.#runner.resume()
    this.#isAnyRecorded ||= await this.#hasRecords()
  }

  /** Waits until every event that an erasure or retention has rewritten also has its record. Returns false on timeout. */
  waitForRecords(timeoutMs: number): Promise<boolean> {
    return this.#journal.waitUntilIdle(timeoutMs)
  }

  /** Resolves when any running compaction has finished. */
  waitForCompaction(): Promise<void> {
    return this.#runner.waitForCompaction()
  }

  async #eraseWithoutCompaction(
    request: ErasureRequest,
    onRegistered?: RegistrationListener,
    candidates?: CandidateIndex,
  ): Promise<ErasureResult> {
    const { account } = request
    if (await this.#isErased(account)) {
      return { refused: 'account-is-placeholder' }
    }
    if (containsAccount(request.reason, account)) {
      return { refused: 'reason-names-account' }
    }
    if (account === this.#deps.adminAccount) {
      return { refused: 'admin-account' }
    }
    try {
      const pending = (await this.#journal.listPending()).find((candidate) => candidate.account === account)
      if (pending && pending.mentions === (request.mentions ?? pending.mentions) && this.#running.has(pending.erasureId)) {
        onRegistered?.(describeRunning(pending))
      }
      return await this.#runExclusively(async () => {
        await this.#deps.flushQueuedEvents?.()
        const silentInstances = (await this.#deps.confirmOtherInboxes?.()) ?? []
        const plan = await this.#planner.plan(request, { earlierScan: await candidates?.scan(account) })
        // A repeated request needs a new erasure only if the account has appeared in new events.
        const earlierId = pending?.erasureId ?? this.#unconfirmed.get(account)?.erasureId
        const repeated = earlierId !== undefined && plan.events === 0 ? await this.#find(earlierId) : undefined
        const erasure = repeated ?? (await this.#begin({ ...request, silentInstances, erasureId: randomUUID() }, plan, onRegistered))
        this.#unconfirmed.delete(account)
        return erasure
      })
    } catch (error) {
      this.#runner.scheduleRetry(error)
      throw markErrorAsSensitive(error)
    }
  }

  /**
   * True for a placeholder, or its bot's. Erasing one would give a person two numbers. That is allowed only after an erasure by 0.1.0, which
   * counted no mentions, and kept the names and covers of the account's rooms.
   */
  async #isErased(account: string): Promise<boolean> {
    return /^(live_obs_)?erased:\d+$/.test(account) && (await this.list()).every(({ mentions }) => mentions !== undefined)
  }

  async #hasRecords(): Promise<boolean> {
    return (await readFirstOwnEvent(this.#deps.store, erasuresStream)) !== undefined
  }

  async #find(erasureId: string): Promise<RecordedErasure | undefined> {
    return (await this.list()).find((erasure) => erasure.erasureId === erasureId)
  }

  /** Runs a task once no other erasure or retention batch is unfinished. */
  #runExclusively<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#runner.withLock(async () => {
      await this.#runner.finishUnfinished()
      // Another instance may have finished the erasure that failed here.
      await this.#running.resumeLanes()
      return task()
    })
  }

  async #begin(
    { erasureId, ...request }: ErasureRequest & { readonly erasureId: string },
    plan: ErasurePlan,
    onRegistered?: RegistrationListener,
  ): Promise<ErasureResult> {
    // A legal hold that covers the account may have been lost.
    if (isLoss(await this.#deps.continuity.check())) {
      return { refused: 'decisions-unconfirmed' }
    }
    const rejection = findRejection(plan)
    if (rejection) {
      return rejection
    }
    // Planning takes a while, so more events may have been queued.
    await this.#deps.flushQueuedEvents?.()
    this.#unconfirmed.set(request.account, { ...request, erasureId })
    this.#runner.register(erasureId)

    // A callback for a room that is about to be renamed must start a new stream under the old name, so it has to follow the rename.
    using cleanup = new DisposableStack()
    const locks = new Map(plan.renamedStreams.keys().map((stream) => [stream, cleanup.use(this.#deps.store.lockStream(stream))]))

    cleanup.use(this.#running.markInProgress(erasureId, request.account))
    // A request without a choice gets here only if every mention is to be replaced.
    const { mentions = 'replace' } = request
    const pending = await this.#journal.begin(erasureId, {
      ...request,
      mentions,
      mentionCounts: plan.mentions,
      plannedCounts: toCounts(plan),
    })
    const isResumed = pending.erasureId !== erasureId
    const lateRejection = isResumed ? undefined : findRejection(await this.#planner.refresh(request, plan))
    if (lateRejection) {
      await this.#journal.end(erasureId)
      return lateRejection
    }
    const work = this.#toWork(pending, isResumed ? undefined : plan, (stream) => locks.get(stream)?.[Symbol.dispose]())
    onRegistered?.(describeRunning(pending))
    await this.#runner.run(work, { isResumed })
    return (await this.#find(pending.erasureId))!
  }

  /** Starts the erasures that could not be written to the journal earlier. */
  async #beginUnconfirmed(): Promise<void> {
    for (const request of Array.from(this.#unconfirmed.values())) {
      if (await this.#find(request.erasureId)) {
        continue
      }
      if ('refused' in (await this.#begin(request, await this.#planner.plan(request)))) {
        this.#unconfirmed.delete(request.account)
        this.#deps.logger.error(
          { erasureId: request.erasureId },
          `Erasure ${request.erasureId} did not begin, because erasures are paused, or the account is now in use, mentioned, or under a legal hold. Repeat the request to see what blocks it.`,
        )
      }
    }
  }

  #toWork(pending: PendingErasure, plan?: ErasurePlan, onStreamDone?: (stream: string) => void): RewriteWork {
    this.#unconfirmed.set(pending.account, pending)
    this.#isAnyRecorded = true
    return this.#running.toWork(pending, plan, onStreamDone)
  }
}
