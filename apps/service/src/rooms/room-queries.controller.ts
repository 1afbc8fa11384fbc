import { Controller, Get, Headers, Inject, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { SerializedJson } from '#formats'
import type { OwnersPage, RoomLedger } from '#ledger'
import { type AuthenticatedRequest, matchesIfNoneMatch, RequireScopes, RouteFlags } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { RoomIdParam } from '../common/path-parameter.js'
import { ROOM_LEDGER } from '../infrastructure/tokens.js'
import { GetRoomHistoryDto } from './dto/get-room-history.dto.js'
import { GetRoomDto } from './dto/get-room.dto.js'
import { ListOperationsDto } from './dto/list-operations.dto.js'
import { ListRoomsDto } from './dto/list-rooms.dto.js'
import { PointInTimePageDto } from './dto/page-as-of.dto.js'
import { listEtag, hasCoverageDoubt, markRoomEtag, roomEtag } from '../common/etags.js'
import { OperationListSender } from './operation-list-sender.js'
import { GetOwnerTrailQuery } from './queries/get-owner-trail.handler.js'
import { GetRoomHistoryQuery, type HistoryPage } from './queries/get-room-history.handler.js'
import { GetRoomQuery } from './queries/get-room.handler.js'
import { ListRoomsQuery, type RoomsPage } from './queries/list-rooms.handler.js'
import { serializeRoom, type PresentedRoom } from '../common/room.presenter.js'

@ApiTags('queries')
@RequireScopes('rooms:read')
@Controller('v1/rooms')
export class RoomQueriesController {
  constructor(
    private readonly queryBus: QueryBus,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
    private readonly operationList: OperationListSender,
  ) {}

  @Get()
  @RouteFlags({ repeatable: ['roomId', 'owner'] })
  @ApiOperation({ summary: 'List and search rooms' })
  async listRooms(
    @Query() options: ListRoomsDto,
    @Headers('if-none-match') ifNoneMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SerializedJson<RoomsPage> | undefined> {
    const page = unwrapOrThrow(await this.queryBus.execute(new ListRoomsQuery(options)))
    return respondIfModified(reply, ifNoneMatch, listEtag(page, reply.request.getCompletenessMarks?.()), page)
  }

  @Get(':roomId')
  @ApiOperation({
    summary: 'Get a room, now or at a point in time',
    description:
      'With `at` or `knownAt`, the response has no `ETag`, because `If-Match` applies only to the current room. If the time is before the first event of the room, the response is 404 `/problems/room-not-known-at`. This also applies to the history and ownership endpoints.',
  })
  async getRoom(
    @RoomIdParam() roomId: string,
    @Query() options: GetRoomDto,
    @Headers('if-none-match') ifNoneMatch: string | undefined,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SerializedJson<PresentedRoom> | undefined> {
    const room = unwrapOrThrow(await this.queryBus.execute(new GetRoomQuery(roomId, options)))
    void reply.header('Ledger-Position', room.position)
    // Omit the ETag for historical queries. It could equal the current ETag, so a client with outdated data could pass the `If-Match`
    // check.
    if (options.at !== undefined || options.knownAt !== undefined) {
      return serializeRoom(room)
    }
    const generation = await this.ledger.readGeneration(roomId, room.revision)
    const marks = reply.request.getCompletenessMarks?.()
    const etag = markRoomEtag(roomEtag(room, generation), marks)
    return respondIfModified(reply, hasCoverageDoubt(marks) ? undefined : ifNoneMatch, etag, serializeRoom(room))
  }

  @Get(':roomId/history')
  @ApiOperation({ summary: "Get a room's change history, in the order it was recorded" })
  async getRoomHistory(@RoomIdParam() roomId: string, @Query() options: GetRoomHistoryDto): Promise<SerializedJson<HistoryPage>> {
    return unwrapOrThrow(await this.queryBus.execute(new GetRoomHistoryQuery(roomId, options)))
  }

  @Get(':roomId/owners')
  @ApiOperation({ summary: "Get a room's owner trail, in chronological order" })
  async getRoomOwners(@RoomIdParam() roomId: string, @Query() options: PointInTimePageDto): Promise<SerializedJson<OwnersPage>> {
    return unwrapOrThrow(await this.queryBus.execute(new GetOwnerTrailQuery(roomId, options)))
  }

  @Get(':roomId/operations')
  @ApiOperation({ summary: "List a room's operations, newest first" })
  listRoomOperations(
    @RoomIdParam() roomId: string,
    @Query() options: ListOperationsDto,
    @Req() request: AuthenticatedRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    return this.operationList.send({ ...options, roomId }, request, reply)
  }
}

/** Sets the `ETag` and returns the body. If the client already has this version, it sets the status 304 and returns no body. */
const respondIfModified = <Body>(reply: FastifyReply, ifNoneMatch: string | undefined, etag: string, body: Body): Body | undefined => {
  void reply.header('ETag', etag)
  if (ifNoneMatch !== undefined && matchesIfNoneMatch(ifNoneMatch, etag)) {
    void reply.status(304)
    return undefined
  }
  return body
}
