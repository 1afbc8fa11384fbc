import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../../common/errors/refusals.js'
import { OwnerReportDto } from './owner-report.dto.js'
import { GetOwnerReportQuery } from './get-owner-report.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/report')
export class OwnerReportController {
  constructor(private readonly queryBus: QueryBus) {}

  @Get()
  @ApiOperation({
    summary: "Get a room's owner trail as a printable report with a signed checkpoint",
    description: 'With `at` or `life`, the report shows only that broadcast.',
  })
  async getReport(@Query() query: OwnerReportDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    const { expiredBefore } = request.getCompletenessMarks?.() ?? {}
    const { page, contentSecurityPolicy } = unwrapOrThrow(
      await this.queryBus.execute(new GetOwnerReportQuery(query, request.requester!, expiredBefore)),
    )
    await reply
      .headers({
        'Content-Type': 'text/html; charset=utf-8',
        'Content-Security-Policy': contentSecurityPolicy,
        'Cache-Control': 'no-store',
      })
      .send(page)
  }
}
