import { isSharedStore, type EventLog } from '#store'
import { listUnfinishedRewrites } from '../rewrite/erasure-journal.js'
import { readRetentionPause } from './retention-pause.js'

const maxSilenceDelayMs = 24 * 3_600_000

const resumeHint = 'Place any missing holds, and then call POST /v1/retention/resume.'

export const retentionPauseReasons = {
  restored: `A restore could not carry over the legal holds. ${resumeHint}`,
  'events-lost': `The store has lost events, which may include legal holds. ${resumeHint}`,
  'log-unchecked': 'The log cannot be compared with its checkpoints yet, so a loss of events would go unnoticed.',
  'inbox-backlog': 'The inbox has a backlog of callbacks, which may show that a room is in use or under a hold.',
  'rewrite-unfinished': 'An erasure or an earlier retention batch is unfinished.',
  'instance-silent': 'Another instance is silent, or has a backlog in its inbox.',
  'clock-ahead': "The local clock is more than an hour ahead of the vendor's, or past the expiry of its certificate. Correct the clock.",
}
export type RetentionPauseCause = keyof typeof retentionPauseReasons

/** What the store cannot tell. A probe that is omitted raises no doubt. */
export interface SettledProbes {
  /** Looks for lost events, and pauses retention if it finds any. Returns false if it cannot tell yet. */
  readonly checkForLoss?: () => Promise<boolean>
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
  readonly #probes: SettledProbes
  #waitingFor: RetentionPauseCause | undefined
  /** When a silent instance first delayed the current run. */
  #silenceBeganAt: number | undefined

  constructor(log: EventLog, probes: SettledProbes = {}) {
    this.#log = log
    this.#probes = probes
  }

  /**
   * Returns why nothing may be deleted now, or undefined if the ledger is settled.
   * @param time The time from which a new cutoff was computed. It is compared with the vendor's clock.
   */
  async findDoubt(time?: string): Promise<RetentionPauseCause | undefined> {
    const isChecked = (await this.#probes.checkForLoss?.()) ?? true
    const pause = await readRetentionPause(this.#log)
    this.#waitingFor = pause ? undefined : await this.#findReasonToWait(isChecked, time)
    return pause ?? this.#waitingFor
  }

  /** Like `findDoubt`. @throws NotSettledError */
  async assertSettled(time?: string): Promise<void> {
    const doubt = await this.findDoubt(time)
    if (doubt) {
      throw new NotSettledError(retentionPauseReasons[doubt])
    }
  }

  /** Returns the recorded pause, or else what the last check was waiting for. It runs no probe. */
  async readStatus(): Promise<RetentionPauseCause | undefined> {
    return (await readRetentionPause(this.#log)) ?? this.#waitingFor
  }

  /** Lets silent instances delay the next run again. */
  endRun(): void {
    this.#silenceBeganAt = undefined
  }

  async #findReasonToWait(isChecked: boolean, time: string | undefined): Promise<RetentionPauseCause | undefined> {
    const { isClockAhead, hasSilentInstance, hasInboxBacklog } = this.#probes
    if (time !== undefined && (await isClockAhead?.(Date.parse(time)))) {
      return 'clock-ahead'
    }
    // Instances that share a store each run retention. They change a room in one write, so their batches can overlap.
    if ((await listUnfinishedRewrites(this.#log)).some(({ kind }) => kind === 'erasure' || !isSharedStore(this.#log))) {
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
