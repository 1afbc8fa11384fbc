import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex, SearchResults } from '#index'
import type { IndexLag } from '../../infrastructure/read-consistency.service.js'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'

/** Shorter text occurs in most reasons. */
const minReasonSearchLength = 3

/** @schemaName SearchAnswer */
export interface SearchResult extends SearchResults, IndexLag {
  readonly operations: readonly { readonly operationId: string; readonly roomId: string }[]
}

export class SearchQuery extends Query<SearchResult> {
  constructor(
    readonly searchText: string,
    readonly limit: number,
  ) {
    super()
  }
}

@QueryHandler(SearchQuery)
export class SearchHandler implements IQueryHandler<SearchQuery> {
  constructor(@Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex) {}

  async execute({ searchText, limit }: SearchQuery): Promise<SearchResult> {
    const roomsAndAccounts = searchText === '' ? { rooms: [], accounts: [] } : this.roomIndex.search(searchText, limit)
    const operation = this.roomIndex.findOperation(searchText)
    const operations = operation ? [{ operationId: searchText, ...operation }] : this.searchReasons(searchText, limit)
    return { ...roomsAndAccounts, operations }
  }

  private searchReasons(text: string, limit: number): SearchResult['operations'] {
    return text.length < minReasonSearchLength ? [] : this.roomIndex.searchReasons(text, limit)
  }
}
