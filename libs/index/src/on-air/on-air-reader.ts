import type { DatabaseSync } from 'node:sqlite'
import { getLatestOnAirStart, wasOwnerAt, type OnAirPeriod } from '#room'
import { decodePageCursor, encodePageCursor, type PageRequest, type PageResult } from '../common/paging.js'
import { broadcastViewColumns, parseBroadcast } from './settled-periods.js'

/** @schemaName OnAirPeriod */
export interface RoomOnAirPeriod extends OnAirPeriod {
  readonly life: number
  /**
   * Whether the account is known to have been on air at the requested time (`at`). It is false if the period's exact start or end is
   * unknown and could be on either side of that time. Present only if the request includes `at`.
   */
  readonly certain?: boolean
}

/** The filters for listing on-air periods. Times are RFC 3339, in UTC, with milliseconds. */
export interface OnAirFilter {
  /** Matches periods that may have lasted beyond this time. */
  readonly from?: string | undefined
  /** Matches periods that may have started before this time. */
  readonly to?: string | undefined
  /** Matches periods that may contain this time. */
  readonly at?: string | undefined
}

const listName = 'on-air'

/** Creates the query that lists the on-air periods of a room. */
export const createOnAirReader = (db: DatabaseSync) => {
  // Filter on the numeric time columns, so that the JSON of broadcasts outside the time range is never parsed.
  const selectBroadcasts = db.prepare(`
    SELECT ${broadcastViewColumns} FROM broadcasts JOIN broadcast_figures ON broadcast = id
    WHERE broadcasts.room_id = :roomId AND on_air IS NOT NULL
      AND (latest_ms IS NULL OR latest_ms >= :from) AND (earliest_ms IS NULL OR earliest_ms <= :to)
    ORDER BY broadcasts.life`)

  function* readPeriods(roomId: string, from: number, to: number): Generator<RoomOnAirPeriod> {
    for (const row of selectBroadcasts.iterate({ roomId, from, to })) {
      const { life, onAirPeriods = [] } = parseBroadcast(row)
      yield* onAirPeriods.map((period) => ({ life, ...period }))
    }
  }

  /** Lists on-air periods, sorted by start time. The cursor contains no account ID, so it stays valid after an account is erased. */
  const listOnAirPeriods = (roomId: string, { limit, cursor, ...filter }: OnAirFilter & PageRequest): PageResult<RoomOnAirPeriod> => {
    const cursorKey = cursor === undefined ? ['0', '0'] : decodePageCursor(cursor, listName, 2)
    const [cursorStart = NaN, cursorSeat = NaN] = cursorKey?.map(Number) ?? []
    if (Number.isNaN(cursorStart + cursorSeat)) {
      return { refused: 'bad-cursor' }
    }
    const from = Math.max(cursorStart, parseTime(filter.from, 0), parseTime(filter.at, 0))
    const to = Math.min(parseTime(filter.to, Number.MAX_SAFE_INTEGER), parseTime(filter.at, Number.MAX_SAFE_INTEGER))

    const items: RoomOnAirPeriod[] = []
    for (const period of readPeriods(roomId, from, to)) {
      const start = Date.parse(getLatestOnAirStart(period))
      const isBeforeCursor = start < cursorStart || (start === cursorStart && period.seat < cursorSeat)
      if (isBeforeCursor || !matches(period, filter)) {
        continue
      }
      if (items.length === limit) {
        return { items, nextCursor: encodePageCursor(listName, [start, period.seat]) }
      }
      items.push(filter.at === undefined ? period : { ...period, certain: wasOwnerAt(period, filter.at) === 'yes' })
    }
    return { items, nextCursor: null }
  }
  return { listOnAirPeriods }
}

const parseTime = (time: string | undefined, fallback: number): number => (time === undefined ? fallback : Date.parse(time))

const matches = (period: OnAirPeriod, { from, to, at }: OnAirFilter): boolean => {
  const earliestStart = period.since ?? period.sinceWithin?.after ?? ''
  const latestEnd = period.until ?? period.untilWithin?.by
  return (
    (from === undefined || latestEnd === undefined || latestEnd > from) &&
    (to === undefined || earliestStart < to) &&
    (at === undefined || wasOwnerAt(period, at) !== 'no')
  )
}
