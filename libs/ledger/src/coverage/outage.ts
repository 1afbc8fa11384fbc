import type { CallbackConfigProblem } from '#live-engine'
import type { GapSpan } from '#room'

/**
 * Something that must work for a callback to arrive. The URL, the token, and the commands are in the vendor's configuration. The path leads
 * from the public URL to the service, and delivery is the whole way from the vendor.
 */
export type ArrivalPart = 'url' | 'token' | `command:${string}` | 'path' | 'delivery'

/** `unreachable`: the probe fails. `callbacks-missing`: reconciliation finds changes that no callback reported. */
export type ArrivalProblem = CallbackConfigProblem | 'unreachable' | 'callbacks-missing'

/**
 * When each part last worked, in Unix milliseconds. `configuration` stands for all parts of the vendor's configuration. `lostCreate` is when
 * the latest public room was created without a callback, and `lostAttribute` is when an unreported attribute was last found.
 */
export type ArrivalEvidence = { [Source in ArrivalPart | 'configuration' | 'lostCreate' | 'lostAttribute']?: number }

/** A period in which one part did not work. Times are Unix milliseconds. */
export type Outage = {
  readonly part: ArrivalPart
  readonly problem: ArrivalProblem
  /** Identifies the wrong configuration, if that is the problem. */
  readonly faultId?: string | undefined
  readonly from: number
  /** Only later evidence ends the outage. */
  readonly detectedAt: number
  /** Present if the vendor may still use an earlier setting until then. Earlier evidence ends the outage only after a repair. */
  readonly trustedFrom?: number | undefined
  /** While the outage is open, this is the time of its latest record. */
  readonly to: number
  /** An outage is withdrawn if its part turns out to have worked. */
  readonly status: (typeof outageStatuses)[number]
}

export type OutageFinding = Omit<Outage, 'to' | 'status'>

/** In the order in which an outage passes through them. */
export const outageStatuses = ['open', 'ended', 'withdrawn'] as const

export const toOutageKey = ({ part, detectedAt }: Outage): string => `${part} ${detectedAt}`

export const isConfigPart = (source: string): boolean => source === 'url' || source === 'token' || source.startsWith('command:')

/** Returns when a vendor callback last passed a part, or -Infinity. Each callback passes every part except the other commands. */
export const findLastCallback = (evidence: ArrivalEvidence, part: ArrivalPart): number =>
  evidence[part.startsWith('command:') ? part : 'delivery'] ?? -Infinity

/** Returns when a part last worked, or -Infinity. */
export const findLastEvidence = (evidence: ArrivalEvidence, part: ArrivalPart): number => {
  const { [part]: direct = -Infinity, configuration = -Infinity } = evidence
  return Math.max(direct, isConfigPart(part) ? configuration : -Infinity, findLastCallback(evidence, part))
}

/** Keeps the latest time of each source. A time after `limit` comes from a wrong clock, and is ignored. */
export const mergeEvidence = (reports: readonly ArrivalEvidence[], limit: number): ArrivalEvidence => {
  const entries = reports.flatMap((report) => Object.entries(report) as [string, number][])
  return Object.fromEntries(entries.filter(([, time]) => time <= limit).toSorted(([, a], [, b]) => a - b))
}

/** Reduces the records of each outage to its current state. Several instances write them, so their order means nothing. */
export const mergeOutageRecords = (records: readonly Outage[]): readonly Outage[] => {
  const ordered = records.toSorted((a, b) => outageStatuses.indexOf(a.status) - outageStatuses.indexOf(b.status) || a.to - b.to)
  return [...new Map(ordered.map((outage) => [toOutageKey(outage), outage])).values()]
}

/** Returns the outages that had been detected by `time`, in the state that they had then. */
export const getOutagesAsOf = (outages: readonly Outage[], time: number): readonly Outage[] =>
  outages.filter(({ detectedAt }) => detectedAt <= time).map((outage) => (outage.to > time ? { ...outage, status: 'open' } : outage))

export const toOutageGaps = (outages: readonly Outage[]): readonly GapSpan[] =>
  outages
    .filter(({ status }) => status !== 'withdrawn')
    .map(({ from, to, status }): GapSpan => ({ from, to: status === 'open' ? Infinity : to, cause: 'not-arriving' }))
    .filter(({ from, to }) => from < to)
