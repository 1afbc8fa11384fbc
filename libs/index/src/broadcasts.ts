import type { DatabaseSync } from 'node:sqlite'
import { withSecondsAtLeast, type Broadcast, type StoredBroadcast } from '#room'
import { createBroadcastColumns, type BroadcastColumns } from './broadcast-columns.js'
import type { TotalsGrouping } from './add-broadcasts.js'
import { createTotalsCalculator, type TotalsAccumulator, type TimeBucket, type TotalsFilter } from './broadcast-totals.js'
import { createTopK } from './top-k.js'
import { encodePageCursor, parseViewColumn, decodePageCursor, type PageResult, type PageRequest } from './paging.js'

export type BroadcastSort = 'startedAt' | 'seconds' | 'viewers' | 'coins' | '-startedAt' | '-seconds' | '-viewers' | '-coins'

/** Times are RFC 3339 UTC with milliseconds. */
export interface BroadcastFilter {
  /** Broadcasts that lasted then or later, as far as it may be. */
  readonly from?: string | undefined
  /** Broadcasts that had begun before. */
  readonly to?: string | undefined
  /** The account owned the room for a part of it. */
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
  readonly status?: 'live' | 'ended' | undefined
  readonly cause?: string | undefined
  /** The smallest `secondsAtLeast` to include. */
  readonly minSeconds?: number | undefined
  /** Something was recorded since that a row may depend on. */
  readonly recordedSince?: string | undefined
  /** Default `-startedAt`. */
  readonly sort?: BroadcastSort | undefined
}

/** The column of each order. */
const orders = { startedAt: 'from', seconds: 'seconds', viewers: 'viewers', coins: 'giftCoins' } as const

/** Lists and sums what the lives of rooms came to. */
export const createBroadcastReader = (db: DatabaseSync) => {
  const figures = createBroadcastColumns(db)
  const beginSums = createTotalsCalculator(figures)
  const view = db.prepare('SELECT view FROM broadcasts WHERE id = ?')
  const load = (): void => {
    while (figures.loadNextBatch()) {}
  }

  /** @param now Unix milliseconds; a live broadcast counts up to this time */
  const listBroadcasts = (request: BroadcastFilter & PageRequest, now = Date.now()): PageResult<Broadcast> => {
    const { limit, cursor, sort = '-startedAt', ...filter } = request
    const list = `broadcasts:${sort}`
    const after = cursor === undefined ? undefined : decodePageCursor(cursor, list, 3)
    if (cursor !== undefined && !after) {
      return { refused: 'bad-cursor' }
    }
    load()
    const { room, life, [orders[sort.replace('-', '') as keyof typeof orders]]: column } = figures.columns
    const isDescending = sort.startsWith('-')
    // Unknown values come after all known ones, the highest first.
    const valueOf = (broadcast: number): number => (Number.isNaN(column[broadcast]) ? -1 : column[broadcast]!)
    const roomIdOf = (broadcast: number): string => figures.texts[room[broadcast]!]!
    const inOrder = (difference: number): number => (isDescending ? -difference : difference)
    const compare = (a: number, b: number): number =>
      inOrder(valueOf(a) - valueOf(b) || compareTexts(roomIdOf(a), roomIdOf(b)) || life[a]! - life[b]!)
    const isBeyond = ([value, roomId, number]: readonly string[], broadcast: number): boolean =>
      inOrder(valueOf(broadcast) - Number(value) || compareTexts(roomIdOf(broadcast), roomId!) || life[broadcast]! - Number(number)) > 0

    const matches = matcherOf(figures, filter, now)
    const size = figures.size()
    // One more than asked for shows whether there is another page.
    const first = createTopK(limit + 1, compare)
    let last: number | undefined
    /** The value of the last one. */
    let least = NaN
    for (let step = 0; step < size; step += 1) {
      // Mostly numbered as they began: those that come first are found first.
      const broadcast = isDescending ? size - 1 - step : step
      // Most of them, and the value alone tells.
      if (isDescending ? column[broadcast]! < least : column[broadcast]! > least) {
        continue
      }
      if (!matches(broadcast) || (last !== undefined && compare(broadcast, last) > 0) || (after && !isBeyond(after, broadcast))) {
        continue
      }
      last = first.add(broadcast)
      if (last !== undefined) {
        least = column[last]!
      }
    }
    const found = first.end()
    const page = found.slice(0, limit)
    const end = page.at(-1)
    return {
      items: page.map((broadcast) => withSecondsAtLeast(parseViewColumn<StoredBroadcast>(view.get(broadcast)!), now)),
      nextCursor: end !== undefined && found.length > limit ? encodePageCursor(list, [valueOf(end), roomIdOf(end), life[end]]) : null,
    }
  }
  return {
    listBroadcasts,
    /** Reads a part of what has changed, which lists and sums do too. @returns whether there may be more */
    loadBroadcasts: figures.loadNextBatch,
    /** When the first broadcast began, in Unix milliseconds; undefined while there is none. */
    firstBroadcastStart: (): number | undefined => {
      load()
      const { from, life } = figures.columns
      let first = Infinity
      for (let broadcast = 0; broadcast < figures.size(); broadcast += 1) {
        if (life[broadcast] !== 0 && from[broadcast]! < first) {
          first = from[broadcast]!
        }
      }
      return first === Infinity ? undefined : first
    },
    /**
     * Time is counted where it passed, the vendor's totals where a broadcast ended; those of a broadcast go to the account that
     * owned it longest.
     * @param over in their order
     * @param now Unix milliseconds: until then, a live broadcast has lasted
     * @param filter one owner, whose time alone is counted; one room
     * @returns grows to days in their order, else to the longest time first
     */
    sumBroadcasts: (by: TotalsGrouping, over: readonly TimeBucket[], now: number, filter: TotalsFilter = {}): TotalsAccumulator => {
      load()
      return beginSums(by, over, now, filter)
    },
  }
}

const compareTexts = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** Whether a broadcast fits a filter. */
const matcherOf = (
  { columns, numberOf, ownersOf }: BroadcastColumns,
  filter: BroadcastFilter,
  now: number,
): ((broadcast: number) => boolean) => {
  const { life, room, earliest, latest, leader, isShared, cause, recorded } = columns
  const secondsAtLeast = (broadcast: number): number => {
    const end = Number.isNaN(columns.to[broadcast]) ? now : columns.to[broadcast]!
    return Math.max(0, end - columns.from[broadcast]!) / 1000
  }
  const { status, minSeconds } = filter
  // Nothing is lower or higher than NaN.
  const [from, to, since] = [filter.from, filter.to, filter.recordedSince].map((time) => (time === undefined ? NaN : Date.parse(time)))
  // A text that no broadcast has fits none.
  const [roomId, owner, reason] = [filter.roomId, filter.owner, filter.cause].map((text) =>
    text === undefined ? undefined : (numberOf(text) ?? -1),
  )
  return (broadcast) =>
    life[broadcast] !== 0 &&
    !(latest[broadcast]! <= from! && !(earliest[broadcast]! >= from!)) &&
    !(earliest[broadcast]! >= to!) &&
    !(recorded[broadcast]! < since!) &&
    (minSeconds === undefined || secondsAtLeast(broadcast) >= minSeconds) &&
    (status === undefined || Number.isNaN(latest[broadcast]) === (status === 'live')) &&
    (roomId === undefined || room[broadcast] === roomId) &&
    (reason === undefined || cause[broadcast] === reason) &&
    (owner === undefined ||
      leader[broadcast] === owner ||
      (isShared[broadcast] === 1 && ownersOf(broadcast)!.some(({ account }) => account === owner)))
}
