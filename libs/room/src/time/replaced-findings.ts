/** Matches a finding with the callback that has the exact time of the same change. */
import { isOkFinding } from '../events/ok-finding.js'
import type { DatedEntry } from './dated-fact.js'
import { findDestroyCallbackAfter } from './facts-without-windows.js'
import { getElapsedMs } from './timestamps.js'
import { maxShiftMs } from './windows.js'

/** Removes each finding that a nearby callback replaces. `findingsByCallback` has it under that callback. */
export const setAsideReplacedFindings = <Entry extends DatedEntry>(sorted: readonly Entry[]) => {
  const remaining: Entry[] = []
  const findingsByCallback = new Map<Entry, Entry[]>()
  for (const [index, entry] of sorted.entries()) {
    const callback = isOkFinding(entry.summary) ? findOwnCallback(sorted, index) : findDestroyCallbackAfter(sorted, index)
    if (callback) {
      findingsByCallback.set(callback, [...(findingsByCallback.get(callback) ?? []), entry])
    } else {
      remaining.push(entry)
    }
  }
  return { remaining, findingsByCallback }
}

/** Returns the nearby callback of the command whose OK finding is at `index`. It can be on either side, and even in a neighboring life. */
const findOwnCallback = <Entry extends DatedEntry>(sorted: readonly Entry[], index: number): Entry | undefined => {
  const finding = sorted[index]!.summary
  const isNear = (entry: Entry | undefined): boolean =>
    entry !== undefined && Math.abs(getElapsedMs(entry.summary.occurredAt, finding.occurredAt)) <= maxShiftMs
  if (finding.operationId === undefined) {
    return undefined
  }
  let first = index
  while (isNear(sorted[first - 1])) {
    first -= 1
  }
  for (let next = first; isNear(sorted[next]); next += 1) {
    const { source, timeSource, operationId } = sorted[next]!.summary
    if (source === 'callback' && operationId === finding.operationId && timeSource !== 'received') {
      return sorted[next]
    }
  }
  return undefined
}
