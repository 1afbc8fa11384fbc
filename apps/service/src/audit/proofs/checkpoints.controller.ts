import { Controller, Get, Header, Query } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { ListCheckpointsDto } from './list-checkpoints.dto.js'
import { GetLatestCheckpointQuery } from './get-latest-checkpoint.handler.js'
import { type CheckpointsPage, ListCheckpointsQuery } from './list-checkpoints.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/checkpoints')
export class CheckpointsController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get()
  @ApiOperation({
    summary: 'List signed checkpoints, newest first',
    description: '`verifier` gives the path of the program that verifies exports, and its SHA-256 hash in hex.',
  })
  async listCheckpoints(@Query() query: ListCheckpointsDto): Promise<CheckpointsPage> {
    return unwrapOrThrow(await this.queryBus.execute(new ListCheckpointsQuery(query.limit, query.cursor)))
  }

  @Get('latest')
  @Header('Content-Type', 'text/plain; charset=utf-8')
  @ApiOperation({
    summary: 'Get the latest checkpoint as a signed note (C2SP tlog-checkpoint)',
    description:
      'The response is 409 if the log is not consistent with an earlier checkpoint. In that case, no new checkpoints are signed.',
  })
  async getLatestCheckpoint(): Promise<string> {
    return unwrapOrThrow(await this.queryBus.execute(new GetLatestCheckpointQuery()))
  }
}
