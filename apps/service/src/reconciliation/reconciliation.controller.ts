import { Controller, Get, HttpCode, Inject, Post, Query, Res } from '@nestjs/common'
import { CommandBus, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { Page, RoomLedger } from '#ledger'
import { RequireScopes } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { roomEtag } from '../common/etags.js'
import { RoomIdParam } from '../common/path-parameter.js'
import { ROOM_LEDGER } from '../infrastructure/tokens.js'
import { ReconcileRoomCommand, type ReconciledRoom } from './commands/reconcile-room.handler.js'
import { ListVendorRoomsDto } from './dto/list-vendor-rooms.dto.js'
import { ListVendorRoomsQuery, type PresentedVendorRoom } from './queries/list-vendor-rooms.handler.js'

@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1')
export class ReconciliationController {
  constructor(
    private readonly commandBus: CommandBus,
    private readonly queryBus: QueryBus,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
  ) {}

  @Get('vendor/rooms')
  @ApiOperation({ summary: "List the vendor's public rooms", description: 'The pages come directly from the vendor. Nothing is recorded.' })
  async listVendorRooms(@Query() { limit, cursor }: ListVendorRoomsDto): Promise<Page<PresentedVendorRoom>> {
    return unwrapOrThrow(await this.queryBus.execute(new ListVendorRoomsQuery(limit, cursor)))
  }

  @Post('rooms/:roomId/reconcile')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Reconcile a room with the vendor now',
    description:
      'Fetches the room from the vendor and records any differences. A room that is not in the ledger yet is added. If the read would reverse a callback of the last 10 s, it is repeated after 10 s. Returns the updated room. `reconciliation` has the outcome (`adopted`, `changed`, or `unchanged`) and any newly recorded events.',
  })
  async reconcileRoom(@RoomIdParam() roomId: string, @Res({ passthrough: true }) reply: FastifyReply): Promise<ReconciledRoom> {
    const room = unwrapOrThrow(await this.commandBus.execute(new ReconcileRoomCommand(roomId)))
    const generation = await this.ledger.readGeneration(roomId, room.revision)
    void reply.header('ETag', roomEtag(room, generation)).header('Ledger-Position', room.position)
    return room
  }
}
