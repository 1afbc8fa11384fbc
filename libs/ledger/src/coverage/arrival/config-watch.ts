import { findMissingCommands, type CallbackConfigProblem, type CallbackConfigReading, type CallbackRequirements } from '#live-engine'
import type { ArrivalNotes } from '../arrival-notes.js'
import type { Coverage } from '../coverage.js'
import { findLastCallback, findLastEvidence, isConfigPart, type ArrivalPart, type Outage, type OutageFinding } from '../outage.js'
import { findConfigFaults, isKnownToWork, listEssentialParts, listKnownParts, type ConfigFault } from './config-faults.js'
import { correctSetting, findWorkingSetting, noteWorkingSetting } from './working-settings.js'

export interface ConfigWatchDeps {
  readonly coverage: Coverage
  readonly notes: ArrivalNotes
  readonly requirements: CallbackRequirements
  readonly readConfig: () => Promise<CallbackConfigReading>
  readonly now: () => number
}

/** What the latest reading of the vendor's configuration showed. */
export interface ConfigSummary {
  readonly state: CallbackConfigProblem | 'connected' | 'unknown'
  /** All required commands that the vendor does not send, whether or not they are essential. */
  readonly missingCommands: readonly string[]
}

interface ObservedFault extends ConfigFault {
  /** When the fault was first seen. */
  readonly since: number
  /** True if the part worked with another setting. The vendor may then keep using that setting for a while. */
  readonly workedBefore: boolean
  /** True once callbacks are known to arrive despite the fault. */
  readonly isHarmless: boolean
}

/** The vendor takes this long to apply a change to its configuration. */
const configDelayMs = 120_000
/** If a part worked before a fault, callbacks count only after the vendor's delay and a margin. */
const trustDelayMs = configDelayMs + 60_000
/** A reading costs two vendor calls. This is the longest interval that still finds an outage within 90 s. */
const readIntervalMs = 70_000
/** A callback that arrives under a fault may follow a repair, so it brings the next reading forward to this interval. */
const rereadIntervalMs = 5_000
/** A new installation gets this long to be connected. */
const setupGraceMs = 10_000

const getTrustedFrom = ({ since, workedBefore }: Pick<ObservedFault, 'since' | 'workedBefore'>): number =>
  since + (workedBefore ? trustDelayMs : 0)

/**
 * Reads the vendor's callback configuration, and turns it into findings and evidence:
 * - A fault is an outage, until a callback arrives under it. That makes the fault harmless.
 * - A part that has been correct or harmless for the vendor's delay is evidence.
 */
export class ConfigWatch {
  summary: ConfigSummary = { state: 'unknown', missingCommands: [] }
  private readonly parts: readonly ArrivalPart[]
  private readonly createdAt: number
  private knownParts: readonly ArrivalPart[] = []
  private faults: readonly ObservedFault[] = []
  private readonly correctSince = new Map<ArrivalPart, number>()
  private readonly lastFaultAt = new Map<ArrivalPart, number>()
  /** Each setting is noted only when it changes, so that an older reading never overrules another instance's newer one. */
  private readonly notedSettings = new Map<ArrivalPart, string>()
  private attemptedAt = -Infinity
  private readAt = -Infinity
  private reading: Promise<void> | undefined

  constructor(private readonly deps: ConfigWatchDeps) {
    this.parts = listEssentialParts(deps.requirements)
    this.createdAt = deps.now()
  }

  /** Concurrent callers share one reading. */
  read(): Promise<void> {
    this.reading ??= this.readOnce().finally(() => (this.reading = undefined))
    return this.reading
  }

  findOutages(): readonly OutageFinding[] {
    const { evidence } = this.deps.coverage
    const faults = this.harmfulFaults
    // The token and the commands that another backend receives do not matter.
    const isSentElsewhere = faults.some(({ part }) => part === 'url')
    return faults.flatMap((fault) => {
      const { id, part, problem, since, workedBefore } = fault
      const from = Math.min(findLastEvidence(evidence, part), this.readAt)
      const isBeingSetUp = from === -Infinity && !workedBefore && this.readAt - since < setupGraceMs
      const mayBeHarmless = findLastCallback(evidence, part) > getTrustedFrom(fault)
      if (isBeingSetUp || mayBeHarmless || (isSentElsewhere && part !== 'url')) {
        return []
      }
      return { part, problem, faultId: id, from, detectedAt: this.readAt, trustedFrom: workedBefore ? getTrustedFrom(fault) : undefined }
    })
  }

  /** Returns true if the outage's fault was gone at `time`, as far as the readings show. */
  wasRepairedBy({ part, detectedAt }: Outage, time: number): boolean {
    const isCorrect = this.knownParts.includes(part) && !this.harmfulFaults.some((fault) => fault.part === part)
    return isCorrect && this.readAt > detectedAt && time > (this.lastFaultAt.get(part) ?? this.createdAt)
  }

  /** Returns true if the outage was only the wait for the first callback under a setting that has worked from the start. */
  wasHarmless({ part, faultId = '' }: Outage): boolean {
    const fault = this.faults.find((candidate) => candidate.part === part && [candidate.id, ...candidate.formerIds].includes(faultId))
    return fault !== undefined && fault.isHarmless && !fault.workedBefore
  }

  /** Returns true for a part of the configuration that is not essential, but may have been under other settings or another release. */
  isInessential(part: ArrivalPart): boolean {
    return isConfigPart(part) && !this.parts.includes(part)
  }

  /** Remembers the settings of the latest reading that are known to work. */
  noteWorkingSettings(): void {
    const { coverage, notes } = this.deps
    const { evidence } = coverage
    for (const part of this.knownParts) {
      const fault = this.faults.find((candidate) => candidate.part === part)
      const setting = fault?.id ?? correctSetting
      if (fault && !fault.isHarmless) {
        this.notedSettings.delete(part)
      } else if (this.notedSettings.get(part) !== setting && findLastEvidence(evidence, part) > -Infinity) {
        this.notedSettings.set(part, setting)
        noteWorkingSetting(notes, coverage.proofs, part, setting)
      }
    }
  }

  /** Another instance may have learned since the last reading that a fault is harmless. */
  private get harmfulFaults(): readonly ObservedFault[] {
    return this.faults.filter((fault) => !fault.isHarmless && !isKnownToWork(fault, this.deps.coverage.proofs))
  }

  /** True while a reading is in flight too, so that a caller can wait for its result. */
  get isDue(): boolean {
    const { coverage, now } = this.deps
    const waitedMs = Math.abs(now() - this.attemptedAt)
    const hasJustPassed = (time: number): boolean => this.attemptedAt < time && time <= now()
    const isFaultInDoubt = (fault: ObservedFault): boolean => {
      const callbackAt = findLastCallback(coverage.evidence, fault.part)
      const isContradicted = callbackAt > this.attemptedAt && (callbackAt > getTrustedFrom(fault) || waitedMs >= rereadIntervalMs)
      return isContradicted || hasJustPassed(fault.since + setupGraceMs)
    }
    const isRepairApplied = ({ part }: Outage): boolean => hasJustPassed((this.correctSince.get(part) ?? Infinity) + configDelayMs)
    return (
      this.reading !== undefined ||
      waitedMs >= readIntervalMs ||
      this.harmfulFaults.some(isFaultInDoubt) ||
      coverage.openOutages.some(isRepairApplied)
    )
  }

  private async readOnce(): Promise<void> {
    const { coverage, requirements, readConfig, now } = this.deps
    this.noteWorkingSettings()
    // Only a callback between two readings of the same fault is known to have arrived under it, so later ones are left out.
    const { evidence } = coverage
    this.attemptedAt = now()
    const config = await readConfig()
    this.readAt = this.attemptedAt
    this.knownParts = listKnownParts(config, requirements)
    this.faults = this.observeFaults(findConfigFaults(config, requirements)).map((fault) => ({
      ...fault,
      isHarmless: fault.isHarmless || findLastCallback(evidence, fault.part) > getTrustedFrom(fault),
    }))
    this.summary = this.summarize(config)
    this.noteWorkingSettings()
    this.noteCorrectParts()
  }

  /** Adds what is already known about each fault. The time of its first sighting outlasts a restart and a failed reading. */
  private observeFaults(faults: readonly ConfigFault[]): readonly ObservedFault[] {
    const { coverage, notes } = this.deps
    const { proofs } = coverage
    // If another setting has worked since a fault was first seen, it is a new fault.
    const toKey = ({ part, id }: ConfigFault): string => `${part} ${id} ${findWorkingSetting(proofs, part)?.sequence}`
    const isUnknown = (key: string): boolean => this.parts.some((part) => !this.knownParts.includes(part) && key.startsWith(`${part} `))
    notes.noteFaults([...faults.map(toKey), ...Object.keys(notes.state.faultsSince).filter(isUnknown)], this.readAt)
    return faults.map((fault) => {
      const previous = this.faults.find(({ part, id }) => part === fault.part && id === fault.id)
      const since = notes.state.faultsSince[toKey(fault)]!
      const workedBefore = findWorkingSetting(proofs, fault.part) !== undefined
      return previous?.isHarmless ? previous : { ...fault, since, workedBefore, isHarmless: isKnownToWork(fault, proofs) }
    })
  }

  private summarize({ url, commands, unreadable }: CallbackConfigReading): ConfigSummary {
    const isListKnown = url !== undefined && !unreadable.includes('commands')
    const missingCommands = isListKnown ? findMissingCommands(commands, this.deps.requirements) : []
    const problem = this.faults[0]?.problem ?? (missingCommands.length > 0 ? 'commands-missing' : undefined)
    return { state: problem ?? (unreadable.length > 0 ? 'unknown' : 'connected'), missingCommands }
  }

  private noteCorrectParts(): void {
    const { notes } = this.deps
    const faultyParts = this.harmfulFaults.map(({ part }) => part)
    for (const part of faultyParts) {
      this.lastFaultAt.set(part, this.readAt)
    }
    for (const part of this.knownParts) {
      if (faultyParts.includes(part) || faultyParts.includes('url')) {
        this.correctSince.delete(part)
      } else if (!this.correctSince.has(part)) {
        this.correctSince.set(part, this.readAt)
      }
    }
    const appliedParts = this.knownParts.filter((part) => this.readAt - (this.correctSince.get(part) ?? Infinity) >= configDelayMs)
    for (const source of appliedParts.length === this.parts.length ? (['configuration'] as const) : appliedParts) {
      notes.noteEvidence(source, this.readAt)
    }
  }
}
