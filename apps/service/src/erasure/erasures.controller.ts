import { Body, Controller, Get, HttpCode, Param, Post, Query, Res } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { paginate, InMemoryPageDto } from '../common/dto/short-list.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { EraseAccountCommand, type ErasureResult } from './commands/erase-account.handler.js'
import { EraseAccountDto, EraseAccountOptionsDto } from './dto/erase-account.dto.js'
import { ErasureService } from './erasure.service.js'

@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/erasures')
export class ErasuresController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly erasureService: ErasureService,
  ) {}

  @Post()
  @HttpCode(202)
  @ApiOperation({
    summary: 'Erase an account',
    description:
      'Once the response is sent, `erased:N` replaces the account everywhere, except in mentions that are kept. The status `done` means that the account ID has also been removed from disk. `remaining` lists the manual steps that are left. If you get a 503, the erasure may already have started. In that case it resumes automatically, and it is safe to repeat the request.',
  })
  async eraseAccount(
    @Body() { account, reason, mentions }: EraseAccountDto,
    @Query() { dryRun = false }: EraseAccountOptionsDto,
    @CurrentRequester() requester: Requester,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ErasureResult> {
    const command = new EraseAccountCommand({ account, reason, mentions, by: requester }, dryRun)
    const result = unwrapOrThrow(await this.commandBus.execute(command))
    if (dryRun) {
      void reply.status(200)
    }
    return result
  }

  @Get()
  @ApiOperation({
    summary: 'List erasures, newest first',
    description: 'Each item says when and why an account was erased, and who requested it. It never names the erased account.',
  })
  async listErasures(@Query() options: InMemoryPageDto) {
    const erasures = await this.erasureService.list()
    return unwrapOrThrow(paginate(erasures.toReversed(), options))
  }

  @Get(':erasureId')
  @ApiOperation({ summary: 'Get an erasure and its remaining steps' })
  async getErasure(@Param('erasureId') erasureId: string) {
    const erasures = await this.erasureService.list()
    const erasure = erasures.find((candidate) => candidate.erasureId === erasureId)
    return unwrapOrThrow(erasure ?? ({ refused: 'unknown-erasure', erasureId } as const))
  }
}
