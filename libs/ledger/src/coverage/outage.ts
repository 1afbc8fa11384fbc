import type { CallbackConfigProblem } from '#live-engine'
import type { GapSpan } from '#room'

/**
 * Something that must work for a callback to arrive. The URL, the token, and the commands are in the vendor's configuration. The path leads
 * from the public URL to the service, and delivery is the whole way from the vendor.
 */
export type ArrivalPart = 'url' | 'token' | `command:${string}` | 'path' | 'delivery'

/** `unreachable`: the probe fails. `callbacks-missing`: reconciliation finds changes that no callback reported. */
export type ArrivalProblem = CallbackConfigProblem | 'unreachable' | 'callbacks-missing'

/** When each part last worked, in Unix milliseconds. `configuration` stands for all parts of the vendor's configuration. */
export type ArrivalEvidence = { [Source in ArrivalPart | 'configuration']?: number }

/** A period in which one part did not work. Times are Unix milliseconds. */
export type Outage = {
  readonly part: ArrivalPart
  readonly problem: ArrivalProblem
  /** Identifies the wrong configuration, if that is the problem. */
  readonly faultId?: string | undefined
  readonly from: number
  /** Only later evidence ends the outage. */
  readonly detectedAt: number
  /** While the outage is open, this is the time of its latest record. */
  readonly to: number
  /** An outage is withdrawn if its configuration turns out to work. */
  readonly status: (typeof outageStatuses)[number]
}

export type OutageFinding = Omit<Outage, 'to' | 'status'>

/** In the order in which an outage passes through them. */
export const outageStatuses = ['open', 'ended', 'withdrawn'] as const

/** Returns when a part last worked, or -Infinity. A delivered callback has passed every part except the other commands. */
export const findLastEvidence = (evidence: ArrivalEvidence, part: ArrivalPart): number => {
  const { [part]: direct = -Infinity, delivery = -Infinity, configuration = -Infinity } = evidence
  const isConfigured = part !== 'path' && part !== 'delivery'
  return Math.max(direct, isConfigured ? configuration : -Infinity, part.startsWith('command:') ? -Infinity : delivery)
}

/** Keeps the latest time of each source. A time after `limit` comes from a wrong clock, and is ignored. */
export const mergeEvidence = (reports: readonly ArrivalEvidence[], limit: number): ArrivalEvidence => {
  const entries = reports.flatMap((report) => Object.entries(report) as [string, number][])
  return Object.fromEntries(entries.filter(([, time]) => time <= limit).toSorted(([, a], [, b]) => a - b))
}

/** Reduces the records of each outage to its current state. Several instances write them, so their order means nothing. */
export const mergeOutageRecords = (records: readonly Outage[]): readonly Outage[] => {
  const ordered = records.toSorted((a, b) => outageStatuses.indexOf(a.status) - outageStatuses.indexOf(b.status) || a.to - b.to)
  return [...new Map(ordered.map((outage) => [`${outage.part} ${outage.detectedAt}`, outage])).values()]
}

/** Returns the outages that had been detected by `time`, in the state that they had then. */
export const getOutagesAsOf = (outages: readonly Outage[], time: number): readonly Outage[] =>
  outages.filter(({ detectedAt }) => detectedAt <= time).map((outage) => (outage.to > time ? { ...outage, status: 'open' } : outage))

export const toOutageGaps = (outages: readonly Outage[]): readonly GapSpan[] =>
  outages
    .filter(({ status }) => status !== 'withdrawn')
    .map(({ from, to, status }): GapSpan => ({ from, to: status === 'open' ? Infinity : to, cause: 'not-arriving' }))
    .filter(({ from, to }) => from < to)
