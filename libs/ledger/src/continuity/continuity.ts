import type { EventLog, EventStore } from '#store'
import { hasCausedPause, pauseAfterLoss, readLossPause, type DecisionLossCause } from './pause.js'
import type { CheckOptions, Loss, Witness } from './witness.js'

/** A cause means that nothing irreversible may happen until an administrator confirms. `unknown` means that a witness cannot tell yet. */
export type Verdict = 'intact' | 'unknown' | DecisionLossCause

/** The one place that decides whether the log has lost events. Every method can throw StoreUnavailableError. */
export class Continuity {
  readonly #log: EventLog
  readonly #witnesses: readonly Witness[]
  readonly #recordLoss: (loss: Loss) => Promise<void>

  /** Creates a check that pauses retention, erasures, and webhooks on all instances when it finds a new loss. */
  static pausing(store: EventStore, witnesses: readonly Witness[], now: () => string): Continuity {
    return new Continuity(store, witnesses, async ({ lossId, onRecorded }) => {
      await pauseAfterLoss(store, { cause: 'events-lost', lossId }, now)
      onRecorded?.()
    })
  }

  /** Creates a check that reaches the same verdict, and writes nothing. */
  static readOnly(log: EventLog, witnesses: readonly Witness[]): Continuity {
    return new Continuity(log, witnesses, async () => undefined)
  }

  private constructor(log: EventLog, witnesses: readonly Witness[], recordLoss: (loss: Loss) => Promise<void>) {
    this.#log = log
    this.#witnesses = witnesses
    this.#recordLoss = recordLoss
  }

  async check(options: CheckOptions = {}): Promise<Verdict> {
    const verdict = await this.askWitnesses(options)
    return (await this.readPause()) ?? verdict
  }

  /** Like `check`, but it reports only a loss that has not caused a pause yet. */
  async askWitnesses(options: CheckOptions = {}): Promise<Verdict> {
    let verdict: Verdict = 'intact'
    for (const witness of this.#witnesses) {
      const testimony = await witness(options)
      if (testimony === 'unknown' && verdict === 'intact') {
        verdict = 'unknown'
      } else if (typeof testimony === 'object' && !(await hasCausedPause(this.#log, testimony.lossId))) {
        await this.#recordLoss(testimony)
        verdict = 'events-lost'
      }
    }
    return verdict
  }

  /** Returns the cause of the pause that is in effect, without asking a witness. */
  readPause(): Promise<DecisionLossCause | undefined> {
    return readLossPause(this.#log)
  }
}

export const isLoss = (verdict: Verdict): verdict is DecisionLossCause => verdict !== 'intact' && verdict !== 'unknown'
