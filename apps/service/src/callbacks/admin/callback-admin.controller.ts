import { Body, Controller, Get, HttpCode, Post, Req } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import type { ImportResult } from '#ledger'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { CallbackMonitor } from '../monitoring/callback-monitor.js'
import { ImportCallbacksCommand } from './commands/import-callbacks.handler.js'
import { ImportCallbacksDto } from './dto/import-callbacks.dto.js'
import { MissingCallbacksService } from '../monitoring/missing-callbacks.service.js'

/** Admin endpoints for monitoring and importing callbacks. The callbacks themselves are received by `VendorCallbackController`. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/callbacks')
export class CallbackAdminController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly monitor: CallbackMonitor,
    private readonly missingCallbacks: MissingCallbacksService,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Check whether callbacks are arriving',
    description:
      'Covers the time since this instance started (`since`): the last callback received, counts by result, the commands that have not arrived in that time (`neverReceived`), and the last 100 rejections with their reason and sender, newest first. `unreportedChanges` covers all instances and counts the changes that reconciliation found in the last hour and that no callback reported. `outage` says why callbacks are not arriving, or is null. `missingCommands` lists the required commands that are not enabled at the vendor. `address` is the URL to configure at the vendor, with a placeholder for the path secret. `minutes` (the last hour) and `recent` (the last 50 callbacks) survive a restart. `inbox` describes the callbacks that wait for the store. The route also works during a store outage.',
  })
  async getCallbackReport(@Req() request: FastifyRequest) {
    const report = await this.monitor.report(`${request.protocol}://${request.host}`)
    const { outage, missingCommands, unreportedChanges } = await this.missingCallbacks.summarize()
    return { ...report, outage, missingCommands, unreportedChanges }
  }

  @Get('missing')
  @ApiOperation({
    summary: 'List room changes for which no callback was received',
    description:
      'Returns up to 100 changes that reconciliation found in the last hour, newest first. `eventId` identifies the event that the reconciliation check recorded.',
  })
  listMissingCallbacks() {
    return { items: this.missingCallbacks.list() }
  }

  @Post('import')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Import past callbacks',
    description: 'Returns one result per input line, after all callbacks have been stored.',
  })
  async importCallbacks(
    @Body() { lines, lineNumbers, erased, mentions }: ImportCallbacksDto,
    @CurrentRequester() requester: Requester,
  ): Promise<{ readonly results: readonly ImportResult[] }> {
    return {
      results: await this.commandBus.execute(
        new ImportCallbacksCommand(lines, { lineNumbers, erased, mentions, importedBy: requester.id }),
      ),
    }
  }
}
