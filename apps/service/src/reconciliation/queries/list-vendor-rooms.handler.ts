import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Page } from '#ledger'
import type { LiveEngineClient, VendorRoom } from '#live-engine'
import { decryptCursor, encryptCursor } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { LIVE_ENGINE } from '../../infrastructure/tokens.js'

/** The vendor's maximum page size (Tencent Cloud document 1071/76888). */
const maxPageSize = 20

/** Converts a room from the vendor's list to our response format. A field is null if the vendor did not report it. */
const presentVendorRoom = ({ roomId, owner, info, createdAt, viewCount }: VendorRoom) => ({
  roomId,
  owner: owner ?? null,
  info,
  createdAt: createdAt ?? null,
  viewCount: viewCount ?? null,
})

export type PresentedVendorRoom = ReturnType<typeof presentVendorRoom>

export class ListVendorRoomsQuery extends Query<Page<PresentedVendorRoom> | ApiErrorResult> {
  constructor(
    readonly limit: number | undefined,
    readonly cursor: string | undefined,
  ) {
    super()
  }
}

/** Returns a page of the vendor's public rooms. Its cursor is an offset into a changing list, so a room can be repeated or missed. */
@QueryHandler(ListVendorRoomsQuery)
export class ListVendorRoomsHandler implements IQueryHandler<ListVendorRoomsQuery> {
  constructor(@Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient) {}

  async execute({ limit = maxPageSize, cursor = '' }: ListVendorRoomsQuery): Promise<Page<PresentedVendorRoom> | ApiErrorResult> {
    const next = decryptCursor(cursor)
    if (next === undefined) {
      return { refused: 'bad-cursor' }
    }
    const page = await this.liveEngine.getRoomList({ next, count: Math.min(limit, maxPageSize) })
    if (page.outcome !== 'ok') {
      return { refused: 'by-vendor', failure: page }
    }
    return { items: page.rooms.map(presentVendorRoom), nextCursor: page.next === '' ? null : encryptCursor(page.next) }
  }
}
