import { Controller, Get, HttpCode, Post, Query, Res } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler, type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type Page, reconcile } from '#ledger'
import type { VendorRoom } from '#live-engine'
import { RequireScopes } from '#platform'
import { fromOpaque, toOpaque } from '#store'
import { OptionalNumber, OptionalText } from '../http/fields.js'
import { lagOf } from '../health/lag.js'
import { CommandWith, QueryWith } from '../http/messages.js'
import { Operations, Rooms } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { RoomId } from '../http/path-parameter.js'
import { etagOf, type PresentedRoom, presentRoom } from '../rooms/present.js'
import { pageOf, ShortListQuery } from '../http/short-list.js'
import type { ServiceStatus } from './status.js'

/** The vendor shows no more at once (tc 1071/76888). */
const maxPerPage = 20

class VendorRoomsQuery {
  @OptionalNumber(1, 500, 'Items in the answer, 1 to 500; the vendor gives 20 at the most.') limit?: number
  @OptionalText(400, '`nextCursor` of the page before.') cursor?: string
}
class ListVendorRooms extends QueryWith<VendorRoomsQuery, Page<ListedRoom> | Refused> {}

/**
 * A page of the vendor's public rooms. Its cursors count places in a list that moves meanwhile, so a room can come twice
 * or be missed.
 */
@QueryHandler(ListVendorRooms)
export class ListVendorRoomsHandler implements IQueryHandler<ListVendorRooms> {
  constructor(private readonly operations: Operations) {}

  async execute({ given: { cursor = '', limit = maxPerPage } }: ListVendorRooms): Promise<Page<ListedRoom> | Refused> {
    const next = fromOpaque(cursor)
    if (next === undefined) return { refused: 'bad-cursor' }
    const page = await this.operations.settling.live.getRoomList({ next, count: Math.min(limit, maxPerPage) })
    if (page.outcome !== 'ok') return { refused: 'by-vendor', failure: page }
    return { items: page.rooms.map(presentListed), nextCursor: page.next === '' ? null : toOpaque(page.next) }
  }
}

/** null: the vendor does not say. */
const presentListed = ({ roomId, owner, info, createdAt, viewCount }: VendorRoom) => ({
  roomId,
  owner: owner ?? null,
  info,
  createdAt: createdAt ?? null,
  viewCount: viewCount ?? null,
})
type ListedRoom = ReturnType<typeof presentListed>

/** The room as a look at the vendor left it, and what the look brought. */
type ReconciledRoom = PresentedRoom & { readonly reconciliation: Reconciliation }
interface Reconciliation {
  readonly outcome: 'adopted' | 'changed' | 'unchanged'
  /** Whether the vendor has the room. */
  readonly exists: boolean
  /** Recent changes in the ledger. */
  readonly facts: readonly Readonly<Record<'eventId' | 'type' | 'occurredAt', string>>[]
}
class ReconcileRoom extends CommandWith<{ roomId: string }, ReconciledRoom | Refused> {}

/** Asks the vendor about a room and records what no callback reported; adopts a room that is new to the ledger. */
@CommandHandler(ReconcileRoom)
export class ReconcileRoomHandler implements ICommandHandler<ReconcileRoom> {
  constructor(private readonly operations: Operations) {}

  async execute({ given: { roomId } }: ReconcileRoom): Promise<ReconciledRoom | Refused> {
    const result = await reconcile(this.operations.settling, roomId)
    if (result.outcome !== 'looked') return { refused: 'by-vendor', failure: result.failure }
    const room = presentRoom(roomId, result.state)
    if (!room) return { refused: 'room-unknown-everywhere', roomId }
    const facts = result.found.map(({ id, type, metadata: { occurredAt } }) => ({ eventId: id, type, occurredAt }))
    const outcome = result.adopted ? 'adopted' : facts.length > 0 ? 'changed' : 'unchanged'
    return { ...room, reconciliation: { outcome, exists: result.exists, facts } }
  }
}

@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1')
export class OperatingController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly rooms: Rooms,
    private readonly operations: Operations,
  ) {}

  @Get('status')
  @ApiOperation({
    summary: 'How the service is: store, what is computed from it, vendor, audit, readers',
    description:
      'Of the instance that answers. `checklist`: what a service for real rooms should have, as far as the service can know it; each item that is not `ok` says what to do.',
  })
  getStatus(): Promise<ServiceStatus> {
    return this.operations.status()
  }

  @Get('keys')
  @ApiOperation({
    summary: 'The API keys: what each may do, and when it was last used',
    description:
      '`lastUsedAt` is what this instance has seen since its start: null says nothing of others, or of before. The keys are those of API_KEYS_FILE; of their secrets nothing is shown.',
  })
  listKeys(@Query() query: ShortListQuery) {
    return orProblem(pageOf(this.operations.apiKeys(), query))
  }

  @Get('projections')
  @ApiOperation({ summary: 'State and lag of the projections' })
  async listProjections(@Query() query: ShortListQuery) {
    const states = await this.rooms.projections.status()
    const items = states.map((state) => ({ ...state, position: String(state.position), head: String(state.head), lag: lagOf(state) }))
    return orProblem(pageOf(items, query))
  }

  @Get('vendor/rooms')
  @ApiOperation({ summary: "The vendor's public rooms, page by page as the vendor lists them; nothing is recorded" })
  async listVendorRooms(@Query() query: VendorRoomsQuery) {
    return orProblem(await this.queries.execute(new ListVendorRooms(query)))
  }

  @Post('rooms/:roomId/reconcile')
  @HttpCode(200)
  @ApiOperation({
    summary: 'Ask the vendor about a room now; adopts one that the ledger has never heard of',
    description:
      'The room as it is then, and under `reconciliation` what the look brought: adopted, changed or unchanged, and the new facts.',
  })
  async reconcileRoom(@RoomId() roomId: string, @Res({ passthrough: true }) reply: FastifyReply) {
    const room = orProblem(await this.commands.execute(new ReconcileRoom({ roomId })))
    void reply.header('ETag', etagOf(room)).header('Ledger-Position', room.position)
    return room
  }
}
