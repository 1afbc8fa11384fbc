import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { IntersectionType } from '@nestjs/swagger'
import type { BroadcastSort, BroadcastSum } from '#index'
import { isRefusal, type Page } from '#ledger'
import type { Broadcast } from '#room'
import {
  FreshQuery,
  OptionalBoolean,
  OptionalChoice,
  OptionalNumber,
  OptionalText,
  OptionalTime,
  PageQuery,
  TimeZone,
  usualLimit,
} from '../http/fields.js'
import type { IndexLag } from '../health/lag.js'
import { QueryWith } from '../http/messages.js'
import { Rooms } from '../parts.js'
import type { Refused } from '../http/refusals.js'
import { daysBetween } from './days.js'
import { readRecordedUntil, type RecordedUntil } from './rooms.js'

class Selection {
  @OptionalTime('Broadcasts that lasted after this time.') from?: string
  @OptionalTime('Broadcasts that had begun before this time.') to?: string
  @OptionalText(Infinity, 'Account that owned the room for a part of it.') owner?: string
  @OptionalText(48, 'One room.') roomId?: string
}
class BroadcastFilters extends Selection {
  @OptionalChoice(['live', 'ended'], 'Default: both.') status?: 'live' | 'ended'
  @OptionalText(200, 'Why it ended, as the vendor sent it, or Superseded.') cause?: string
  @OptionalNumber(0, Number.MAX_SAFE_INTEGER, 'The smallest secondsAtLeast to include.') minSeconds?: number
  @OptionalTime('Broadcasts of which something was recorded at or after this time.') recordedSince?: string
  @OptionalChoice(
    ['startedAt', 'seconds', 'viewers', 'coins', '-startedAt', '-seconds', '-viewers', '-coins'],
    'Order; a minus before it turns it round. Default -startedAt.',
  )
  sort?: BroadcastSort
}
export class BroadcastsQuery extends IntersectionType(PageQuery, BroadcastFilters) {
  @OptionalChoice(['json', 'csv'], 'json (default) comes page by page; csv is one file.') format?: 'json' | 'csv'
  @OptionalBoolean('Of csv: with a byte order mark, by which Excel knows that names are in UTF-8.') bom?: boolean
}
export type BroadcastsPage = Page<Broadcast> & IndexLag & RecordedUntil
export class ListBroadcasts extends QueryWith<Omit<BroadcastsQuery, 'format' | 'bom'>, BroadcastsPage | Refused> {}

@QueryHandler(ListBroadcasts)
export class ListBroadcastsHandler implements IQueryHandler<ListBroadcasts> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { minPosition, limit = usualLimit, ...filter } }: ListBroadcasts): Promise<BroadcastsPage | Refused> {
    const behind = (await this.rooms.fresh('directory', minPosition)) ?? backwards(filter)
    if (behind) return behind
    const recordedUntil = await readRecordedUntil(this.rooms, filter.recordedSince)
    if (isRefusal(recordedUntil)) return recordedUntil
    await this.rooms.directory.loadBroadcasts()
    const page = this.rooms.directory.listBroadcasts({ limit, ...filter })
    return isRefusal(page) ? page : { ...page, ...recordedUntil, ...(await this.rooms.indexLag()) }
  }
}

export class SummaryQuery extends IntersectionType(FreshQuery, Selection) {
  @OptionalChoice(['owner', 'day', 'room'], 'What the figures are summed for. Default owner.') by?: 'owner' | 'day' | 'room'
  @TimeZone('With by=day: the time zone whose midnights part the days') zone?: string
  @OptionalNumber(1, 500, 'Items in the answer, 1 to 500. Default 500.') limit?: number
  @OptionalNumber(0, Number.MAX_SAFE_INTEGER, 'nextCursor of the page before.') cursor?: number
}
type Summary = Page<BroadcastSum> & IndexLag
export class SumBroadcasts extends QueryWith<SummaryQuery, Summary | Refused> {}

/** Days in one answer. */
const maxDays = 1_100
/** Milliseconds, where clocks change. */
const shortestDay = 22 * 3_600_000

@QueryHandler(SumBroadcasts)
export class SumBroadcastsHandler implements IQueryHandler<SumBroadcasts> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: query }: SumBroadcasts): Promise<Summary | Refused> {
    const { by = 'owner', zone = 'UTC', limit = 500, cursor = 0, minPosition } = query
    const behind = (await this.rooms.fresh('directory', minPosition)) ?? backwards(query)
    if (behind) return behind
    const { directory, indexLag } = this.rooms
    const now = Date.now()
    await directory.loadBroadcasts()
    const to = query.to === undefined ? now + 1 : Math.min(Date.parse(query.to), now + 1)
    const asked = query.from === undefined ? -Infinity : Date.parse(query.from)
    // To find the first one takes time, and matters only where there may be too many days.
    const from = by !== 'day' || to - asked < maxDays * shortestDay ? asked : Math.max(asked, directory.firstBroadcast() ?? now)
    const stretches = by === 'day' ? daysBetween(from, to, zone, maxDays) : [{ key: '', from, to }]
    if (!stretches) return { refused: 'bad-field', field: 'from', message: `must lie at most ${maxDays} days before the end` }
    // One more than asked for shows whether there is another page.
    const sums = from < to ? await directory.sumBroadcasts(by, stretches, now, { ...query, skip: cursor, limit: limit + 1 }) : []
    return { items: sums.slice(0, limit), nextCursor: sums.length > limit ? String(cursor + limit) : null, ...(await indexLag()) }
  }
}

const backwards = ({ from, to }: Selection): Refused | undefined =>
  from !== undefined && to !== undefined && from >= to
    ? { refused: 'bad-field', field: 'to', message: 'must be later than from' }
    : undefined
