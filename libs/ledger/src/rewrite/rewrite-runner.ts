import type { Logger } from 'pino'
import { Backoff, Mutex, PeriodicTask, type BackoffPolicy } from '#async'
import { markErrorAsSensitive, StoreUnavailableError } from '#store'
import type { ErasureRecorder, RewriteCounts } from './erasure-recorder.js'
import type { JournalEntry } from './journal-entries.js'
import { emptyReplacedWebhookSettings } from './replaced-webhook-settings.js'
import { RewriteJob, type RewriteJobDeps } from './rewrite-job.js'

const defaultRetryPolicy: BackoffPolicy = { initialMs: 1_000, maxMs: 60_000 }
export const defaultTakeoverCheckMs = 30_000

export interface RewriteRunnerDeps extends RewriteJobDeps {
  readonly retryPolicy?: BackoffPolicy
  /** Milliseconds between checks for jobs that another instance has abandoned. Default: 30,000. */
  readonly takeoverCheckMs?: number
  readonly logger: Logger
}

/** An erasure or a retention batch that is in the journal. */
export interface RewriteWork extends Pick<JournalEntry, 'erasureId' | 'position'> {
  /** The credential that the erasure records name. */
  readonly requesterId: string
  readonly recorder: ErasureRecorder
  /** Passes the remaining replacements to the job, and registers the events that earlier attempts have rewritten. */
  rewrite(job: RewriteJob): Promise<void>
  /** Marks the work as finished in the journal. */
  end(counts: RewriteCounts, job: RewriteJob): Promise<void>
}

/** What differs between erasure and retention. */
export interface RewritePolicy {
  /** Lists the IDs of the unfinished work of all instances, without searching the log. */
  listUnfinishedIds(): Promise<readonly string[]>
  /** Prepares the unfinished work for another attempt. */
  loadUnfinished(): Promise<readonly RewriteWork[]>
  /** Called in a retry, after the journal's work has finished. It starts the work that had not reached the journal. */
  continueAfterFailure(): Promise<void>
  /** Calls `compactFiles` if finished work has left old data on disk. */
  compact(compactFiles: () => Promise<unknown>): Promise<void>
}

/**
 * Runs erasures and retention batches (docs/adr/021-erasure.md). Every step is safe to repeat, so a retry, the next startup, and another
 * instance all resume in the same way: they run the journal's unfinished work again.
 *
 * A process has one runner. Jobs write back events that they have read, so two at once could undo each other's work.
 */
export class RewriteRunner {
  readonly #deps: RewriteRunnerDeps
  readonly #policies: RewritePolicy[] = []
  readonly #rewriteMutex = new Mutex()
  readonly #compactionMutex = new Mutex()
  readonly #backoff: Backoff
  /** The unfinished jobs that this process has worked on, by erasure ID. */
  readonly #jobs = new Map<string, RewriteJob>()
  #isWatching = false
  #retryTimer: NodeJS.Timeout | undefined
  #lastCompactionError: Error | undefined

  constructor(deps: RewriteRunnerDeps) {
    this.#deps = deps
    this.#backoff = new Backoff(deps.retryPolicy ?? defaultRetryPolicy)
  }

  /** The most recent failure to compact, even if a retry has succeeded since. */
  get lastCompactionError(): Error | undefined {
    return this.#lastCompactionError
  }

  addPolicy(policy: RewritePolicy): void {
    this.#policies.push(policy)
  }

  getJob(erasureId: string): RewriteJob | undefined {
    return this.#jobs.get(erasureId)
  }

  /** Registers a job before it is written to the journal, because a write that fails may still take effect. */
  register(erasureId: string): void {
    this.#jobs.set(erasureId, new RewriteJob(this.#deps, erasureId, false))
  }

  withLock<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#rewriteMutex.runExclusive(task)
  }

  /** Makes one attempt. The caller must hold the lock. @throws StoreUnavailableError */
  async run(work: RewriteWork, { isResumed = false } = {}): Promise<void> {
    const { erasureId, requesterId } = work
    const job = this.#jobs.get(erasureId) ?? new RewriteJob(this.#deps, erasureId, true)
    this.#jobs.set(erasureId, job)
    try {
      // 1. Replace the events.
      job.beginAttempt(work.position)
      await work.rewrite(job)
      job.releaseLocks()

      // 2. Update the read models. This comes before the records, because subscribers reread the events as soon as they receive one.
      job.phase = 'indexing'
      await job.updateReadModels()

      // 3. Append the records that prove the changes.
      job.phase = 'recording'
      const counts = await work.recorder.record(job, { erasureId, requesterId, isResumed })

      // 4. Close the journal entry.
      await work.end(counts, job)
      this.#jobs.delete(erasureId)
    } finally {
      job.phase = 'waiting'
    }
  }

  /** The caller must hold the lock. @throws StoreUnavailableError */
  async finishUnfinished(): Promise<void> {
    await this.#deps.store.syncRewrites()
    for (const policy of this.#policies) {
      for (const work of await policy.loadUnfinished()) {
        await this.run(work, { isResumed: true })
      }
    }
    this.#jobs.forEach((job) => job.releaseLocks())
    this.#jobs.clear()
    await this.emptyReplacedSettings()
  }

  /** The caller must hold the lock. A failure must not stop a startup, and the next startup, erasure, or change tries again. */
  async emptyReplacedSettings(): Promise<void> {
    await emptyReplacedWebhookSettings(this.#deps.store).catch((error: unknown) =>
      this.#deps.logger.warn({ err: markErrorAsSensitive(error) }, 'Could not remove the former settings of webhooks from the store yet'),
    )
  }

  /** Finishes the work that a crash has interrupted, and starts watching other instances. @throws StoreUnavailableError */
  async resume(): Promise<void> {
    await this.withLock(() => this.finishUnfinished())
    this.compactInBackground()
    if (this.#deps.store.isShared && !this.#isWatching) {
      this.#isWatching = true
      this.#watchForAbandonedWork()
    }
  }

  compactInBackground(): void {
    Promise.all(this.#policies.map((policy) => this.#compact(policy))).catch((error: unknown) => this.scheduleRetry(error))
  }

  waitForCompaction(): Promise<void> {
    return this.#compactionMutex.runExclusive(async () => undefined)
  }

  scheduleRetry(failure: unknown): void {
    const { shutdownSignal, logger } = this.#deps
    if (shutdownSignal?.aborted || this.#retryTimer) {
      return
    }
    const delayMs = this.#backoff.next()
    logger.error(
      { err: markErrorAsSensitive(failure) },
      `Could not complete an erasure or a retention run. Retrying in ${delayMs / 1000} s`,
    )
    this.#retryTimer = setTimeout(() => {
      this.#retryTimer = undefined
      if (!shutdownSignal?.aborted) {
        void this.#retry()
      }
    }, delayMs).unref()
  }

  #compact(policy: RewritePolicy): Promise<void> {
    const { store, derivedFiles } = this.#deps
    // Compact one file at a time, because each checks the free disk space only for itself.
    const compactFiles = async (): Promise<void> => {
      try {
        for (const file of derivedFiles) {
          await file.compact()
        }
      } finally {
        // This can free the space that a read model lacked.
        await store.compact()
      }
    }
    return this.#compactionMutex.runExclusive(async () => {
      try {
        await policy.compact(compactFiles)
      } catch (error) {
        this.#lastCompactionError = markErrorAsSensitive(error)
        throw error
      }
    })
  }

  async #retry(): Promise<void> {
    try {
      await this.withLock(() => this.finishUnfinished())
      // A retention run that is long, or fails again, must not keep an erasure from finishing.
      await Promise.all(this.#policies.map((policy) => policy.continueAfterFailure().then(() => this.#compact(policy))))
      this.#backoff.reset()
    } catch (error) {
      this.scheduleRetry(error)
    }
  }

  /** Takes over work that is unfinished at two consecutive checks, if no event was rewritten between them. */
  #watchForAbandonedWork(): void {
    const { store, takeoverCheckMs = defaultTakeoverCheckMs, shutdownSignal, logger } = this.#deps
    let previous = { ids: [] as readonly string[], lastRewrite: -1n }
    const check = new PeriodicTask({
      intervalMs: takeoverCheckMs,
      run: async () => {
        const lastRewrite = await store.syncRewrites()
        const ids = await Promise.all(this.#policies.map((policy) => policy.listUnfinishedIds()))
        const current = { lastRewrite, ids: ids.flat() }
        const isStalled = current.lastRewrite === previous.lastRewrite && current.ids.some((id) => previous.ids.includes(id))
        previous = current
        if (isStalled) {
          await this.#retry()
        }
      },
      onError: (error) => {
        // Ignore store outages. The health checks already report them, and the next check tries again.
        if (!(error instanceof StoreUnavailableError)) {
          logger.error({ err: markErrorAsSensitive(error) }, 'Could not check for abandoned erasures and retention batches')
        }
      },
    })
    check.start()
    shutdownSignal?.addEventListener('abort', () => void check.stop())
  }
}
