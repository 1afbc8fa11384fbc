import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { isRefusal } from '#ledger'
import { RequireScopes, type Authenticated } from '#platform'
import type { Broadcast } from '#room'
import { attachment } from '../audit/export/send-lines.js'
import { Audit, Rooms } from '../parts.js'
import { orProblem } from '../http/refusals.js'
import { broadcastsAsCsv } from './broadcasts-as-csv.js'
import { BroadcastsQuery, ListBroadcasts, SumBroadcasts, SummaryQuery } from './broadcasts.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/broadcasts')
export class BroadcastsController {
  constructor(
    private readonly queries: QueryBus,
    private readonly rooms: Rooms,
    private readonly audit: Audit,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'What each life of a room came to: how long it lasted, who owned it, and the totals of the vendor',
    description: '`seconds` is null while a broadcast is live, and where its start or its end is only known within bounds.',
  })
  async listBroadcasts(@Query() query: BroadcastsQuery, @Req() request: Authenticated, @Res() reply: FastifyReply): Promise<void> {
    const { format, bom, ...filter } = query
    if (bom !== undefined && format !== 'csv') orProblem({ refused: 'bad-field', field: 'bom', message: 'goes with format=csv alone' })
    const first = orProblem(await this.queries.execute(new ListBroadcasts(format === 'csv' ? { ...filter, limit: 1 } : filter)))
    if (format !== 'csv') return void reply.send(first)
    await this.audit.lineSender.send(request, reply, broadcastsAsCsv(this.pages(filter), bom), attachment('broadcasts.csv'))
  }

  @Get('summary')
  @ApiOperation({
    summary: 'What broadcasts came to together, by owner, by day or by room',
    description:
      'Time is counted where it passed, and for whoever owned the room then; the totals of the vendor where a broadcast ended, and for the account that owned it longest.',
  })
  async sumBroadcasts(@Query() query: SummaryQuery) {
    return orProblem(await this.queries.execute(new SumBroadcasts(query)))
  }

  /** All that match, or as many as were asked for. */
  private *pages({ limit = Infinity, ...filter }: ListBroadcasts['given']): Generator<readonly Broadcast[]> {
    let left = limit
    let { cursor } = filter
    do {
      const page = this.rooms.directory.listBroadcasts({ ...filter, cursor, limit: Math.min(left, 2_000) })
      if (isRefusal(page)) return
      yield page.items
      left -= page.items.length
      cursor = page.nextCursor ?? undefined
    } while (cursor !== undefined && left > 0)
  }
}
