/** Recognizes the facts whose times are only estimates, and matches each such finding with the callback that has the exact time. */
import type { RoomEventMetadata } from '../events/events.js'
import { isOkFinding } from '../events/ok-finding.js'

/** The fields of a fact that tell how it was dated, and what it shows of the room. */
export interface DatedFact extends Pick<RoomEventMetadata, 'occurredAt' | 'timeSource' | 'source' | 'operationId'> {
  readonly type: string
  readonly exists?: boolean | undefined
  readonly to?: string | undefined
}

export interface DatedEntry {
  readonly summary: DatedFact
}

/** How much too early a check can date a destroy or an OK: the vendor can take 3 s to respond, and its clock is known to about a second. */
export const maxEarlyFindingMs = 4_000

/** How long after its command's effect an OK can be dated: the vendor can take 3 s to respond, and its clock is known to 1.5 s. */
export const maxOkDelayMs = 5_000

/** How long before its room's create an OK can be dated, because the estimate of the vendor's clock can be too early. */
const maxEarlyOkMs = 1_500

/** The start of a life is stored 1.5 s before the request of the OK that shows it. It is the only OK finding without an operation. */
const maxEarlyLifeStartMs = 1_500 + maxEarlyOkMs

const getDelayMs = (earlier: DatedFact, later: DatedFact): number => Date.parse(later.occurredAt) - Date.parse(earlier.occurredAt)

/**
 * True for a `RoomCreated` event whose timestamp is only precise to the second. This is inferred from a timestamp that ends in `.000`,
 * which is rare for a timestamp with millisecond precision.
 */
export const isCreateEventWithoutMilliseconds = ({ type, timeSource, occurredAt }: DatedFact): boolean =>
  type === 'RoomCreated' && timeSource === 'createTime' && occurredAt.endsWith('.000Z')

/** True for a `RoomDestroyed` event that came from a reconciliation check rather than a callback. */
export const isDestroyEventFromReconciliation = ({ type, source }: DatedFact): boolean =>
  type === 'RoomDestroyed' && source === 'reconciliation'

/** True if the event's time is rounded or estimated. The timeline may then place it after a callback that is dated a few seconds later. */
export const mayMoveAfterCallback = (summary: DatedFact): boolean =>
  isCreateEventWithoutMilliseconds(summary) || isDestroyEventFromReconciliation(summary) || isOkFinding(summary)

/** True for the `RoomDestroyed` event that a check dates just before the next life's `CreateTime`. It can be up to a second too early. */
const isDestroyBeforeWholeSecond = (summary: DatedFact): boolean =>
  isDestroyEventFromReconciliation(summary) && summary.occurredAt.endsWith('.999Z')

/** Removes each finding that a nearby callback replaces. `replacedFindings` has it under that callback. */
export const setAsideReplacedFindings = <Entry extends DatedEntry>(entries: readonly Entry[]) => {
  const sorted: Entry[] = []
  const replacedFindings = new Map<Entry, readonly Entry[]>()
  for (const [index, entry] of entries.entries()) {
    const callback = entry.summary.source === 'reconciliation' ? findReplacingCallback(entries, index) : undefined
    if (callback) {
      replacedFindings.set(callback, [...(replacedFindings.get(callback) ?? []), entry])
    } else {
      sorted.push(entry)
    }
  }
  return { sorted, replacedFindings }
}

const findReplacingCallback = <Entry extends DatedEntry>(sorted: readonly Entry[], index: number): Entry | undefined => {
  const { summary } = sorted[index]!
  if (isOkFinding(summary)) {
    return summary.operationId === undefined ? undefined : findOwnCallback(sorted, index)
  }
  return summary.type === 'RoomDestroyed' ? findDestroyCallbackAfter(sorted, index) : undefined
}

/**
 * Returns the nearby callback of the command whose OK finding is at `index`. The finding's time is an estimate, so it can be on either side
 * of that callback, and even in a neighboring life.
 */
const findOwnCallback = <Entry extends DatedEntry>(sorted: readonly Entry[], index: number): Entry | undefined => {
  const finding = sorted[index]!.summary
  let first = index
  while (first > 0 && getDelayMs(sorted[first - 1]!.summary, finding) <= maxOkDelayMs) {
    first -= 1
  }
  for (let next = first; sorted[next] && getDelayMs(finding, sorted[next]!.summary) <= maxEarlyFindingMs; next += 1) {
    const { type, source, timeSource, operationId } = sorted[next]!.summary
    if (source === 'callback' && operationId === finding.operationId && timeSource === 'eventTime' && type !== 'RoomCreated') {
      return sorted[next]
    }
  }
  return undefined
}

/** True if only other OK findings lie between the one at `index` and a create that may have preceded its command. */
export const isFollowedByCreate = (sorted: readonly DatedEntry[], index: number): boolean => {
  const finding = sorted[index]!.summary
  const maxDelayMs = finding.operationId === undefined ? maxEarlyLifeStartMs : maxEarlyOkMs
  for (let next = index + 1; sorted[next] && getDelayMs(finding, sorted[next]!.summary) <= maxDelayMs; next += 1) {
    const { summary } = sorted[next]!
    if (!isOkFinding(summary)) {
      return summary.type === 'RoomCreated'
    }
  }
  return false
}

/**
 * True if the fact proves that the next life had begun at this point in the second of its `CreateTime`. That takes a create with milliseconds,
 * or a read, which names the owner. The time of an OK is an estimate, and so is that of a stored start of a life.
 */
const datesNextLife = (fact: DatedFact): boolean =>
  fact.type === 'RoomCreated'
    ? !isCreateEventWithoutMilliseconds(fact)
    : fact.exists === true && fact.to !== undefined && !isOkFinding(fact)

/** Returns the destroy callback that closely follows a check's destroy at `index`, unless the next life is known to have begun first. */
const findDestroyCallbackAfter = <Entry extends DatedEntry>(sorted: readonly Entry[], index: number): Entry | undefined => {
  const finding = sorted[index]!.summary
  const isBeforeCreateTime = isDestroyBeforeWholeSecond(finding)
  const maxDelayMs = isBeforeCreateTime ? 1000 : maxEarlyFindingMs
  for (let next = index + 1; sorted[next] && getDelayMs(finding, sorted[next]!.summary) <= maxDelayMs; next += 1) {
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
