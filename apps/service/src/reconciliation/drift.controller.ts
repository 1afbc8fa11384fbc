import { Body, Controller, Get, HttpCode, Post } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { ResolveMassDeletionHoldCommand } from './commands/decide-drift.handler.js'
import { ResolveMassDeletionHoldDto } from './dto/decide-drift.dto.js'
import { GetDriftStatusQuery, type DriftReport } from './queries/get-drift.handler.js'

/** If many rooms go missing at the vendor at the same time, they are marked as destroyed only after an administrator confirms it here. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/drift')
export class DriftController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly queryBus: QueryBus,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Check whether the drift scan is paused because too many rooms are missing',
    description:
      'The scan goes on hold when too many rooms are missing at the vendor. `state` is `running`, `held`, or `accepted` (an administrator has confirmed that the rooms no longer exist, and they are being marked as destroyed). `hold` describes the latest hold and lists up to 5,000 missing rooms. `decision` shows what the administrator decided. `remaining` is the number of missing rooms not yet marked as destroyed.',
  })
  getDrift(): Promise<DriftReport> {
    return this.queryBus.execute(new GetDriftStatusQuery())
  }

  @Post()
  @HttpCode(200)
  @ApiOperation({ summary: 'Decide whether to mark missing rooms as destroyed' })
  async decideDrift(
    @Body() { decision, since }: ResolveMassDeletionHoldDto,
    @CurrentRequester() requester: Requester,
  ): Promise<DriftReport> {
    return unwrapOrThrow(await this.commandBus.execute(new ResolveMassDeletionHoldCommand(decision, since, requester)))
  }
}
