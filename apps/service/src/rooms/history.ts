import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { IntersectionType } from '@nestjs/swagger'
import type { JsonText } from '#formats'
import { isRefusal, openRoom, readHistoryPage, type Refusal } from '#ledger'
import { eventTypes, type HistoryFact } from '#room'
import { OptionalChoice, OptionalChoices, OptionalTime, PageQuery, usualLimit } from '../http/fields.js'
import { QueryWith } from '../http/messages.js'
import { Rooms } from '../parts.js'
import { TwoTimes } from './rooms.js'

class HistoryFilters {
  @OptionalChoice(['asc', 'desc'], 'Order of recording; default asc.') order?: 'asc' | 'desc'
  @OptionalChoices(eventTypes, 'Types of event') types?: string[]
  @OptionalTime('Happened at or after this time.') from?: string
  @OptionalTime('Happened before this time.') to?: string
  @OptionalChoice(['operations'], 'operations: requests and outcomes too.') include?: 'operations'
}
export class HistoryQuery extends IntersectionType(PageQuery, TwoTimes, HistoryFilters) {}
type HistoryPage = Exclude<Awaited<ReturnType<typeof readHistoryPage>>, Refusal>
export class ReadHistory extends QueryWith<{ roomId: string; query: HistoryQuery }, JsonText<HistoryPage> | Refusal> {}

@QueryHandler(ReadHistory)
export class ReadHistoryHandler implements IQueryHandler<ReadHistory> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { roomId, query } }: ReadHistory): Promise<JsonText<HistoryPage> | Refusal> {
    const { fresh, ledger, pages } = this.rooms
    const { minPosition, ...asked } = query
    return (
      (await fresh('ledger', minPosition)) ??
      pages(['history', roomId, asked], await ledger.revisionOf(roomId), () => this.read(roomId, asked))
    )
  }

  private async read(roomId: string, query: HistoryQuery): Promise<HistoryPage | Refusal> {
    const room = await openRoom<HistoryFact>(this.rooms, { emitted: 'roomHistory', roomId }, query)
    if (isRefusal(room)) return room
    const { limit = usualLimit, order = 'asc', include, ...filter } = query
    // A client that names a type of request wants to see it.
    const includeOperations = include === 'operations' || filter.types !== undefined
    return readHistoryPage(room, roomId, { limit, order, includeOperations, ...filter })
  }
}
