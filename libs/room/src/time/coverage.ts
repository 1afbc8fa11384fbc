// Derives the periods in which callbacks may have been missed from what the instances reported. Numeric times are Unix milliseconds.
import type { Requester } from '../events/events.js'

export type CoverageCause = 'not-running' | 'not-arriving' | 'declared' | 'rejecting' | 'restored' | 'instance-silent'

/** An administrator's statement that the record is complete despite a gap. `by` and `reason` are null if the access log has lost them. */
export interface GapResolution {
  readonly at: string
  readonly by: Requester | null
  readonly reason: string | null
}

/** A period in which callbacks may have been missed. */
export interface CoverageGap {
  readonly from: string
  /** Null while the gap continues. */
  readonly to: string | null
  readonly cause: CoverageCause
  /** Present if the gap began with an orderly shutdown, unless it is known that nothing held its callbacks. */
  readonly cleanStop?: true
  readonly resolution?: GapResolution | undefined
}

/** The period `[from, to)`. Either end may be infinite. */
export type TimeSpan = { readonly from: number; readonly to: number }

/** A `CoverageGap` in the form that is stored and calculated with. */
export type GapSpan = TimeSpan & { readonly cause: CoverageCause; readonly cleanStop?: true; readonly resolvedAt?: number }

/** A period in which one process accepted callbacks without interruption. */
export type InstanceRun = {
  readonly id: string
  /** Identifies the data directory, and therefore the inbox. It outlasts a restart. */
  readonly instance: string
  readonly host: string
  readonly startedAt: number
  /** The last moment at which the process is known to have accepted callbacks. */
  readonly until: number
  /** When the oldest callback in the inbox was received. Absent if the inbox was empty. */
  readonly waitingSince?: number | undefined
  /** Whether the run ended with an orderly shutdown. Absent until the run is known to have ended. */
  readonly cleanStop?: boolean | undefined
  /** When the instance was asked for a report that it has not made yet. */
  readonly askedAt?: number | undefined
  /** A lower bound on how far the instance's clock is behind ours. It is calculated when a report is read, and never stored. */
  readonly clockLagMs?: number | undefined
  /** When the instance was gone, according to an administrator. */
  readonly goneAt?: number | undefined
  /** Present if the vendor was the built-in sandbox, which starts and stops with the process. */
  readonly withSandbox?: true | undefined
  /** Present unless a socket or a proxy is known to hold callbacks while the process is stopped. The field keeps its released name. */
  readonly onKubernetes?: true | undefined
  /** The inodes of the inherited sockets, if only they hold callbacks. A socket that was closed comes back with another inode. */
  readonly socketId?: string | undefined
  /** How long the machine had been up at `startedAt`. Releases up to 0.8.0 omit the field. */
  readonly uptimeMs?: number | undefined
  /** The times of the oldest and the newest valid signature that the run received, if there was one. Release 0.4.0 omits the field. */
  readonly signedRange?: readonly number[] | undefined
}

export interface CoverageRecords {
  /** In the order in which they were first recorded. */
  readonly runs: readonly InstanceRun[]
  /** The gaps that were observed or declared, rather than derived from the runs. */
  readonly observedGaps: readonly GapSpan[]
  /** The instances whose inboxes need no report, such as the reader's own. */
  readonly isLocal: (instance: string) => boolean
  /** When the records were read. */
  readonly now: number
}

/** Under a minute, because a gap begins at the last report. Not much less, because each report stays in the store. */
export const reportIntervalMs = 50_000
export const reportRequestTimeoutMs = 5_000
export const silentAfterMs = reportIntervalMs + 20_000
const goneAfterMs = 24 * 3_600_000
/** A crash also loses the callbacks that were in flight. */
const inFlightMs = 2_000
const briefRestartMs = 60_000
const observedCauses: readonly CoverageCause[] = ['not-arriving', 'declared', 'rejecting', 'restored']

/** Returns the latest run of each instance. */
export const selectLatestRuns = <Run extends InstanceRun>(runs: readonly Run[]): readonly Run[] => [
  ...new Map(runs.map((run) => [run.instance, run])).values(),
]

/** Returns true if the run ended in a way that cannot have left a callback in the inbox. */
export const hasStoppedDrained = (run: InstanceRun): boolean => run.cleanStop === true && run.waitingSince === undefined

export const isInstanceGone = (run: InstanceRun, now: number): boolean => run.goneAt !== undefined || now >= run.until + goneAfterMs

/** Whatever an administrator says, the instance may have accepted callbacks until its next report was overdue. */
const findEndOfSilence = ({ until, goneAt = Infinity }: InstanceRun): number =>
  Math.min(until + goneAfterMs, Math.max(goneAt, until + silentAfterMs))

export const isReporting = ({ cleanStop, until, askedAt = Infinity, clockLagMs = 0 }: InstanceRun, now: number): boolean =>
  cleanStop === undefined && now - clockLagMs - until < silentAfterMs && now - askedAt < reportRequestTimeoutMs

/** Returns true if the instance, given its latest run, may hold acknowledged callbacks that it is not about to record. */
export const isInstanceSilent = (run: InstanceRun, now: number): boolean =>
  isReporting(run, now) ? now - (run.clockLagMs ?? 0) - (run.waitingSince ?? now) >= silentAfterMs : !hasStoppedDrained(run)

/** Returns all gaps, oldest first. Gaps with different causes can overlap. */
export const deriveCoverageGaps = (records: CoverageRecords): readonly GapSpan[] => {
  const { runs, observedGaps, isLocal, now } = records
  const observed = observedCauses.flatMap((cause) => mergeSpans(observedGaps.filter((gap) => gap.cause === cause)))
  const restored = observed.filter(({ cause }) => cause === 'restored')
  const silent = selectLatestRuns(runs)
    .filter((run) => !isLocal(run.instance) && isInstanceSilent(run, now))
    .map((run): GapSpan => ({
      from: run.waitingSince ?? run.until,
      to: isInstanceGone(run, now) ? findEndOfSilence(run) : Infinity,
      cause: 'instance-silent',
    }))
  // A restore also loses the reports of its period, which does not mean that nothing was running.
  const accepting = listAcceptingSpans(records)
  const notRunning = findUncoveredSpans([...accepting, ...restored])
  // A crash of the only instance is a `not-running` gap. A run that a restore cut short only looks like a crash.
  const crashes = listCrashes(accepting).filter(
    (crash) =>
      !notRunning.some(({ from, to }) => from <= crash.from && crash.to <= to) &&
      !restored.some(({ from, to }) => from < crash.to && crash.from < to),
  )
  const gaps = [...notRunning, ...observed, ...mergeSpans([...silent, ...crashes])]
  return gaps.toSorted((a, b) => a.from - b.from || a.cause.localeCompare(b.cause, 'en'))
}

type CoveredSpan = TimeSpan & {
  readonly run?: InstanceRun
  /** When the instance returned, if the run ended without an orderly shutdown. */
  readonly returnedAt?: number | undefined
}

/**
 * An instance that returns drains its inbox, but the callbacks that it had not acknowledged are lost, even if another instance was running.
 * It may have been sent callbacks until its next report was overdue.
 */
const listCrashes = (accepting: readonly CoveredSpan[]): readonly GapSpan[] =>
  accepting.flatMap(({ to: from, run, returnedAt }): GapSpan[] =>
    run && returnedAt !== undefined && from < returnedAt
      ? [{ from, to: Math.min(returnedAt, run.until + silentAfterMs), cause: 'instance-silent' }]
      : [],
  )

const listAcceptingSpans = ({ runs, now }: CoverageRecords): readonly CoveredSpan[] => {
  const nextRuns = new Map<string, InstanceRun>()
  return runs.toReversed().map((run) => {
    const nextRun = nextRuns.get(run.instance)
    const nextStart = nextRun?.startedAt ?? Infinity
    nextRuns.set(run.instance, run)
    if (run.withSandbox && nextRun?.withSandbox) {
      return { from: Math.min(run.startedAt, nextStart), to: nextStart }
    }
    if (nextStart === Infinity && isReporting(run, now)) {
      return { from: run.startedAt, to: Infinity, run }
    }
    const end = run.cleanStop ? run.until : Math.max(run.startedAt, run.until - inFlightMs)
    const returnedAt = run.cleanStop ? undefined : nextRun?.startedAt
    // A run that seems to outlast the start of the next one had a wrong clock, and must not cover later outages.
    return { from: Math.min(run.startedAt, nextStart), to: Math.min(end, nextStart), run, returnedAt }
  })
}

const findUncoveredSpans = (covered: readonly CoveredSpan[]): readonly GapSpan[] => {
  const runsByStart = new Map(covered.map(({ from, run }) => [from, run]))
  return mergeSpans(covered).flatMap(({ to: from, run }, index, spans): GapSpan[] => {
    const to = spans[index + 1]?.from ?? Infinity
    const cleanStop = run?.cleanStop && mayHaveHeldCallbacks(run, runsByStart.get(to))
    return from === Infinity ? [] : [{ from, to, cause: 'not-running', ...(cleanStop && { cleanStop }) }]
  })
}

/** A socket or a proxy can hold the callbacks between two runs. Both runs must know of the same one, and neither outlasts a reboot. */
const mayHaveHeldCallbacks = (stopped: InstanceRun, started: InstanceRun | undefined): boolean => {
  if (stopped.onKubernetes || started?.onKubernetes || (started && started.socketId !== stopped.socketId)) {
    return false
  }
  if (started?.uptimeMs === undefined) {
    return true
  }
  // A machine's clock can be behind after a boot, but its uptime never decreases without one.
  const previousUptimeMs = stopped.instance === started.instance ? (stopped.uptimeMs ?? 0) : 0
  return started.uptimeMs >= Math.max(started.startedAt - stopped.until, previousUptimeMs)
}

/** Joins spans that overlap or touch. A joined span has the other fields of the part that ends last. */
export const mergeSpans = <Span extends TimeSpan>(spans: readonly Span[]): readonly Span[] => {
  const merged: Span[] = []
  for (const span of spans.toSorted((a, b) => a.from - b.from)) {
    const last = merged.at(-1)
    if (!last || span.from > last.to) {
      merged.push(span)
    } else if (span.to > last.to) {
      merged[merged.length - 1] = { ...span, from: last.from }
    }
  }
  return merged
}

/** How late a callback is assumed to have been, if nothing says which callbacks were lost. */
const lateCallbackMs = 60_000

/**
 * Given the runs in a restored store, returns the time from which changes may be lost, or undefined if nothing tells.
 * @param earliestLostAt The time of the earliest change that is known to be lost.
 * @param areAllKnown True if no other change is lost.
 */
export const findStartOfLoss = (runs: readonly InstanceRun[], earliestLostAt = Infinity, areAllKnown = false): number | undefined => {
  const latestRuns = selectLatestRuns(runs)
  const lastReportAt = Math.max(...latestRuns.map(({ until }) => until))
  // A backlog was recorded after the backup, although it had been received before.
  const backlogStarts = latestRuns.flatMap((run) => (isInstanceGone(run, lastReportAt) ? [] : (run.waitingSince ?? [])))
  const recordedUntil = runs.length === 0 ? Infinity : Math.min(lastReportAt, ...backlogStarts)
  const start = Math.min(recordedUntil - (areAllKnown ? inFlightMs : lateCallbackMs), earliestLostAt)
  return start === Infinity ? undefined : start
}

export const toCoverageGap = ({ resolvedAt: _resolvedAt, ...span }: GapSpan): CoverageGap => ({
  ...span,
  from: new Date(span.from).toISOString(),
  to: span.to === Infinity ? null : new Date(span.to).toISOString(),
})

/** Returns true for a clean restart of under a minute whose callbacks may have been held. Texts for people leave these out. */
export const isBriefRestart = ({ from, to, cleanStop }: CoverageGap | GapSpan): boolean =>
  cleanStop === true && toMs(to) - toMs(from) < briefRestartMs

export const isResolved = ({ resolvedAt }: GapSpan): boolean => resolvedAt !== undefined

/** Returns false for a brief restart, unless it contains the time that the reader asked about. */
export const isNotableGap = (gap: GapSpan, at = -Infinity): boolean => !isBriefRestart(gap) || (gap.from <= at && at < gap.to)

/** Returns the gaps that put a result in doubt: the notable ones that are not resolved. */
export const selectNotableGaps = (gaps: readonly GapSpan[], at?: number): readonly GapSpan[] =>
  gaps.filter((gap) => isNotableGap(gap, at) && !isResolved(gap))

/** How long an unresolved gap is reported to operators. It covers an outage before a long weekend. */
const recentGapMs = 7 * 86_400_000

/** Returns the last gap of the past week that has ended and still puts results in doubt. */
export const findRecentGap = (gaps: readonly GapSpan[], now: number): CoverageGap | null => {
  const gap = selectNotableGaps(gaps).findLast(({ to }) => to > now - recentGapMs && to !== Infinity)
  return gap ? toCoverageGap(gap) : null
}

/** Returns how many seconds of a period lie in at least one gap, rounded up. `gaps` must be ordered by their start. */
export const sumGapSeconds = (gaps: readonly TimeSpan[], period: TimeSpan): number => {
  let totalMs = 0
  let countedUntil = period.from
  for (const { from, to } of gaps) {
    totalMs += Math.max(0, Math.min(to, period.to) - Math.max(from, countedUntil))
    countedUntil = Math.max(countedUntil, to)
  }
  return Math.ceil(totalMs / 1000)
}

const toMs = (time: string | number | null): number => (typeof time === 'string' ? Date.parse(time) : (time ?? Infinity))
