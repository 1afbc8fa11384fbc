import {
  findCallbackConfigProblems,
  listRequiredCommands,
  type CallbackConfig,
  type CallbackConfigProblem,
  type CallbackRequirements,
} from '#live-engine'
import type { ArrivalNotes } from '../arrival-notes.js'
import type { Coverage } from '../coverage.js'
import { findLastEvidence, type ArrivalPart, type OutageFinding } from '../outage.js'
import { findConfigFaults, isOtherUrl, toProof, type ConfigFault } from './config-faults.js'

export interface ConfigWatchDeps {
  readonly coverage: Coverage
  readonly notes: ArrivalNotes
  readonly requirements: CallbackRequirements
  /** Returns undefined if the vendor does not respond. */
  readonly readConfig: () => Promise<CallbackConfig | undefined>
  readonly now: () => number
}

/** The vendor takes this long to apply a change to its configuration. */
export const configDelayMs = 120_000
const readIntervalMs = 15_000
/** A new installation gets this long to be connected. */
const setupGraceMs = 10_000
/** Traffic is steady if it has lasted this long without a pause as long as the vendor's delay. */
const steadyTrafficMs = 600_000
/**
 * After a URL change, the vendor keeps calling the old URL for about `configDelayMs`. Under steady traffic, a callback shows that the new
 * URL reaches this service only if it arrives after that delay and a margin.
 */
const urlProofDelayMs = configDelayMs + 60_000
/** If callbacks stop for this long before a new URL is known to reach this service, the URL counts as wrong. */
const maxUnprovenSilenceMs = 60_000

const toSteadyTrafficProof = (faultId: string): string => toProof('steady-traffic', faultId)

const toParts = (commands: readonly string[]): readonly ArrivalPart[] => [
  'url',
  'token',
  ...commands.map((command) => `command:${command}` as const),
]

/** Reads the vendor's callback configuration, and turns it into evidence and findings. */
export class ConfigWatch {
  state: CallbackConfigProblem | 'connected' | 'unknown' = 'unknown'
  private readonly parts: readonly ArrivalPart[]
  /** Leaves out the commands in `LIVE_CALLBACK_KEEP`, which may list more than the application has enabled. */
  private readonly essentialParts: readonly ArrivalPart[]
  private faults: readonly ConfigFault[] = []
  private correctSince = new Map<ArrivalPart, number>()
  private attemptedAt = -Infinity
  private readAt = -Infinity
  /** The time of the latest callback that had arrived when the vendor's configuration was last read. */
  private lastCallbackAt = -Infinity
  private lastPauseAt = Infinity
  private reading: Promise<void> | undefined

  constructor(private readonly deps: ConfigWatchDeps) {
    this.parts = toParts(listRequiredCommands(deps.requirements))
    this.essentialParts = toParts(listRequiredCommands({ ...deps.requirements, callbackKeep: [] }))
  }

  /** A read is due early if a callback contradicts a fault, because the fault is then either repaired or harmless. */
  get isDue(): boolean {
    const { coverage, now } = this.deps
    const isContradicted = this.faults.some(
      (fault) => !this.isHarmless(fault) && findLastEvidence(coverage.evidence, fault.part) > this.attemptedAt,
    )
    return isContradicted || Math.abs(now() - this.attemptedAt) >= readIntervalMs
  }

  /** Concurrent callers share one read. */
  read(): Promise<void> {
    this.reading ??= this.readOnce().finally(() => (this.reading = undefined))
    return this.reading
  }

  findOutages(): readonly OutageFinding[] {
    const { coverage, notes } = this.deps
    const faults = this.faults.filter((fault) => !this.isHarmless(fault))
    // The commands that another backend receives do not matter.
    const isSentElsewhere = faults.some(({ part }) => part === 'url')
    return faults.flatMap(({ id, part, problem }) => {
      const from = findLastEvidence(coverage.evidence, part)
      const faultSince = notes.state.faultsSince[id]!
      const isBeingSetUp = from === -Infinity && !this.wasCorrect(part) && this.readAt - faultSince < setupGraceMs
      const mayBeMirror = isOtherUrl(problem) && from > faultSince && this.readAt - from < maxUnprovenSilenceMs
      const isOutage = from <= this.readAt && !isBeingSetUp && !mayBeMirror && (part === 'url' || !isSentElsewhere)
      return isOutage ? [{ part, problem, faultId: id, from, detectedAt: this.readAt }] : []
    })
  }

  /** Returns true if any instance has ever seen this part configured correctly. */
  wasCorrect(part: ArrivalPart): boolean {
    return this.deps.coverage.hasProof(toProof(part))
  }

  /**
   * Callbacks that arrive despite a fault show that it is harmless, as with a mirror. That does not hold for a token or a command that was
   * correct before, because the vendor keeps sending for a while after a change.
   */
  isHarmless({ id, part, problem }: Pick<OutageFinding, 'part' | 'problem'> & { readonly id: string }): boolean {
    if (this.wasCorrect(part) && !isOtherUrl(problem)) {
      return false
    }
    return this.deps.coverage.hasProof(id) || !this.essentialParts.includes(part)
  }

  private async readOnce(): Promise<void> {
    const { coverage, notes, requirements, readConfig, now } = this.deps
    const { evidence } = coverage
    this.attemptedAt = now()
    const config = await readConfig()
    if (!config) {
      this.state = 'unknown'
      return
    }
    this.readAt = this.attemptedAt
    this.state = findCallbackConfigProblems(config, requirements)[0] ?? 'connected'
    this.faults = findConfigFaults(config, requirements)
    this.noteSteadyTraffic(findLastEvidence(evidence, 'delivery'))
    for (const { id, part } of this.faults) {
      // Only a callback between two reads of the same fault is known to have arrived under it.
      const lastCallbackAt = evidence[part === 'url' || part === 'token' ? 'delivery' : part] ?? -Infinity
      const delayMs = coverage.hasProof(toSteadyTrafficProof(id)) ? urlProofDelayMs : 0
      if (lastCallbackAt > (notes.state.faultsSince[id] ?? Infinity) + delayMs) {
        notes.noteProof(id)
      }
    }
    notes.noteFaults(
      this.faults.map(({ id }) => id),
      this.readAt,
    )
    this.noteCorrectParts()
  }

  /**
   * Notes a URL that was changed under steady traffic. The vendor then keeps calling the previous URL for a while, so the first callbacks
   * prove nothing. A quiet service has to accept any callback as proof, because a mirror may not send another for hours.
   */
  private noteSteadyTraffic(lastCallbackAt: number): void {
    const { notes } = this.deps
    if (this.readAt - this.lastCallbackAt >= configDelayMs) {
      this.lastPauseAt = this.readAt
    }
    this.lastCallbackAt = lastCallbackAt
    const newUrl = this.faults.find(({ id, problem }) => isOtherUrl(problem) && !(id in notes.state.faultsSince))
    if (newUrl && this.readAt - this.lastPauseAt >= steadyTrafficMs) {
      notes.noteProof(toSteadyTrafficProof(newUrl.id))
    }
  }

  private noteCorrectParts(): void {
    const { notes } = this.deps
    const isSentHere = this.state !== 'off' && this.faults.every((fault) => fault.part !== 'url' || this.isHarmless(fault))
    const findFault = (part: ArrivalPart): ConfigFault | undefined => this.faults.find((fault) => fault.part === part)
    const workingParts = this.parts.filter((part) => {
      const fault = findFault(part)
      return isSentHere && (!fault || this.isHarmless(fault))
    })
    for (const part of workingParts.filter((candidate) => !findFault(candidate))) {
      notes.noteProof(toProof(part))
    }
    this.correctSince = new Map(workingParts.map((part) => [part, this.correctSince.get(part) ?? this.readAt]))
    const appliedParts = workingParts.filter((part) => this.readAt - this.correctSince.get(part)! >= configDelayMs)
    for (const source of appliedParts.length === this.parts.length ? (['configuration'] as const) : appliedParts) {
      notes.noteEvidence(source, this.readAt)
    }
  }
}
