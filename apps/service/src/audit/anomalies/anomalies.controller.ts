import { Body, Controller, Get, Param, Post, Query, Req, Res } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, CurrentRequester, type Requester, RequireScopes } from '#platform'
import type { Review } from '#room'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../../common/streaming/download-sender.js'
import { nameCsvFile } from '../../common/streaming/file-name.js'
import { ExportAnomaliesQuery } from './export-anomalies.handler.js'
import { ReviewAnomaliesCommand } from './review-anomalies.handler.js'
import { ListAnomaliesDto, RoutineAnomalyFilterDto } from './list-anomalies.dto.js'
import { ReviewAnomaliesDto } from './review-anomalies.dto.js'
import { ReviewAnomalyDto } from './review-anomaly.dto.js'
import { CountOpenAnomaliesQuery, type OpenAnomalies } from './count-open-anomalies.handler.js'
import { ListAnomaliesQuery } from './list-anomalies.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/anomalies')
export class AnomaliesController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly commandBus: CommandBus,
    private readonly downloadSender: DownloadSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'List anomalies with the IDs of their related events',
    description:
      'An anomaly is an irregularity in the history of a room, such as a late callback. Items are sorted by `knownAt`, newest first, and `total` counts all matches. If you set a custom `lateMs` (other than 60000) without a `roomId`, rooms are scanned one by one in ID order. In that case there is no `total`, and a page may be short or empty even if more results exist. Continue until `nextCursor` is null.',
  })
  async listAnomalies(@Query() query: ListAnomaliesDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    if (query.format === 'csv') {
      const lines = unwrapOrThrow(await this.queryBus.execute(new ExportAnomaliesQuery(query)))
      const fileName = nameCsvFile('anomalies', { from: query.since, to: query.until })
      return this.downloadSender.send(request, reply, lines, attachmentHeaders(fileName))
    }
    void reply.send(unwrapOrThrow(await this.queryBus.execute(new ListAnomaliesQuery(query))))
  }

  @Get('open')
  @ApiOperation({
    summary: 'Count unreviewed anomalies',
    description:
      'Use this to show a count badge in a user interface. Routine anomalies are counted too, unless you pass `routine=false` as the console does. This request is not recorded in the access log.',
  })
  countOpenAnomalies(@Query() { routine }: RoutineAnomalyFilterDto): Promise<OpenAnomalies> {
    return this.queryBus.execute(new CountOpenAnomaliesQuery(routine))
  }

  @Post('reviews')
  @ApiOperation({
    summary: 'Review several anomalies with one note',
    description:
      'Works like reviewing a single anomaly. Either all anomalies get the note or none do. Repeating the request adds no duplicates.',
  })
  async reviewAnomalies(@Body() body: ReviewAnomaliesDto, @CurrentRequester() requester: Requester): Promise<{ items: readonly Review[] }> {
    const command = new ReviewAnomaliesCommand(body.eventIds, body.kinds, body.note, requester)
    return { items: unwrapOrThrow(await this.commandBus.execute(command)) }
  }

  @Post(':eventId/reviews')
  @ApiOperation({
    summary: 'Review an anomaly',
    description:
      "Records that the anomaly was investigated, and what was found. To identify the anomaly, use the last ID in its `eventIds` array. The review is stored permanently as `AnomalyReviewed` in the room's stream, and appears in the list of anomalies.",
  })
  async reviewAnomaly(
    @Param('eventId') eventId: string,
    @Body() body: ReviewAnomalyDto,
    @CurrentRequester() requester: Requester,
  ): Promise<Review> {
    const kinds = body.kind ? [body.kind] : undefined
    const reviews = unwrapOrThrow(await this.commandBus.execute(new ReviewAnomaliesCommand([eventId], kinds, body.note, requester)))
    return reviews[0]!
  }
}
