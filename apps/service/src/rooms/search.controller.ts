import { Controller, Get, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes } from '#platform'
import { SearchDto } from './dto/search.dto.js'
import { SearchQuery, type SearchResult } from './queries/search.handler.js'

const defaultLimit = 8

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/search')
export class SearchController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get()
  @ApiOperation({
    summary: 'Search rooms, accounts, and operations',
    description:
      'Intended for type-ahead suggestions. Exact matches come first, followed by active rooms. Accounts include credentials and the people for whom commands were sent. An operation matches by its full ID or by part of its reason.',
  })
  search(@Query() { q, limit = defaultLimit }: SearchDto): Promise<SearchResult> {
    return this.queryBus.execute(new SearchQuery(q.trim(), limit))
  }
}
