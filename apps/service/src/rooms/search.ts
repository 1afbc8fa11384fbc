import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Found } from '#index'
import type { IndexLag } from '../health/lag.js'
import { OptionalNumber, Text } from '../http/fields.js'
import { QueryWith } from '../http/messages.js'
import { Rooms } from '../parts.js'

export class SearchQuery {
  @Text(200, 'What somebody remembers: a part of the id, the name or the owner of a room, or a whole operation id.') q!: string
  @OptionalNumber(1, 50, 'Rooms, and accounts, in the answer: 1 to 50; default 8.') limit?: number
}
interface SearchAnswer extends Found, IndexLag {
  readonly operations: readonly { readonly operationId: string; readonly roomId: string }[]
}
export class Search extends QueryWith<SearchQuery, SearchAnswer> {}

@QueryHandler(Search)
export class SearchHandler implements IQueryHandler<Search> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { q, limit = 8 } }: Search): Promise<SearchAnswer> {
    const { directory, indexLag } = this.rooms
    const text = q.trim()
    const operation = directory.findOperation(text)
    return {
      ...(text === '' ? { rooms: [], accounts: [] } : directory.search(text, limit)),
      operations: operation ? [{ operationId: text, ...operation }] : [],
      ...(await indexLag()),
    }
  }
}
