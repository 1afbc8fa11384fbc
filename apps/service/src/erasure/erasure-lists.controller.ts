import { Body, Controller, HttpCode, Post, Query, Res } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { streamResponse } from '../common/streaming/stream-response.js'
import { ShutdownSignal } from '../infrastructure/shutdown-signal.js'
import { EraseAccountsCommand } from './commands/erase-accounts.handler.js'
import { EraseAccountOptionsDto } from './dto/erase-account.dto.js'
import { EraseAccountsDto } from './dto/erase-accounts.dto.js'

const headers = { 'Content-Type': 'application/x-ndjson; charset=utf-8', 'Cache-Control': 'no-store', 'X-Accel-Buffering': 'no' }
const stallTimeoutMs = 60_000

@ApiTags('operating')
@Controller('v1/erasures-batch')
export class ErasureListsController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly shutdown: ShutdownSignal,
  ) {}

  @Post()
  @HttpCode(200)
  @RequireScopes('admin')
  @ApiOperation({
    summary: 'Erase a list of accounts in one pass',
    description:
      'The response has a line with `done`, the number of accounts so far, every second. Its last line also has `results`, or `error` if the list was interrupted. Each result is the response of `POST /v1/erasures` for that account after compaction, or has `refused` with the reason. If you close the connection, no further account is begun. `room-ledger erase --service` uses this route.',
  })
  async eraseAccounts(
    @Body() { accounts, reason, mentions }: EraseAccountsDto,
    @Query() { dryRun = false }: EraseAccountOptionsDto,
    @CurrentRequester() requester: Requester,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const command = new EraseAccountsCommand({ accounts, reason, mentions, by: requester, isDryRun: dryRun })
    const { lines } = unwrapOrThrow(await this.commandBus.execute(command))
    const outcome = await streamResponse(reply, { headers, chunks: lines, stallTimeoutMs, signal: this.shutdown.signal })
    if (outcome.reason === 'complete') {
      reply.raw.end()
    } else {
      reply.raw.destroy()
    }
  }
}
