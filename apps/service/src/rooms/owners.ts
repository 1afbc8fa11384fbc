import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { IntersectionType } from '@nestjs/swagger'
import type { JsonText } from '#formats'
import {
  isRefusal,
  openRoom,
  readOwnerPage,
  readOwnershipsAsOf,
  type OwnershipAsOf,
  type OwnersPage,
  type Page,
  type Refusal,
} from '#ledger'
import type { OwnerTrailEntry } from '#room'
import { PageQuery, usualLimit } from '../http/fields.js'
import type { IndexLag } from '../health/lag.js'
import { QueryWith } from '../http/messages.js'
import { Rooms } from '../parts.js'
import { TwoTimes } from './rooms.js'

export class PageAsOfQuery extends IntersectionType(PageQuery, TwoTimes) {}
export class ReadOwners extends QueryWith<{ roomId: string; query: PageAsOfQuery }, JsonText<OwnersPage> | Refusal> {}

@QueryHandler(ReadOwners)
export class ReadOwnersHandler implements IQueryHandler<ReadOwners> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { roomId, query } }: ReadOwners): Promise<JsonText<OwnersPage> | Refusal> {
    const { fresh, ledger, pages } = this.rooms
    const { minPosition, ...asked } = query
    return (
      (await fresh('ledger', minPosition)) ??
      pages(['owners', roomId, asked], await ledger.revisionOf(roomId), () => this.read(roomId, asked))
    )
  }

  private async read(roomId: string, query: PageAsOfQuery): Promise<OwnersPage | Refusal> {
    const room = await openRoom<OwnerTrailEntry>(this.rooms, { emitted: 'ownerTrail', roomId }, query)
    return isRefusal(room) ? room : readOwnerPage(room, roomId, query)
  }
}

export class ListOwnerships extends QueryWith<{ account: string; query: PageAsOfQuery }, (Page<OwnershipAsOf> & IndexLag) | Refusal> {}

/** Every room that an account owns or owned, the newest first; or which it owned, seen from another time. */
@QueryHandler(ListOwnerships)
export class ListOwnershipsHandler implements IQueryHandler<ListOwnerships> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { account, query } }: ListOwnerships): Promise<(Page<OwnershipAsOf> & IndexLag) | Refusal> {
    const { minPosition, limit = usualLimit, cursor, at, knownAt } = query
    const { fresh, directory, ledger, indexLag } = this.rooms
    const behind = await fresh('directory', minPosition)
    if (behind) return behind
    const isOfNow = at === undefined && knownAt === undefined
    const page = isOfNow
      ? directory.ownerships(account, { limit, cursor })
      : await readOwnershipsAsOf(directory, ledger, account, { limit, cursor, at, knownAt })
    return isRefusal(page) ? page : { ...page, ...(await indexLag()) }
  }
}
