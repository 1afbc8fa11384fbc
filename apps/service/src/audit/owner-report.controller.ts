import { Controller, Get, Query, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { OwnerLookupDto } from './dto/owner-lookup.dto.js'
import { GetOwnerReportQuery } from './queries/get-owner-report.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/report')
export class OwnerReportController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get()
  @ApiOperation({ summary: "Get a room's owner trail as a printable report with a signed checkpoint" })
  async getReport(@Query() query: OwnerLookupDto, @CurrentRequester() requester: Requester, @Res() reply: FastifyReply): Promise<void> {
    const { page, contentSecurityPolicy } = unwrapOrThrow(await this.queryBus.execute(new GetOwnerReportQuery(query, requester)))
    await reply
      .headers({
        'Content-Type': 'text/html; charset=utf-8',
        'Content-Security-Policy': contentSecurityPolicy,
        'Cache-Control': 'no-store',
      })
      .send(page)
  }
}
