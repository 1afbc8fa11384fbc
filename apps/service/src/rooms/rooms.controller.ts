import { Controller, Get, Headers, Query, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { isKnown, RequireScopes } from '#platform'
import { orProblem } from '../http/refusals.js'
import { RoomId } from '../http/path-parameter.js'
import { HistoryQuery, ReadHistory } from './history.js'
import { ListOperations, OperationsQuery } from './operations.js'
import { PageAsOfQuery, ReadOwners } from './owners.js'
import { etagOf, etagOfList, textOf } from './present.js'
import { FindRoom, ListRooms, RoomQuery, RoomsQuery } from './rooms.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/rooms')
export class RoomsController {
  constructor(private readonly queries: QueryBus) {}

  @Get()
  @ApiOperation({ summary: 'Search rooms' })
  async listRooms(
    @Query() query: RoomsQuery,
    @Headers('if-none-match') known: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const page = orProblem(await this.queries.execute(new ListRooms(query)))
    return unlessKnown(reply, known, etagOfList(page), page)
  }

  @Get(':roomId')
  @ApiOperation({
    summary: 'A room as it is, was at a time, or was known to be',
    description:
      'With at or knownAt the answer has no ETag: it is not what If-Match means. A moment before the first fact is 404 /problems/room-not-known-at, here and for the history and the owners.',
  })
  async getRoom(
    @RoomId() roomId: string,
    @Query() query: RoomQuery,
    @Headers('if-none-match') known: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const room = orProblem(await this.queries.execute(new FindRoom({ roomId, query })))
    void reply.header('Ledger-Position', room.position)
    // Its revision may be today's though the view is not: as an If-Match it would let a command pass that it should not.
    if (query.at !== undefined || query.knownAt !== undefined) return textOf(room)
    return unlessKnown(reply, known, etagOf(room), textOf(room))
  }

  @Get(':roomId/history')
  @ApiOperation({ summary: 'What happened to a room, field by field, in the order of recording' })
  async getRoomHistory(@RoomId() roomId: string, @Query() query: HistoryQuery) {
    return orProblem(await this.queries.execute(new ReadHistory({ roomId, query })))
  }

  @Get(':roomId/owners')
  @ApiOperation({ summary: 'The owner audit trail, in the order in which it happened' })
  async getRoomOwners(@RoomId() roomId: string, @Query() query: PageAsOfQuery) {
    return orProblem(await this.queries.execute(new ReadOwners({ roomId, query })))
  }

  @Get(':roomId/operations')
  @ApiOperation({ summary: 'Operations on a room, newest first' })
  async listRoomOperations(@RoomId() roomId: string, @Query() query: OperationsQuery) {
    return orProblem(await this.queries.execute(new ListOperations({ ...query, roomId })))
  }
}

/** Sets the `ETag`, and answers 304 where the client has this answer already. @param known `If-None-Match` */
const unlessKnown = <Answer>(reply: FastifyReply, known: string | undefined, etag: string, answer: Answer): Answer | undefined => {
  void reply.header('ETag', etag)
  return known !== undefined && isKnown(known, etag) ? void reply.status(304) : answer
}
