import { Controller, Get, Param, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { OwnershipAsOf, Page } from '#ledger'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import type { IndexLag } from '../infrastructure/read-consistency.service.js'
import { PointInTimePageDto } from './dto/page-as-of.dto.js'
import { ListOwnershipsQuery } from './queries/list-ownerships.handler.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/accounts')
export class AccountsController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get(':account/ownerships')
  @ApiOperation({
    summary: 'List the rooms that an account owns or has owned',
    description:
      'Set `at` to get only the rooms that the account owned at that time. By default, items are sorted by `since`, newest first. If you set `at` or `knownAt`, they are sorted by room ID instead, and a page may be short or empty. Keep reading until `nextCursor` is null.',
  })
  async listOwnerships(@Param('account') account: string, @Query() options: PointInTimePageDto): Promise<Page<OwnershipAsOf> & IndexLag> {
    return unwrapOrThrow(await this.queryBus.execute(new ListOwnershipsQuery(account, options)))
  }
}
