import type { Item } from './source.js'
import { isResting, passedLanes, waitingFrom, type Failing, type Standing, type Waiting } from './standing.js'

/**
 * How far the items of a source are delivered. Items that were read are held until they are delivered, or until the place passes them
 * because their lane waits.
 * @param onChange called with what must be stored
 */
export const createProgress = <Payload>(begun: Standing, onChange: (standing: Standing) => void) => {
  let standing: Standing = { ...begun, lanes: passedLanes(begun) }
  let readTo = begun.place
  /** In recorded order, each with the cursor before it. */
  const held = new Map<Item<Payload>, string>()

  /** Moves the place to the oldest item that is held. Items of lanes that wait are passed: the lanes read them again. */
  const moveOn = (changed: Standing['lanes']): void => {
    let lanes = changed
    for (const item of held.keys()) {
      const waits = lanes[item.lane]
      if (!waits) break
      held.delete(item)
      lanes = { ...lanes, [item.lane]: { ...waits, upTo: item.revision, waiting: waits.waiting + 1 } }
    }
    const [place = readTo] = held.values()
    if (place === standing.place && lanes === standing.lanes) return
    standing = { ...standing, place, lanes }
    onChange(standing)
  }
  const without = (lane: string, lanes = standing.lanes): Standing['lanes'] => {
    const { [lane]: _, ...others } = lanes
    return others
  }

  return {
    standing: (): Standing => standing,
    /** Replaces the lanes, for changes that concern only when they are tried. */
    schedule: (change: (standing: Standing) => Standing): void => void (standing = change(standing)),
    /** The target wants no request until then. */
    rest: (until: string): void => {
      if (isResting(standing, until)) return
      standing = { ...standing, restsUntil: until }
      onChange(standing)
    },
    held: held as Pick<typeof held, 'keys' | 'size'>,
    readTo: (): string => readTo,
    /** @param cursor where the next read begins */
    add: (items: readonly Item<Payload>[], cursor: string): void => {
      if (cursor === readTo) return
      for (const item of items) {
        held.set(item, readTo)
        readTo = item.cursor
      }
      readTo = cursor
      moveOn(standing.lanes)
    },
    taken: (items: readonly Item<Payload>[]): void => {
      let { lanes } = standing
      for (const item of items) {
        const { lane, revision, cursor } = item
        const wasPassed = !held.delete(item)
        const waits = lanes[lane]
        if (!waits) continue
        const waiting = Math.max(1, waits.waiting - Number(wasPassed))
        lanes = revision >= waits.upTo ? without(lane, lanes) : { ...lanes, [lane]: { ...waits, after: cursor, waiting, failures: 0 } }
      }
      moveOn(lanes)
    },
    /** The lane of an item waits from then on, or still does. @param fail the next failure after those before */
    failed: (item: Item<Payload>, now: string, fail: (before: Waiting) => Failing): void => {
      const waits = standing.lanes[item.lane] ?? waitingFrom(held.get(item)!, now)
      moveOn({ ...standing.lanes, [item.lane]: { ...waits, ...fail(waits) } })
    },
    /** The lane of the oldest item that is held. */
    oldest: (): string | undefined => held.keys().next().value?.lane,
    /** Lets the others pass the lane of the oldest item. */
    passOldest: (now: string): void => {
      const [first] = held.entries()
      if (first) moveOn({ ...standing.lanes, [first[0].lane]: waitingFrom(first[1], now) })
    },
    /** The lane has no more items up to where the others are. */
    caughtUp: (lane: string): void => moveOn(without(lane)),
    /** The lane has no item up to a cursor. */
    nothingUpTo: (lane: string, after: string): void => moveOn({ ...standing.lanes, [lane]: { ...standing.lanes[lane]!, after } }),
  }
}
