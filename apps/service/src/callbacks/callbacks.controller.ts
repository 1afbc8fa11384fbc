import { Body, Controller, Get, HttpCode, Post, Req } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import { RequireScopes } from '#platform'
import { Callbacks } from '../parts.js'
import { ImportBody, ImportCallbacks } from './import-callbacks.js'

/** Received and missing callbacks. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/callbacks')
export class CallbacksController {
  constructor(
    private readonly commands: CommandBus,
    private readonly callbacks: Callbacks,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Whether callbacks arrive, and why not',
    description:
      'Since this instance started (`since`): the last callback received, counts by result, commands that never arrived (`neverReceived`), and the last 100 refusals with reason and sender, newest first. `unreportedChanges`, of all instances: what looks at the vendor found changed within the last hour, and no callback has reported. `address` is the one that the vendor needs; a path secret is not shown. `minutes` (of the last hour) and `recent` (the last 50) survive a restart.',
  })
  getCallbackReport(@Req() request: FastifyRequest) {
    return this.callbacks.monitor.report(`${request.protocol}://${request.host}`)
  }

  @Get('missing')
  @ApiOperation({
    summary: 'Changes that no callback has reported',
    description: 'What looks at the vendor found within the last hour: the last 100, newest first. `eventId`: what the look recorded.',
  })
  listMissingCallbacks() {
    return { items: this.callbacks.monitor.missing() }
  }

  @Post('import')
  @HttpCode(200)
  @ApiOperation({ summary: 'Import callbacks; the answer has the result of each line, and comes when all are on disk' })
  importCallbacks(@Body() body: ImportBody) {
    return this.commands.execute(new ImportCallbacks(body))
  }
}
