import { Body, Controller, Get, Post } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { AcknowledgeRestoreCommand } from './acknowledge-restore.handler.js'
import { AcknowledgeRestoreDto } from './acknowledge-restore.dto.js'
import { ListRestoresQuery } from './list-restores.handler.js'
import type { PresentedRestore } from './restore.presenter.js'

@ApiTags('audit')
@Controller('v1/audit/restores')
export class RestoresController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly commandBus: CommandBus,
  ) {}

  @Get()
  @RequireScopes('audit:read')
  @ApiOperation({ summary: 'List acknowledged restores, newest first' })
  async listRestores(): Promise<{ items: readonly PresentedRestore[] }> {
    return { items: await this.queryBus.execute(new ListRestoresQuery()) }
  }

  @Post()
  @RequireScopes('admin')
  @ApiOperation({
    summary: 'Acknowledge that events were lost, and resume signing',
    description:
      'The service stops signing checkpoints if the log is no longer consistent with an earlier checkpoint, for example after a backup was restored or EventStoreDB scavenged deleted events. This request records the loss permanently, and every later export includes the record. Without `lostSince`, the response is 409 if there is nothing to acknowledge.',
  })
  async acknowledgeRestore(@Body() body: AcknowledgeRestoreDto, @CurrentRequester() requester: Requester): Promise<PresentedRestore> {
    return unwrapOrThrow(await this.commandBus.execute(new AcknowledgeRestoreCommand(body.reason, requester, body.lostSince)))
  }
}
