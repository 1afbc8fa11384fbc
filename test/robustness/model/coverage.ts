import { describeCallback } from './callback.js'
import { ensure } from './invariants.js'
import type { Model } from './model.js'

interface Gap {
  readonly from: string
  readonly to: string | null
  readonly cause: string
  readonly resolution?: { readonly by: object | null; readonly reason: string | null }
}

type Period = { readonly from: number; readonly to: number }

export interface ArrivalHistory {
  /** The outages in front of the service. */
  readonly outages: (Period & { readonly isProbed: boolean })[]
  declaredGaps: Period[]
  /** The declared gaps that were resolved, and that no later declaration may have touched. */
  resolvedGaps: Period[]
  /** The declared gaps that no resolution in the ledger can cover. */
  unresolvedGaps: Period[]
  /** The callbacks that were lost outside any outage. Reconciliation may take two or more for one. */
  isolatedLosses: number
}

/** The simulated service's `CONFIRMATION_TIMEOUT_MS`, which is also how long it waits before it counts a callback as lost. */
export const graceMs = 2_000
/** A gap may be this much longer than the real one. */
const maxExcessMs = 60_000
const maxProbedExcessMs = 180_000
/** One reading of the configuration before the outage and one after it, and the vendor's delay. */
const maxConfigExcessMs = 270_000
const essentialTypes = new Set(['RoomCreated', 'RoomDestroyed', 'OwnerChanged'])

const getEnd = ({ to }: Gap): number => (to === null ? Infinity : Date.parse(to))

const contains = (gap: Gap, { from, to }: Period): boolean => Date.parse(gap.from) <= from && to <= getEnd(gap)

/**
 * Each create advances the clock, so overlapping steps can delay callbacks beyond the grace period. True if several creates, destroys, or
 * owner changes were overdue at once, and the gap lasts only from the last callback before those changes to their arrival.
 */
const isExplainedByDelays = (gap: Gap, { callbacks, vendorClockOffsetMs }: Model): boolean => {
  const sendTimes = callbacks.flatMap(({ sentAt }) => sentAt)
  const delays = callbacks
    .filter(({ type }) => essentialTypes.has(type))
    .map(({ time, sentAt }) => ({ from: time - vendorClockOffsetMs, to: sentAt[0] }))
  const dueTimes = delays.map(({ from }) => from + graceMs).filter((dueAt) => contains(gap, { from: dueAt, to: dueAt }))
  return dueTimes.some((dueAt) => {
    const overdue = delays.filter(({ from, to }) => from + graceMs <= dueAt && dueAt < to)
    const lastCallbackAt = Math.max(...sendTimes.filter((sentAt) => overdue.every(({ from }) => sentAt <= from)))
    const arrivedAt = Math.max(...overdue.map(({ to }) => to))
    return overdue.length >= 2 && Date.parse(gap.from) >= lastCallbackAt - graceMs && getEnd(gap) <= arrivedAt + graceMs
  })
}

const checkArrival = (gaps: readonly Gap[], model: Model): void => {
  const { outages, declaredGaps, resolvedGaps, unresolvedGaps, isolatedLosses } = model.arrival
  const detected = gaps.filter(({ cause }) => cause === 'not-arriving')
  const declared = gaps.filter(({ cause }) => cause === 'declared')
  for (const [periods, candidates] of [
    [outages, detected],
    [declaredGaps, declared],
  ] as const) {
    for (const period of periods) {
      const isReported = candidates.some((gap) => contains(gap, period))
      ensure('gapsAreReported', isReported, `The period from ${new Date(period.from).toISOString()} is in none of ${JSON.stringify(gaps)}`)
    }
  }
  // A loss that a check finds reopens the resolved gaps in which it may have happened.
  for (const period of model.hasFoundLoss ? [] : resolvedGaps) {
    const { resolution } = declared.find((gap) => contains(gap, period)) ?? {}
    ensure('decisionsLast', resolution?.by && resolution.reason, `A resolution, or its author, is missing from ${JSON.stringify(declared)}`)
  }
  for (const period of unresolvedGaps) {
    const gap = declared.find((candidate) => contains(candidate, period))
    ensure('admitsDoubt', !gap?.resolution, `A resolution has outlived a restore or a declaration: ${JSON.stringify(gap)}`)
  }
  for (const gap of isolatedLosses < 2 ? detected : []) {
    const outage = outages.find((period) => contains(gap, period))
    const isTight =
      outage && getEnd(gap) - Date.parse(gap.from) <= outage.to - outage.from + (outage.isProbed ? maxProbedExcessMs : maxConfigExcessMs)
    ensure('gapsAreReported', isTight || isExplainedByDelays(gap, model), `No outage explains all of ${JSON.stringify(gap)}`)
  }
}

type Statements = Pick<ArrivalHistory, 'declaredGaps' | 'resolvedGaps' | 'unresolvedGaps'>

/** The periods keep their identity, by which `restoreStatements` recognizes them. */
export const copyStatements = ({ declaredGaps, resolvedGaps, unresolvedGaps }: Statements): Statements => ({
  declaredGaps: [...declaredGaps],
  resolvedGaps: [...resolvedGaps],
  unresolvedGaps: [...unresolvedGaps],
})

/** A restore carries over later declarations, but no later resolution. */
export const restoreStatements = ({ declaredGaps, resolvedGaps }: Statements, backup: Statements): Statements => ({
  declaredGaps,
  resolvedGaps: resolvedGaps.filter((gap) => backup.resolvedGaps.includes(gap)),
  unresolvedGaps: [...backup.unresolvedGaps, ...declaredGaps.filter((gap) => !backup.declaredGaps.includes(gap))],
})

export const checkCoverage = (gaps: readonly Gap[], model: Model, firstFaultAt: number): void => {
  const { callbacks, cutoff } = model
  const isInGap = (time: number): boolean => gaps.some((gap) => Date.parse(gap.from) <= time && time <= getEnd(gap))
  const missed = callbacks.filter(({ status, sentAt, time }) => status === 'absent' && sentAt.length > 0 && time >= cutoff)
  for (const callback of missed) {
    ensure('gapsAreReported', callback.sentAt.some(isInGap), `${describeCallback(callback)} is in none of ${JSON.stringify(gaps)}`)
  }
  checkArrival(gaps, model)
  // A gap that reconciliation found stays open until the next callback.
  for (const gap of gaps.filter(({ cause }) => cause !== 'not-arriving')) {
    ensure('gapsAreReported', getEnd(gap) >= firstFaultAt - maxExcessMs, `No fault explains ${JSON.stringify(gap)}`)
    ensure('finishes', gap.to !== null, `All faults have ended, but not ${JSON.stringify(gap)}`)
  }
}
