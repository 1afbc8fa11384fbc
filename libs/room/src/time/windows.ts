/** Says within which period a fact occurred if its time is only an estimate. `placement.ts` places such facts among the callbacks. */
import type { TimeWindow } from '../events/events.js'
import type { DatedFact } from './dated-fact.js'
import { inferWindow } from './facts-without-windows.js'
import { addMilliseconds, maxTimestamp, minTimestamp } from './timestamps.js'

/** No fact is placed further than this from its own time: the vendor can take 3 s to respond, and its clock is known to 1.5 s. */
export const maxShiftMs = 5_000

/** Returns the whole second of a `CreateTime`. */
export const getSecondWindow = (second: string): TimeWindow => ({ after: addMilliseconds(second, -1), by: addMilliseconds(second, 999) })

export const limitWindow = (occurredAt: string, { after, by }: TimeWindow): TimeWindow => ({
  after: maxTimestamp(after, addMilliseconds(occurredAt, -maxShiftMs)),
  by: minTimestamp(by, addMilliseconds(occurredAt, maxShiftMs)),
})

/** True for a create callback that is dated by a `CreateTime` in whole seconds. */
export const isRoundedCreate = ({ type, source, timeSource, occurredAt }: DatedFact): boolean =>
  type === 'RoomCreated' && source === 'callback' && timeSource === 'createTime' && Date.parse(occurredAt) % 1000 === 0

/** Returns the period in which a fact occurred, or undefined if its time counts as exact. */
export const getWindow = (fact: DatedFact): TimeWindow | undefined => {
  if (fact.source === 'reconciliation') {
    return fact.window ?? inferWindow(fact)
  }
  return isRoundedCreate(fact) ? getSecondWindow(fact.occurredAt) : undefined
}

/** True if the timeline may place the fact beside a callback that is dated up to `maxShiftMs` away. */
export const mayBeMoved = (fact: DatedFact): boolean => fact.source === 'reconciliation' || isRoundedCreate(fact)
