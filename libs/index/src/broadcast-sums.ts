import { addBroadcasts, at, width, type SumBy } from './add-broadcasts.js'
import type { BroadcastColumns } from './broadcast-columns.js'
import { createFirstOfMany } from './first-of-many.js'

/** A stretch of time that figures are summed for, in Unix milliseconds: `[from, to)`. */
export interface Stretch {
  readonly key: string
  readonly from: number
  readonly to: number
}

/** The totals of some broadcasts. */
export interface BroadcastSum {
  /** The account, the room id or the day; `null`: time of which nobody knows the owner. */
  readonly key: string | null
  readonly broadcasts: number
  /** The certain part of their time. @fraction */
  readonly seconds: number
  readonly viewers: number
  readonly giftsSent: number
  readonly giftCoins: number
  readonly giftSenders: number
  readonly likes: number
  /** Of those that ended: so many without totals of the vendor. */
  readonly withoutStatistics: number
  /** So many of which a time or an owner is only known within bounds. */
  readonly uncertain: number
}

export interface SumFilter {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
  /** Sums at the beginning that are left out. */
  readonly skip?: number
  /** Default: all. */
  readonly limit?: number
}

const counts = Object.keys(at).slice(1, at.last) as readonly Exclude<keyof BroadcastSum, 'key' | 'seconds'>[]

/** Broadcasts that are added up in about 20 ms. */
const addedAtOnce = 250_000

/** Rooms and accounts that may be heard of for the first time meanwhile. */
const newNames = 10_000

/** A sum that grows bit by bit, since all else waits meanwhile. What changes before its end counts as it is when its turn comes. */
export interface GrowingSums {
  /** @returns whether there is more */
  addSome(): boolean
  /** The sums, once all is added. */
  end(): readonly BroadcastSum[]
}

/** See `sumBroadcasts`. */
export const createSums = (broadcasts: BroadcastColumns) => {
  const { texts, numberOf, size } = broadcasts
  // Kept for the next one: the garbage collector stops everything for memory of this size.
  let kept: Float64Array = new Float64Array()
  const takeEmpty = (keys: number): Float64Array => {
    const length = width * (keys + newNames)
    const taken = kept.length < length ? new Float64Array(2 * length) : kept.fill(0, 0, length)
    kept = new Float64Array()
    return taken
  }

  return (by: SumBy, over: readonly Stretch[], now: number, { skip = 0, limit = Infinity, ...filter }: SumFilter): GrowingSums => {
    const [owner, roomId] = [filter.owner, filter.roomId].map((text) => (text === undefined ? undefined : (numberOf(text) ?? -1)))
    // By the number of the owner or the room, or the place of the day.
    const lengthNow = (): number => (by === 'day' ? over.length : texts.length)
    const sums = takeEmpty(lengthNow())
    const [starts, ends] = [Float64Array.from(over, (one) => one.from), Float64Array.from(over, (one) => one.to)]
    const question = { by, owner, roomId, now, starts, ends }
    const count = size()
    const nameOf = (key: number): string | null => (by === 'day' ? over[key]!.key : texts[key]!)
    const timeOf = (key: number): number => sums[width * key + at.ms]!
    const compare = (a: number, b: number): number =>
      by === 'day' ? a - b : timeOf(b) - timeOf(a) || (String(nameOf(a)) < String(nameOf(b)) ? -1 : 1)
    /** The keys of the sums that are asked for. */
    const rank = (): readonly number[] => {
      const first = createFirstOfMany(skip + limit, compare)
      let least = -1
      const length = lengthNow()
      for (let key = 0; key < length; key += 1) {
        if (sums[width * key + at.isNamed] === 0 || sums[width * key + at.ms]! < least) continue
        const last = first.add(key)
        if (last !== undefined && by !== 'day') least = timeOf(last)
      }
      return first.end().slice(skip)
    }
    const itemOf = (key: number): BroadcastSum => ({
      key: nameOf(key),
      seconds: timeOf(key) / 1000,
      ...(Object.fromEntries(counts.map((name) => [name, sums[width * key + at[name]]!])) as Record<(typeof counts)[number], number>),
    })

    let added = 0
    return {
      addSome: () => {
        const first = added
        added = Math.min(count, added + addedAtOnce)
        addBroadcasts(broadcasts, question, sums, first, added)
        return added < count
      },
      end: () => {
        const ended = rank().map(itemOf)
        kept = sums
        return ended
      },
    }
  }
}
