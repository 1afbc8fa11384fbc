import { Controller, Get, Query, Res } from '@nestjs/common'
import { type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiProperty, ApiTags } from '@nestjs/swagger'
import { IsString, MaxLength } from 'class-validator'
import type { FastifyReply } from 'fastify'
import { findRequest, isRefusal, pageOfOwners } from '#ledger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { asOf, livesIn, momentOf, placeFacts, type RoomState, trailEntryOf, whoOwned } from '#room'
import { TimeZone } from '../../http/fields.js'
import { QueryWith } from '../../http/messages.js'
import { Audit, Rooms } from '../../parts.js'
import { orProblem, type Refused } from '../../http/refusals.js'
import { checkRoomId } from '../../http/path-parameter.js'
import { roomAsOf, TwoTimes } from '../../rooms/rooms.js'
import { checkpointNow } from '../tree.js'
import { ownerSentence } from '../owner/owner-sentence.js'
import { ownerReport, type ReportPage } from './owner-report.js'
import type { EndRow } from './report-rows.js'
import { timesIn } from './report-times.js'

export class ReportQuery extends TwoTimes {
  @ApiProperty({ description: 'The room.' }) @IsString() @MaxLength(48) roomId!: string
  @TimeZone('The time zone to show times in') zone?: string
}
export class ReportOwners extends QueryWith<{ query: ReportQuery; by: Requester }, ReportPage | Refused> {}

@QueryHandler(ReportOwners)
export class ReportOwnersHandler implements IQueryHandler<ReportOwners> {
  constructor(
    private readonly rooms: Rooms,
    private readonly audit: Audit,
  ) {}

  async execute({ given: { query, by } }: ReportOwners): Promise<ReportPage | Refused> {
    const { roomId, zone = 'UTC', ...standpoint } = query
    const message = checkRoomId(roomId)
    if (message !== undefined) return { refused: 'bad-field', field: 'roomId', message }
    const today = await this.rooms.ledger.load(roomId)
    const room = roomAsOf(roomId, today, standpoint)
    if (isRefusal(room)) return room
    // With the ends that came after the moment asked about: a past owner is not "still" the owner.
    const trail = pageOfOwners(roomId, today, today.sorted.map(trailEntryOf), { knownAt: standpoint.knownAt })
    if (isRefusal(trail)) return trail
    // Signed after the room was read, so that every event of it is under the tree.
    const checkpoint = await checkpointNow(this.audit.auditor)
    if (isRefusal(checkpoint)) return checkpoint
    const known = today.sorted.map(({ metadata }) => metadata.recordedAt).filter((time) => time <= (standpoint.knownAt ?? time))
    const indexOf = (eventId: string) => this.audit.log.indexOf(eventId)
    const madeAt = new Date().toISOString()
    const answer = whoOwned(today.sorted, { ...standpoint, at: standpoint.at ?? madeAt })
    return ownerReport({
      ...standpoint,
      ...trail,
      room,
      owners: trail.items.map((item) => ({ ...item, index: indexOf(item.eventId) })),
      sentence: ownerSentence(answer, { roomId, ...standpoint }, timesIn(zone)),
      ends: endsOf(asOf(today, { knownAt: standpoint.knownAt }).state, findRequest(today), indexOf),
      newestAt: known.toSorted().at(-1)!,
      zone,
      checkpoint: checkpoint.note,
      madeAt,
      madeFor: by.onBehalfOf === undefined ? by.id : `${by.id} for ${by.onBehalfOf}`,
    })
  }
}

const endsOf = (
  { sorted, life: newest }: RoomState,
  requestOf: ReturnType<typeof findRequest>,
  indexOf: (eventId: string) => number | undefined,
): readonly EndRow[] =>
  livesIn(placeFacts(sorted, momentOf)).flatMap(({ life, end, placed }): readonly EndRow[] => {
    if (!end) return []
    const { id: eventId, type, data, metadata } = placed.at(-1)!.fact
    if (type !== 'RoomDestroyed') return [{ life, end, destroyed: undefined }]
    // A callback may have told the cause of an end that a look had found.
    const cause = data.cause ?? (newest?.life === life ? newest.destroyCause : null)
    return [{ life, end, destroyed: { ...metadata, ...requestOf(metadata.operationId), eventId, index: indexOf(eventId), cause } }]
  })

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/report')
export class ReportController {
  constructor(private readonly queries: QueryBus) {}

  @Get()
  @ApiOperation({ summary: "A room's owner trail as a page to be printed, with the checkpoint it was made at" })
  async getReport(@Query() query: ReportQuery, @CurrentRequester() by: Requester, @Res() reply: FastifyReply): Promise<void> {
    const { page, policy } = orProblem(await this.queries.execute(new ReportOwners({ query, by })))
    await reply
      .headers({ 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': policy, 'Cache-Control': 'no-store' })
      .send(page)
  }
}
