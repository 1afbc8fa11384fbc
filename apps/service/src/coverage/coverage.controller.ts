import { Controller, Get, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireAnyScope } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { ListCoverageGapsDto } from './dto/list-coverage-gaps.dto.js'
import { ListCoverageGapsQuery, type CoveragePage } from './queries/list-coverage-gaps.handler.js'

@ApiTags('queries')
@RequireAnyScope('rooms:read', 'audit:read')
@Controller('v1/coverage')
export class CoverageController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get()
  @ApiOperation({
    summary: 'List the periods in which callbacks may have been missed, oldest first',
    description:
      'Coverage says when the ledger could not receive callbacks, or had evidence that they were not arriving. It cannot see every loss.',
  })
  async listCoverageGaps(@Query() options: ListCoverageGapsDto): Promise<CoveragePage> {
    return unwrapOrThrow(await this.queryBus.execute(new ListCoverageGapsQuery(options)))
  }
}
