import { type EventLog } from '#store'
import { listUnfinishedRewrites } from '../rewrite/rewrite-journal.js'
import { isDefaultScopeConfirmed } from './default-scope.js'

const maxSilenceDelayMs = 24 * 3_600_000

const resumeHint =
  'Retention and erasures wait until you have placed any missing holds, and called POST /v1/retention/resume. Then repeat the missing erasures, and resume each webhook that should still receive events.'

export const retentionPauseReasons = {
  restored: `A restore could not carry over the later decisions, such as legal holds. ${resumeHint}`,
  'events-lost': `The store has lost events, which may include legal holds. ${resumeHint}`,
  'scope-unconfirmed':
    'Without RETENTION_SCOPE, retention also empties stored callbacks and the old broadcasts of room IDs that are still in use, which this ledger may have kept so far. Set RETENTION_SCOPE to all or rooms, or call POST /v1/retention/resume to accept all.',
  'log-unchecked': 'The log cannot be compared with its checkpoints yet, so a loss of events would go unnoticed.',
  'inbox-backlog': 'The inbox has a backlog of callbacks, which may show that a room is in use or under a hold.',
  'rewrite-unfinished': 'An erasure or an earlier retention batch is unfinished.',
  'instance-silent': 'Another instance is silent, or has a backlog in its inbox.',
  'clock-ahead': "The local clock is more than an hour ahead of the vendor's, or past the expiry of its certificate. Correct the clock.",
}
export type RetentionPauseCause = keyof typeof retentionPauseReasons

export interface RetentionPause {
  /** Why retention is not emptying anything. Omitted if nothing holds it up. */
  readonly paused?: string
  /**
   * The same reason as a code. `restored`, `events-lost`, and `scope-unconfirmed` need `POST /v1/retention/resume`, and the others end by
   * themselves. The first two also pause erasures.
   */
  readonly pauseCause?: RetentionPauseCause
  /** True if resuming also accepts `all` as the scope, because `RETENTION_SCOPE` is not set. */
  readonly isScopeUnconfirmed?: true
}

type LossCause = Extract<RetentionPauseCause, 'restored' | 'events-lost'>

/** The part of `Continuity` that retention uses. That class is in a higher layer. */
export interface LossCheck {
  check(options: { readonly canWait: true }): Promise<'intact' | 'unknown' | LossCause>
  readPause(): Promise<LossCause | undefined>
}

/** What the store cannot tell. A probe that is omitted raises no doubt. */
export interface SettledProbes {
  /** True if retention is enabled without `RETENTION_SCOPE`. */
  readonly usesDefaultScope?: boolean
  readonly hasInboxBacklog?: () => boolean
  readonly hasSilentInstance?: () => Promise<boolean>
  /** Returns true if the vendor contradicts this reading of the local clock, in Unix milliseconds. */
  readonly isClockAhead?: (localTime: number) => Promise<boolean>
}

export class NotSettledError extends Error {
  override readonly name = 'NotSettledError'
}

/** The one place that decides whether the ledger knows enough to delete data. Its asynchronous methods can throw StoreUnavailableError. */
export class SettledCheck {
  readonly #log: EventLog
  readonly #continuity: LossCheck
  readonly #probes: SettledProbes
  #waitingFor: RetentionPauseCause | undefined
  /** When a silent instance first delayed the current run. */
  #silenceBeganAt: number | undefined

  constructor(log: EventLog, continuity: LossCheck, probes: SettledProbes = {}) {
    this.#log = log
    this.#continuity = continuity
    this.#probes = probes
  }

  /**
   * Returns why nothing may be deleted now, or undefined if the ledger is settled.
   * @param time The time from which a new cutoff was computed. It is compared with the vendor's clock.
   */
  async findDoubt(time?: string): Promise<RetentionPauseCause | undefined> {
    const verdict = await this.#continuity.check({ canWait: true })
    const [pause] = await this.#listPauses(verdict === 'intact' || verdict === 'unknown' ? undefined : verdict)
    this.#waitingFor = pause ? undefined : await this.#findReasonToWait(verdict === 'intact', time)
    return pause ?? this.#waitingFor
  }

  /** Like `findDoubt`. @throws NotSettledError */
  async assertSettled(time?: string): Promise<void> {
    const doubt = await this.findDoubt(time)
    if (doubt) {
      throw new NotSettledError(retentionPauseReasons[doubt])
    }
  }

  /** Returns the pauses that need an administrator, or else what the last check was waiting for. It runs no probe. */
  async readStatus(): Promise<RetentionPause> {
    const pauses = await this.#listPauses(await this.#continuity.readPause())
    const causes = pauses.length === 0 && this.#waitingFor ? [this.#waitingFor] : pauses
    if (causes.length === 0) {
      return {}
    }
    // One request ends all of these pauses, so the administrator must see them all.
    const paused = causes.map((cause) => retentionPauseReasons[cause]).join(' ')
    return { paused, pauseCause: causes[0]!, ...(causes.includes('scope-unconfirmed') && { isScopeUnconfirmed: true }) }
  }

  /** Lets silent instances delay the next run again. */
  endRun(): void {
    this.#silenceBeganAt = undefined
  }

  async #listPauses(loss: LossCause | undefined): Promise<readonly RetentionPauseCause[]> {
    const pauses: RetentionPauseCause[] = loss ? [loss] : []
    if (this.#probes.usesDefaultScope && !(await isDefaultScopeConfirmed(this.#log))) {
      pauses.push('scope-unconfirmed')
    }
    return pauses
  }

  async #findReasonToWait(isChecked: boolean, time: string | undefined): Promise<RetentionPauseCause | undefined> {
    const { isClockAhead, hasSilentInstance, hasInboxBacklog } = this.#probes
    if (time !== undefined && (await isClockAhead?.(Date.parse(time)))) {
      return 'clock-ahead'
    }
    // Instances that share a store each run retention. They change a room in one write, so their batches can overlap.
    if ((await listUnfinishedRewrites(this.#log)).some(({ kind }) => kind === 'erasure' || !this.#log.isShared)) {
      return 'rewrite-unfinished'
    }
    if (await hasSilentInstance?.()) {
      this.#silenceBeganAt ??= Date.now()
      if (Date.now() - this.#silenceBeganAt < maxSilenceDelayMs) {
        return 'instance-silent'
      }
    }
    if (hasInboxBacklog?.()) {
      return 'inbox-backlog'
    }
    return isChecked ? undefined : 'log-unchecked'
  }
}
