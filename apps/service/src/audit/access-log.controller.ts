import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { ApiOperation, ApiTags, IntersectionType } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { csvRow } from '#formats'
import type { PresentedAccess } from '#ledger'
import { type Authenticated, RequireScopes } from '#platform'
import { OptionalBoolean, OptionalChoice, OptionalNumber, OptionalText, OptionalTime, usualLimit } from '../http/fields.js'
import { Audit } from '../parts.js'
import { orProblem } from '../http/refusals.js'
import { attachment } from './export/send-lines.js'

const columns: { readonly [name: string]: (access: PresentedAccess) => unknown } = {
  at: ({ at }) => at,
  by: ({ by }) => by.id,
  byKind: ({ by }) => by.kind,
  onBehalfOf: ({ by }) => by.onBehalfOf,
  call: ({ call }) => call,
  path: ({ path }) => path,
  filter: ({ filter }) => filter,
  status: ({ status }) => status,
  requestId: ({ requestId }) => requestId,
  eventId: ({ eventId }) => eventId,
  cut: ({ cut }) => cut,
}

/** RFC 4180, a line at a time, with a header. @param limit accesses, at the most */
async function* accessesAsCsv(accesses: AsyncIterable<PresentedAccess>, limit = Infinity): AsyncGenerator<string> {
  yield csvRow(Object.keys(columns))
  let left = limit
  for await (const access of accesses) {
    yield csvRow(Object.values(columns).map((of) => of(access)))
    left -= 1
    if (left === 0) return
  }
}

class AccessFilters {
  @OptionalText(Infinity, 'Calls of the credential with this id.') by?: string
  @OptionalText(128, 'Calls on behalf of this person.') onBehalfOf?: string
  @OptionalText(48, 'Calls about this room: it stands in their path or in their filter.') roomId?: string
  @OptionalTime('Recorded at or after this time.') from?: string
  @OptionalTime('Recorded before this time.') to?: string
  @OptionalBoolean('true: also what pages of the console read by themselves when they are opened.') automatic?: boolean
}
class AccessPaging {
  @OptionalChoice(['json', 'csv'], 'json (default) comes page by page; csv is one file.') format?: 'json' | 'csv'
  @OptionalNumber(1, 500, 'Items in the answer, 1 to 500; default 50, and all of them in a csv.') limit?: number
  @OptionalText(200, 'Of json: nextCursor of the page before.') cursor?: string
}
class AccessLogQuery extends IntersectionType(AccessFilters, AccessPaging) {}

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/access-log')
export class AccessLogController {
  constructor(private readonly audit: Audit) {}

  @Get()
  @ApiOperation({
    summary: 'Calls that needed audit:read or admin, newest first',
    description:
      'Each was written down before its answer left, or before it changed anything. One answer looks at 20,000 of them at the most: it may hold few items, or none, and still have a `nextCursor`. Go on until that is null.',
  })
  async listAccesses(@Query() query: AccessLogQuery, @Req() request: Authenticated, @Res() reply: FastifyReply): Promise<void> {
    const { format, limit, cursor, ...filter } = query
    const { from, to } = filter
    const bad = (field: string, message: string) => orProblem({ refused: 'bad-field' as const, field, message })
    if (from !== undefined && to !== undefined && from >= to) bad('to', 'must be later than from')
    if (format !== 'csv')
      return void reply.send(orProblem(await this.audit.accessLog.list({ ...filter, limit: limit ?? usualLimit, cursor })))
    if (cursor !== undefined) bad('cursor', 'goes with format=json alone')
    const lines = accessesAsCsv(this.audit.accessLog.all(filter), limit)
    await this.audit.lineSender.send(request, reply, lines, attachment('room-ledger-access-log.csv'))
  }
}
