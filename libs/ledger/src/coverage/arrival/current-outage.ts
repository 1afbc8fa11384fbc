import { listEssentialCommands } from '#live-engine'
import type { GapSpan } from '#room'
import { type EventLog } from '#store'
import { CoverageReader } from '../coverage-log.js'
import { readInstanceFile } from '../instance-file.js'
import { selectSilentInstances } from '../other-instances.js'
import { findLastEvidence, mergeEvidence, type ArrivalEvidence, type ArrivalProblem, type Outage } from '../outage.js'

/** The reason why callbacks are not arriving now. */
export interface CurrentOutage {
  /** `unreachable`: test callbacks to the public URL fail. `rejecting`: correctly signed callbacks are refused. */
  readonly problem: ArrivalProblem | 'rejecting'
  /** The start of the coverage gap. */
  readonly since: string
}

/** A rejection counts as a current outage for this long, unless a callback is accepted sooner. */
const rejectionMemoryMs = 300_000

/** Release 0.5.0 opens an outage for any missing command. */
const isEssential = ({ part, problem }: Outage): boolean =>
  problem !== 'commands-missing' || listEssentialCommands({ recordOnAir: true }).some((command) => part === `command:${command}`)

/** Of several outages, it returns the one that says most about the cause. */
export const findCurrentOutage = (
  outages: readonly Outage[],
  gaps: readonly GapSpan[],
  evidence: ArrivalEvidence,
  now: number,
): CurrentOutage | undefined => {
  const open = outages.filter((outage) => outage.status === 'open' && isEssential(outage)).toSorted((a, b) => b.detectedAt - a.detectedAt)
  const acceptedAt = Math.max(findLastEvidence(evidence, 'delivery') + 1, now - rejectionMemoryMs)
  const rejection = gaps.findLast(({ cause, from, to }) => cause === 'rejecting' && from <= now && to > acceptedAt)
  const outage =
    open.find(({ faultId }) => faultId !== undefined) ??
    (rejection && { problem: 'rejecting' as const, from: rejection.from }) ??
    open.find(({ part }) => part === 'path') ??
    open[0]
  return outage && { problem: outage.problem, since: new Date(outage.from).toISOString() }
}

/**
 * Reads what the instances have concluded, for a command that runs beside them. It writes nothing.
 * @throws StoreUnavailableError
 */
export const readArrivalReport = async (store: EventLog, dataDir: string) => {
  const reader = new CoverageReader(store, Date.now)
  await reader.refresh()
  const now = reader.now()
  const { instance, arrival } = readInstanceFile(dataDir) ?? {}
  const evidence = mergeEvidence([...reader.evidence, arrival?.evidence ?? {}], now)
  const probeOutages = reader.outages.filter(({ part, detectedAt }) => part === 'path' && detectedAt > (evidence.path ?? -Infinity))
  return {
    outage: findCurrentOutage(reader.outages, reader.observedGaps, evidence, now),
    silentInstances: store.isShared ? selectSilentInstances(reader, instance, now) : [],
    proofs: [...reader.proofs, ...(arrival?.proofs ?? [])],
    /** When each outage ended that the probe has found since its last success. */
    probeOutageEnds: probeOutages.map(({ to }) => to),
    lostAttributeAt: evidence.lostAttribute,
  }
}

export type ArrivalReport = Awaited<ReturnType<typeof readArrivalReport>>
