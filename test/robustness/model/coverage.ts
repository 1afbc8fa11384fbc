import { describeCallback } from './callback.js'
import { ensure } from './invariants.js'
import type { Model } from './model.js'

interface Gap {
  readonly from: string
  readonly to: string | null
}

/** A gap may be this much longer than the real one. */
const maxExcessMs = 60_000

const getEnd = ({ to }: Gap): number => (to === null ? Infinity : Date.parse(to))

export const checkCoverage = (gaps: readonly Gap[], { callbacks, cutoff }: Model, firstFaultAt: number): void => {
  const isInGap = (time: number): boolean => gaps.some((gap) => Date.parse(gap.from) <= time && time <= getEnd(gap))
  const missed = callbacks.filter(({ status, sentAt, time }) => status === 'absent' && sentAt.length > 0 && time >= cutoff)
  for (const callback of missed) {
    ensure('gapsAreReported', callback.sentAt.some(isInGap), `${describeCallback(callback)} is in none of ${JSON.stringify(gaps)}`)
  }
  for (const gap of gaps) {
    ensure('gapsAreReported', getEnd(gap) >= firstFaultAt - maxExcessMs, `No fault explains ${JSON.stringify(gap)}`)
    ensure('finishes', gap.to !== null, `All faults have ended, but not ${JSON.stringify(gap)}`)
  }
}
