import type { DeliveryItem } from './delivery-source.js'
import {
  isTargetThrottled,
  getLanesWithBacklog,
  createWaitingLane,
  type FailureStreak,
  type DeliveryState,
  type WaitingLane,
} from './delivery-state.js'

/**
 * How far the items of a source are delivered. Items that were read are held until they are delivered, or until the place passes them
 * because their lane waits.
 * @param onChange called with what must be stored
 */
export const createDeliveryTracker = <Payload>(begun: DeliveryState, onChange: (standing: DeliveryState) => void) => {
  let standing: DeliveryState = { ...begun, lanes: getLanesWithBacklog(begun) }
  let readTo = begun.place
  /** In recorded order, each with the cursor before it. */
  const held = new Map<DeliveryItem<Payload>, string>()

  /** Moves the place to the oldest item that is held. Items of lanes that wait are passed: the lanes read them again. */
  const moveOn = (changed: DeliveryState['lanes']): void => {
    let lanes = changed
    for (const item of held.keys()) {
      const waits = lanes[item.lane]
      if (!waits) {
        break
      }
      held.delete(item)
      lanes = { ...lanes, [item.lane]: { ...waits, upTo: item.revision, waiting: waits.waiting + 1 } }
    }
    const [place = readTo] = held.values()
    if (place === standing.place && lanes === standing.lanes) {
      return
    }
    standing = { ...standing, place, lanes }
    onChange(standing)
  }
  const without = (lane: string, lanes = standing.lanes): DeliveryState['lanes'] => {
    const { [lane]: _, ...others } = lanes
    return others
  }

  return {
    standing: (): DeliveryState => standing,
    /** Replaces the lanes, for changes that concern only when they are tried. */
    schedule: (change: (standing: DeliveryState) => DeliveryState): void => void (standing = change(standing)),
    /** The target wants no request until then. */
    rest: (until: string): void => {
      if (isTargetThrottled(standing, until)) {
        return
      }
      standing = { ...standing, restsUntil: until }
      onChange(standing)
    },
    held: held as Pick<typeof held, 'keys' | 'size'>,
    readTo: (): string => readTo,
    /** @param cursor where the next read begins */
    add: (items: readonly DeliveryItem<Payload>[], cursor: string): void => {
      if (cursor === readTo) {
        return
      }
      for (const item of items) {
        held.set(item, readTo)
        readTo = item.cursor
      }
      readTo = cursor
      moveOn(standing.lanes)
    },
    taken: (items: readonly DeliveryItem<Payload>[]): void => {
      let { lanes } = standing
      for (const item of items) {
        const { lane, revision, cursor } = item
        const wasPassed = !held.delete(item)
        const waits = lanes[lane]
        if (!waits) {
          continue
        }
        const waiting = Math.max(1, waits.waiting - Number(wasPassed))
        lanes = revision >= waits.upTo ? without(lane, lanes) : { ...lanes, [lane]: { ...waits, after: cursor, waiting, failures: 0 } }
      }
      moveOn(lanes)
    },
    /** The lane of an item waits from then on, or still does. @param fail the next failure after those before */
    failed: (item: DeliveryItem<Payload>, now: string, fail: (before: WaitingLane) => FailureStreak): void => {
      const waits = standing.lanes[item.lane] ?? createWaitingLane(held.get(item)!, now)
      moveOn({ ...standing.lanes, [item.lane]: { ...waits, ...fail(waits) } })
    },
    /** The lane of the oldest item that is held. */
    oldest: (): string | undefined => held.keys().next().value?.lane,
    /** Lets the others pass the lane of the oldest item. */
    passOldest: (now: string): void => {
      const [first] = held.entries()
      if (first) {
        moveOn({ ...standing.lanes, [first[0].lane]: createWaitingLane(first[1], now) })
      }
    },
    /** The lane has no more items up to where the others are. */
    caughtUp: (lane: string): void => moveOn(without(lane)),
    /** The lane has no item up to a cursor. */
    nothingUpTo: (lane: string, after: string): void => moveOn({ ...standing.lanes, [lane]: { ...standing.lanes[lane]!, after } }),
  }
}
