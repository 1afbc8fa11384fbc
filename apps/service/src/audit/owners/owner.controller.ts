import { Controller, Get, Header, Headers, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiHeader, ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { OwnerLookupDto } from './owner-lookup.dto.js'
import { FindOwnerQuery, type OwnerAtTime } from './find-owner.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/owner')
export class OwnerController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get()
  @Header('Vary', 'Accept-Language')
  @ApiHeader({ name: 'Accept-Language', required: false, description: 'The language of the summary text: `en` (default) or `zh`.' })
  @ApiOperation({
    summary: 'Find who owned a room at a point in time',
    description:
      'Returns the owner, a sentence that states the result, and the events that support it. The result shows when the ownership ended, even if that was after `at`. An unknown room gets a normal response, not an error.',
  })
  async findOwner(@Query() query: OwnerLookupDto, @Headers('accept-language') acceptLanguage = ''): Promise<OwnerAtTime> {
    const language = /^\s*zh\b/i.test(acceptLanguage) ? 'zh' : 'en'
    return unwrapOrThrow(await this.queryBus.execute(new FindOwnerQuery(query, language)))
  }
}
