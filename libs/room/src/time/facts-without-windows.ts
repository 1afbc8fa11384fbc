/**
 * The rules that only stored events need. Releases up to 0.15.0 dated a finding by a point and stored no window. These rules read such
 * findings as those releases did, so that their lives keep their numbers.
 */
import type { TimeWindow } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'
import { isDestroyEventFromReconciliation, type DatedEntry, type DatedFact } from './dated-fact.js'
import { addMilliseconds, getElapsedMs } from './timestamps.js'

/** How much too early an OK was dated at most. */
const maxEarlyOkMs = 1_500
/** The start of a life was stored 1.5 s before the request of the OK that shows it. It is the only OK finding without an operation. */
const maxEarlyLifeStartMs = 1_500 + maxEarlyOkMs
/** How much too early a check dated a destroy at most. */
const maxEarlyDestroyMs = 4_000

/** Returns the window of an OK that shows an open room. Other findings without a window stay at their time. */
export const inferWindow = (finding: DatedFact): TimeWindow | undefined => {
  const { occurredAt, operationId, exists } = finding
  if (!isOkFinding(finding) || exists === false) {
    return undefined
  }
  const maxEarlyMs = operationId === undefined ? maxEarlyLifeStartMs : maxEarlyOkMs
  return { after: addMilliseconds(occurredAt, -1), by: addMilliseconds(occurredAt, maxEarlyMs) }
}

/**
 * True if the fact proves that the next life had begun at this point in the second of its `CreateTime`. That takes a create with milliseconds,
 * or a read, which names the owner.
 */
const datesNextLife = (fact: DatedFact): boolean =>
  fact.type === 'RoomCreated'
    ? fact.timeSource !== 'createTime' || !fact.occurredAt.endsWith('.000Z')
    : fact.exists === true && fact.to !== undefined && !isOkFinding(fact)

/** Returns the destroy callback that closely follows a check's destroy at `index`, unless the next life is known to have begun first. */
export const findDestroyCallbackAfter = <Entry extends DatedEntry>(sorted: readonly Entry[], index: number): Entry | undefined => {
  const finding = sorted[index]!.summary
  if (finding.window || !isDestroyEventFromReconciliation(finding)) {
    return undefined
  }
  // A check that found a later `CreateTime` dated its destroy just before that second.
  const isBeforeCreateTime = finding.occurredAt.endsWith('.999Z')
  const maxDelayMs = isBeforeCreateTime ? 1000 : maxEarlyDestroyMs
  for (let next = index + 1; sorted[next] && getElapsedMs(finding.occurredAt, sorted[next]!.summary.occurredAt) <= maxDelayMs; next += 1) {
    const { summary } = sorted[next]!
    if (summary.type === 'RoomDestroyed') {
      const isExact = !isDestroyEventFromReconciliation(summary) && (isBeforeCreateTime || summary.timeSource !== 'received')
      return isExact ? sorted[next] : undefined
    }
    const showsNextLife = isBeforeCreateTime ? datesNextLife(summary) : summary.exists === true || summary.type === 'RoomCreated'
    if (showsNextLife) {
      return undefined
    }
  }
  return undefined
}
