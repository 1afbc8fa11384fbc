import { Body, Controller, Get, HttpCode, Param, Post, Query, Res } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiHeader, ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { CurrentRequester, parsePreferHeader, RequireAnyScope, RequireScopes, type Requester } from '#platform'
import { paginate, InMemoryPageDto } from '../common/dto/short-list.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { EraseAccountCommand, type ErasureResult } from './commands/erase-account.handler.js'
import { EraseAccountDto, EraseAccountOptionsDto } from './dto/erase-account.dto.js'
import { ErasureService } from './erasure.service.js'

@ApiTags('operating')
@Controller('v1/erasures')
export class ErasuresController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly erasureService: ErasureService,
  ) {}

  @Post()
  @HttpCode(202)
  @RequireScopes('admin')
  @ApiHeader({
    name: 'Prefer',
    required: false,
    description:
      '`respond-async` returns as soon as the erasure is checked and durably registered. Poll its `Location` for `progress`. The account is gone once the status is `done`.',
  })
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
    // On a large ledger, an erasure takes longer than a connection may otherwise be idle. Node restores the timeout after the response.
    reply.request.raw.setTimeout(0)
    const isAsync = parsePreferHeader(reply.request.headers['prefer'] as string | undefined).has('respond-async')
    const command = new EraseAccountCommand({ account, reason, mentions, by: requester }, dryRun, isAsync)
    const result = unwrapOrThrow(await this.commandBus.execute(command))
    if (dryRun) {
      void reply.status(200)
      return result
    }
    void reply.header('Location', `/v1/erasures/${result.erasureId}`)
    if (isAsync) {
      void reply.header('Preference-Applied', 'respond-async')
    }
    return result
  }

  @Get()
  @RequireAnyScope('admin', 'audit:read')
  @ApiOperation({
    summary: 'List erasures, newest first',
    description: 'Each item says when and why an account was erased, and who requested it. It never names the erased account.',
  })
  async listErasures(@Query() options: InMemoryPageDto) {
    const erasures = await this.erasureService.list()
    return unwrapOrThrow(paginate(erasures.toReversed(), options))
  }

  @Get(':erasureId')
  @RequireAnyScope('admin', 'audit:read')
  @ApiOperation({ summary: 'Get an erasure and its remaining steps' })
  async getErasure(@Param('erasureId') erasureId: string) {
    const erasures = await this.erasureService.list()
    const erasure = erasures.find((candidate) => candidate.erasureId === erasureId)
    return unwrapOrThrow(erasure ?? ({ refused: 'unknown-erasure', erasureId } as const))
  }
}
