import { CommandBus, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiProperty, ApiPropertyOptional, ApiTags } from '@nestjs/swagger'
import { ArrayMaxSize, ArrayMinSize, IsArray, IsInt, IsString, Min, ValidateIf } from 'class-validator'
import { Body, Controller, Get, HttpCode, Post, Req } from '@nestjs/common'
import type { FastifyRequest } from 'fastify'
import type { ImportResult } from '#ledger'
import { invalid, RequireScopes } from '#platform'
import { CommandWith } from '../http/messages.js'
import { Callbacks } from '../parts.js'

/** Lines in one call. They are recorded together, and other writes wait meanwhile. */
const maxLines = 500

/** Body of `POST /v1/callbacks/import`. */
export class ImportBody {
  /** As text, so that no JSON parser on the way loses a digit. */
  @ApiProperty({ type: [String], description: 'Lines as in the file of `room-ledger import`, each as text.', maxItems: maxLines })
  @IsArray()
  @ArrayMinSize(1)
  @ArrayMaxSize(maxLines)
  @IsString({ each: true })
  lines!: string[]

  @ApiPropertyOptional({
    type: 'array',
    items: { type: 'integer', minimum: 1 },
    maxItems: maxLines,
    example: [1],
    description:
      'The position of each line in its file. Identical before-hooks are duplicates only at the same position, so send this when a file takes several requests. Default: 1, 2, and so on.',
  })
  @ValidateIf((_body, value) => value !== undefined)
  @IsArray()
  @IsInt({ each: true })
  @Min(1, { each: true })
  lineNumbers?: number[]
}

class ImportCallbacks extends CommandWith<ImportBody, { readonly results: readonly ImportResult[] }> {}

/** Imports past callbacks. */
@CommandHandler(ImportCallbacks)
export class ImportCallbacksHandler implements ICommandHandler<ImportCallbacks> {
  constructor(private readonly callbacks: Callbacks) {}

  async execute({ given: { lines, lineNumbers } }: ImportCallbacks) {
    if (lineNumbers && lineNumbers.length !== lines.length) {
      throw invalid('lineNumbers', 'must have one number for each line')
    }
    return { results: await this.callbacks.importLines(lines, lineNumbers) }
  }
}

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
