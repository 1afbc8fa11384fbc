import { Body, Controller, Get, HttpCode, Post } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { PathParameter } from '../common/path-parameter.js'
import { SkipCallbackCommand } from './commands/skip-callback.handler.js'
import { SkipCallbackDto } from './dto/skip-callback.dto.js'
import { ListForwardingTargetsQuery } from './queries/list-forwards.handler.js'

/** Manages the backends in `LIVE_CALLBACK_FORWARD_URL`, to which the service forwards the vendor's callbacks. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/forwards')
export class ForwardingTargetsController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly queryBus: QueryBus,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List the backends that callbacks are forwarded to, with their backlog',
    description:
      'The backends are set in `LIVE_CALLBACK_FORWARD_URL`. URLs are shown without their query string. A backend that was removed with a backlog is listed too.',
  })
  async listForwards() {
    return { items: await this.queryBus.execute(new ListForwardingTargetsQuery()) }
  }

  @Post(':name/skip')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Skip a callback that a backend keeps rejecting',
    description: 'All earlier callbacks of the same room are skipped too.',
  })
  async skipCallback(
    @PathParameter('name', 'Name of the backend, as listed by `GET /v1/forwards`.', () => undefined) name: string,
    @Body() { callback }: SkipCallbackDto,
  ) {
    unwrapOrThrow(await this.commandBus.execute(new SkipCallbackCommand(name, callback)))
    return this.listForwards()
  }
}
