import { getRoomIdOfStream } from '#room'
import { StreamDeleted, type EventStore, type RecordedEvent } from '#store'
import { createAccessLog } from '../auditing/access-log.js'
import { ignoreAccessDenied } from '../common/access-denied.js'
import type { EnvelopeContext } from '../common/envelope.js'
import type { RewriteJournal } from '../rewrite/rewrite-journal.js'
import { ErasureRecorder } from '../rewrite/erasure-recorder.js'
import { getDefaultMentionPolicy, type MentionPolicy, type PendingErasure } from '../rewrite/journal-entries.js'
import type { RewriteWork } from '../rewrite/rewrite-runner.js'
import { containsAccount } from '../stored-events/replace-word.js'
import type { ErasureHistory } from './erasure-history.js'
import type { ErasurePlan, ErasurePlanner } from './erasure-plan.js'
import { planProgressRewrites, replaceAccountInStreams } from './rewrite-account.js'

export interface RunningErasuresDeps {
  readonly store: EventStore
  readonly stamp: EnvelopeContext
  /** Loads the function that converts an event to its cursor in the event feed. */
  readonly loadCursorEncoder: () => Promise<(event: RecordedEvent) => string>
  /** Runs the task with all deliveries paused, so that none of them saves its progress meanwhile. */
  readonly withDeliveriesPaused?: (task: () => Promise<void>) => Promise<void>
  /** Pauses the deliveries of some room streams until the result is disposed of. */
  readonly pauseLanes?: (isAffected: (stream: string) => boolean) => AsyncDisposable
  /** Removes the account from places outside the ledger. Called before the erasure is complete, possibly more than once. */
  readonly onErased?: (account: string, mentions: MentionPolicy) => Promise<void>
}

/** Provides the steps that `RewriteRunner` takes for an erasure in the journal, and keeps their state until the erasure is `done`. */
export class RunningErasures {
  readonly #deps: RunningErasuresDeps
  readonly #journal: RewriteJournal
  readonly #history: ErasureHistory
  readonly #planner: ErasurePlanner
  readonly #recorder: ErasureRecorder
  /** It outlasts a failed attempt, because the saved delivery progress may still have the old room IDs. */
  #lanePause: AsyncDisposable | undefined
  /** The erasures that this process has worked on and that are not `done` yet, with the event IDs that their attempts have assigned. */
  readonly #erasures = new Map<string, { readonly pending: PendingErasure; readonly newIds: Map<string, string> }>()
  /** The accounts that this process is erasing, by erasure ID. An entry is removed once the events are rewritten, before compaction. */
  readonly #accountsInProgress = new Map<string, string>()

  constructor(deps: RunningErasuresDeps, journal: RewriteJournal, history: ErasureHistory, planner: ErasurePlanner) {
    this.#deps = deps
    this.#journal = journal
    this.#history = history
    this.#planner = planner
    this.#recorder = new ErasureRecorder(deps.store, deps.stamp, 'SubjectErased', deps.loadCursorEncoder)
  }

  has(erasureId: string): boolean {
    return this.#erasures.has(erasureId)
  }

  list(): readonly PendingErasure[] {
    return Array.from(this.#erasures.values(), ({ pending }) => pending)
  }

  listAccountsInProgress(): readonly string[] {
    return [...this.#accountsInProgress.values()]
  }

  /** Lists the account as in progress until the result is disposed of. */
  markInProgress(erasureId: string, account: string): Disposable {
    this.#accountsInProgress.set(erasureId, account)
    return { [Symbol.dispose]: () => void this.#accountsInProgress.delete(erasureId) }
  }

  async resumeLanes(): Promise<void> {
    await using _pause = this.#lanePause
    this.#lanePause = undefined
  }

  /** @param plan A resumed erasure has none, and searches the log again. */
  toWork(pending: PendingErasure, plan?: ErasurePlan, onStreamDone?: (stream: string) => void): RewriteWork {
    const { erasureId, position, account, mentions = getDefaultMentionPolicy(account) } = pending
    const newIds = this.#erasures.get(erasureId)?.newIds ?? new Map<string, string>()
    this.#erasures.set(erasureId, { pending, newIds })
    this.#accountsInProgress.set(erasureId, account)
    return {
      erasureId,
      position,
      recorder: this.#recorder,
      requesterId: pending.by.id,
      rewrite: async (job) => {
        const isRenamed = (stream: string): boolean =>
          plan && mentions === 'keep' ? plan.renamedStreams.has(stream) : containsAccount(stream, account)
        this.#lanePause ??= this.#deps.pauseLanes?.((stream) => isRenamed(stream) || stream.includes(pending.alias))
        await this.#fenceAccessLog(pending)
        const cutoff = plan ? position : await job.appendMarker()
        const scan = await this.#planner.scan(pending, plan?.scan)
        const { store, withDeliveriesPaused = (task) => task() } = this.#deps
        const eraser = await replaceAccountInStreams(store, pending, { job, scan, cutoff, newIds, onStreamDone })
        await withDeliveriesPaused(async () => {
          await job.rewritePage(() => planProgressRewrites(store, eraser, cutoff))
          await this.resumeLanes()
        })
        newIds.clear()
      },
      end: async ({ streams, events }, { holdIds }) => {
        const rooms = new Set([...streams].flatMap((stream) => getRoomIdOfStream(stream) ?? [])).size
        await this.#history.add(pending, { rooms, events }, [...holdIds])
        await this.#deps.onErased?.(account, mentions)
        await this.#journal.end(erasureId)
        this.#accountsInProgress.delete(erasureId)
      },
    }
  }

  /** Removes the old events from the disk. Then marks the erasures that are no longer in the journal as done. */
  async compact(compactFiles: () => Promise<unknown>): Promise<void> {
    const recorded = await this.#history.list()
    const pendingIds = new Set((await this.#journal.listPending()).map(({ erasureId }) => erasureId))
    const applied = recorded.filter(({ erasureId }) => !pendingIds.has(erasureId))
    if (applied.some(({ status }) => status === 'running')) {
      await compactFiles()
    }
    for (const { erasureId, status } of applied) {
      this.#erasures.delete(erasureId)
      this.#accountsInProgress.delete(erasureId)
      if (status === 'running') {
        await this.#history.markDone(erasureId)
      }
    }
  }

  /**
   * An instance may have checked an access log entry before the erasure began, and not written it yet. After this entry, that append
   * conflicts, and the instance checks again. Every entry before it is erased.
   */
  async #fenceAccessLog({ erasureId, by: { kind, id } }: PendingErasure): Promise<void> {
    const { store, stamp } = this.#deps
    if (!store.isShared) {
      return
    }
    const path = '/v1/erasures'
    const entry = {
      method: 'POST',
      route: path,
      path,
      query: { erasureId },
      requestId: erasureId,
      requestedBy: { kind, id },
      automatic: true,
    }
    // No instance can write to a deleted or protected stream either.
    await createAccessLog(store, stamp)
      .record(entry)
      .catch((error: unknown) => (error instanceof StreamDeleted ? undefined : ignoreAccessDenied(error)))
  }
}
