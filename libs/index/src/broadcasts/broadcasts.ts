import type { DatabaseSync } from 'node:sqlite'
import { compareStrings, mergeIntervals, toBroadcastView, type Broadcast, type Interval } from '#room'
import { createBroadcastColumns, type BroadcastColumns } from './broadcast-columns.js'
import { createCountedSecondsMeter } from './counted-seconds.js'
import { createEndingMatcher, getEndingRange, type EndingFilter } from './ending-filter.js'
import { createOnAirTest, createOwnerTest } from './owner-filter.js'
import type { TotalsOrder } from './totals/totals-order.js'
import type { GapOptions, TimeBucket, TotalsFilter, TotalsGrouping } from './totals/totals-query.js'
import { createTotalsCalculator, type TotalsCalculation } from './totals/broadcast-totals.js'
import { countOwnerChanges } from '../owners/count-owner-changes.js'
import { calculateSeries } from './totals/series.js'
import { broadcastViewColumns, parseBroadcast } from '../on-air/settled-periods.js'
import { createTopKSelector } from '../common/top-k.js'
import { encodePageCursor, decodePageCursor, type AnyOf, type PageResult, type PageRequest } from '../common/paging.js'

/** The column that each sort order uses. */
const sortColumns = { startedAt: 'from', endedAt: 'latest', seconds: 'seconds', viewers: 'viewers', coins: 'giftCoins' } as const

type SortField = keyof typeof sortColumns | 'countedSeconds'
export type BroadcastSort = SortField | `-${SortField}`

/** The filters and sort order of the broadcast list. Times are RFC 3339, in UTC, with milliseconds. */
export interface BroadcastFilter extends EndingFilter {
  /** Matches broadcasts that were, or may have been, live at or after this time. */
  readonly from?: string | undefined
  /** Matches broadcasts that started before this time. */
  readonly to?: string | undefined
  /** Matches broadcasts that this account owned at any point, even if its time as owner is unknown. */
  readonly owner?: AnyOf | undefined
  /** With `owner`, also matches other people's broadcasts in which that account was on air within the range. */
  readonly coHosted?: boolean | undefined
  readonly roomId?: AnyOf | undefined
  readonly life?: number | undefined
  readonly cause?: string | undefined
  /** Matches broadcasts that are known to have lasted at least this many seconds (`secondsAtLeast`). */
  readonly minSeconds?: number | undefined
  /** Matches broadcasts that may have been changed by an event recorded at or after this time. */
  readonly recordedSince?: string | undefined
  /** Default: `-startedAt`. */
  readonly sort?: BroadcastSort | undefined
}

/** Creates the queries that list broadcasts and compute their totals. */
export const createBroadcastReader = (db: DatabaseSync) => {
  const figures = createBroadcastColumns(db)
  const startTotals = createTotalsCalculator(figures)
  const selectView = db.prepare(`SELECT ${broadcastViewColumns} FROM broadcasts WHERE id = ?`)
  const selectByUntimedOwner = db.prepare('SELECT id FROM untimed_owners JOIN broadcasts USING (room_id, life) WHERE account = ?')
  const loadChanges = (): void => {
    while (figures.loadNextBatch()) {
      // The loop body is empty because the call in the condition loads the next batch.
    }
  }

  /**
   * Returns one page of matching broadcasts.
   * @param now The current time in Unix milliseconds, used to compute the duration of broadcasts that are still live.
   */
  const listBroadcasts = (request: BroadcastFilter & GapOptions & PageRequest, now = Date.now()): PageResult<Broadcast> => {
    const { limit, cursor, count, sort = '-startedAt', gaps = [], ...filter } = request
    const listName = `broadcasts:${sort}`
    const sortField = sort.replace('-', '') as SortField
    const isComputed = sortField === 'countedSeconds'
    const after = cursor === undefined ? undefined : decodePageCursor(cursor, listName, isComputed ? 4 : 3)
    if (cursor !== undefined && !after) {
      return { refused: 'bad-cursor' }
    }
    loadChanges()
    const { room, life } = figures.columns
    const owners = filter.owner === undefined ? undefined : [filter.owner].flat()
    const range = toRange(filter)
    // The cursor keeps the first page's time. Otherwise, a live broadcast could grow past the cursor, and be skipped.
    const sortedAt = Number(after?.[3] ?? now)
    const column = isComputed ? undefined : figures.columns[sortColumns[sortField]]
    const getSortValue = column ? (broadcast: number) => column[broadcast]! : createCountedSecondsMeter(figures, owners, sortedAt, range)
    const isDescending = sort.startsWith('-')
    // Unknown values sort as -1, so they come last in descending order.
    const valueOf = (broadcast: number): number => {
      const value = getSortValue(broadcast)
      return Number.isNaN(value) ? -1 : value
    }
    const roomIdOf = (broadcast: number): string => figures.strings[room[broadcast]!]!
    const applyDirection = (difference: number): number => (isDescending ? -difference : difference)
    const compare = (a: number, b: number): number =>
      applyDirection(valueOf(a) - valueOf(b) || compareStrings(roomIdOf(a), roomIdOf(b)) || life[a]! - life[b]!)
    const isAfterCursor = ([value, roomId, lifeNumber]: readonly string[], broadcast: number): boolean =>
      applyDirection(
        valueOf(broadcast) - Number(value) || compareStrings(roomIdOf(broadcast), roomId!) || life[broadcast]! - Number(lifeNumber),
      ) > 0

    const untimedBroadcasts = new Set(owners?.flatMap((owner) => selectByUntimedOwner.all(owner).map(({ id }) => Number(id))))
    const isOwned = createOwnerTest(figures, owners, untimedBroadcasts)
    const isOnAir = filter.coHosted && owners ? createOnAirTest(figures, owners, now, range) : undefined
    const matchesOtherFilters = createMatcher(figures, filter, now)
    const matches = (broadcast: number): boolean => matchesOtherFilters(broadcast) && (isOwned(broadcast) || isOnAir?.(broadcast) === true)
    const scannedRange = getEndingRange(filter) ?? range
    const roomIds = [filter.roomId ?? []].flat()
    const candidates =
      roomIds.length === 1 ? figures.findInRoom(roomIds[0]!) : scannedRange && figures.findCandidates(scannedRange.from, scannedRange.to)
    const size = candidates?.length ?? figures.size()
    let total = 0
    // Collect one extra item to find out whether there is another page.
    const topItems = createTopKSelector(limit + 1, compare)
    let cutoff: number | undefined
    /** The sort value of `cutoff`, which is the last broadcast that can still be included in the page. */
    let cutoffValue = NaN
    for (let step = 0; step < size; step += 1) {
      // Broadcasts are numbered roughly by start time, so scanning in sort direction finds the best candidates early.
      const index = isDescending ? size - 1 - step : step
      const broadcast = candidates ? candidates[index]! : index
      if (count && matches(broadcast)) {
        total += 1
      }
      // Most broadcasts can be skipped just by comparing their sort value with the cutoff.
      if (column && (isDescending ? column[broadcast]! < cutoffValue : column[broadcast]! > cutoffValue)) {
        continue
      }
      if (!matches(broadcast) || (cutoff !== undefined && compare(broadcast, cutoff) > 0) || (after && !isAfterCursor(after, broadcast))) {
        continue
      }
      cutoff = topItems.add(broadcast)
      if (cutoff !== undefined) {
        cutoffValue = getSortValue(cutoff)
      }
    }
    const results = topItems.finish()
    const page = results.slice(0, limit)
    const end = page.at(-1)
    const toCursor = (last: number): string =>
      encodePageCursor(listName, [valueOf(last), roomIdOf(last), life[last], ...(isComputed ? [sortedAt] : [])])
    const mergedGaps = mergeIntervals(gaps)
    const toItem = (broadcast: number): Broadcast => {
      const view = toBroadcastView(parseBroadcast(selectView.get(broadcast)!), now, range, mergedGaps, owners)
      return isOnAir ? { ...view, isCoHosted: !isOwned(broadcast) } : view
    }
    return {
      items: page.map(toItem),
      nextCursor: end !== undefined && results.length > limit ? toCursor(end) : null,
      ...(count && { total }),
    }
  }
  return {
    listBroadcasts,
    /** Returns the distinct causes for which broadcasts have ended. */
    listCauses: (): readonly string[] => {
      loadChanges()
      const { cause, life } = figures.columns
      const ids = new Set(cause.subarray(0, figures.size()).filter((_, broadcast) => life[broadcast] !== 0))
      return [...ids].flatMap((id) => figures.strings[id] ?? [])
    },
    countRenumberings: figures.countRenumberings,
    /** Loads one batch of changes into memory. Lists and totals also do this on demand. Returns true if there may be more. */
    loadBroadcasts: figures.loadNextBatch,
    /** Returns the start of the earliest broadcast in Unix milliseconds, or undefined if there are no broadcasts. */
    firstBroadcastStart: (): number | undefined => {
      loadChanges()
      const { from, life, hasOnAir } = figures.columns
      let first = Infinity
      for (let broadcast = 0; broadcast < figures.size(); broadcast += 1) {
        if (life[broadcast] !== 0 && from[broadcast]! < first) {
          first = from[broadcast]!
        }
        // If the callback for the room's creation was lost, an on-air period can begin before the broadcast's recorded start.
        if (hasOnAir[broadcast] === 1) {
          first = Math.min(first, figures.onAirOf(broadcast)[0]?.from ?? Infinity)
        }
      }
      return first === Infinity ? undefined : first
    },
    /**
     * Computes the totals of broadcasts. A broadcast's duration is split across the time buckets that it overlaps. The vendor's statistics
     * are added to the bucket in which the broadcast ended, and are credited to the account that owned the room the longest.
     * @param buckets The time buckets, in chronological order.
     * @param now The current time in Unix milliseconds. Live broadcasts are measured up to this time.
     * @param filter Selects rooms or owners. With owners, only their time is counted.
     */
    sumBroadcasts: (
      by: TotalsGrouping,
      buckets: readonly TimeBucket[],
      now: number,
      filter: TotalsFilter & TotalsOrder = {},
    ): TotalsCalculation => {
      loadChanges()
      return startTotals(by, buckets, now, filter)
    },
    /** Computes one item for each time bucket. The parameters are those of `sumBroadcasts`. */
    calculateBroadcastSeries: (buckets: readonly TimeBucket[], now: number, filter: TotalsFilter = {}) => {
      loadChanges()
      return calculateSeries(figures, buckets, now, filter, countOwnerChanges(db, buckets, filter))
    },
  }
}

const toRange = ({ from, to }: BroadcastFilter): Interval | undefined => {
  if (from === undefined && to === undefined) {
    return undefined
  }
  return { from: from === undefined ? -Infinity : Date.parse(from), to: to === undefined ? Infinity : Date.parse(to) }
}

/** Creates a predicate that tests a broadcast against every filter but the owner. */
const createMatcher = (figures: BroadcastColumns, filter: BroadcastFilter, now: number): ((broadcast: number) => boolean) => {
  const { columns, findStringIds } = figures
  const matchesEnding = createEndingMatcher(figures, filter)
  const { life, room, earliest, latest, cause, recorded } = columns
  const secondsAtLeast = (broadcast: number): number => {
    const end = Number.isNaN(columns.to[broadcast]) ? now : columns.to[broadcast]!
    return Math.max(0, end - columns.from[broadcast]!) / 1000
  }
  const { minSeconds } = filter
  // A time that the filter omits becomes NaN. Every comparison with NaN is false, so the negated comparisons below match every broadcast.
  const [from, to, since] = [filter.from, filter.to, filter.recordedSince].map((time) => (time === undefined ? NaN : Date.parse(time)))
  const [roomIds, causes] = [filter.roomId, filter.cause].map(findStringIds)
  return (broadcast) =>
    life[broadcast] !== 0 &&
    (filter.life === undefined || life[broadcast] === filter.life) &&
    !(latest[broadcast]! <= from! && !(earliest[broadcast]! >= from!)) &&
    // Include a zero-length broadcast that occurs exactly at `to`, because the summary counts its statistics in this range.
    !(earliest[broadcast]! >= to! && latest[broadcast] !== to) &&
    !(recorded[broadcast]! < since!) &&
    (minSeconds === undefined || secondsAtLeast(broadcast) >= minSeconds) &&
    (matchesEnding === undefined || matchesEnding(broadcast)) &&
    (roomIds === undefined || roomIds.has(room[broadcast]!)) &&
    (causes === undefined || causes.has(cause[broadcast]!))
}
