import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import { IntersectionType } from '@nestjs/swagger'
import { isRefusal, type Page, type Refusal } from '#ledger'
import type { OperationStatus } from '#room'
import { OptionalChoices, OptionalText, OptionalTime, PageQuery, usualLimit, type FreshQuery } from '../http/fields.js'
import type { IndexLag } from '../health/lag.js'
import { QueryWith } from '../http/messages.js'
import { Rooms } from '../parts.js'
import { presentOperation, type PresentedOperation } from './present.js'

class OperationFilters {
  @OptionalChoices(['requested', 'accepted', 'confirmed', 'rejected', 'unresolved'], 'One of these') status?: OperationStatus[]
  @OptionalText(48, 'Room id.') roomId?: string
  @OptionalText(255, 'Id of the credential that asked.') requestedBy?: string
  @OptionalTime('Asked for at or after this time.') since?: string
}
export class OperationsQuery extends IntersectionType(PageQuery, OperationFilters) {}
type PageOfOperations = Page<PresentedOperation> & IndexLag
export class ListOperations extends QueryWith<OperationsQuery, PageOfOperations | Refusal> {}

@QueryHandler(ListOperations)
export class ListOperationsHandler implements IQueryHandler<ListOperations> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { minPosition, limit = usualLimit, ...filter } }: ListOperations): Promise<PageOfOperations | Refusal> {
    const behind = await this.rooms.fresh('directory', minPosition)
    if (behind) return behind
    const page = this.rooms.directory.listOperations({ limit, ...filter })
    return isRefusal(page) ? page : { ...page, items: page.items.map(presentOperation), ...(await this.rooms.indexLag()) }
  }
}

/** Milliseconds that an operation which the index does not know is looked for: it may have been asked for just now. */
const lookUpMs = 2000

export class FindOperation extends QueryWith<{ operationId: string; query: FreshQuery }, PresentedOperation | Refusal> {}

/** An operation by its id: the index knows the room, the room's stream knows the operation. */
@QueryHandler(FindOperation)
export class FindOperationHandler implements IQueryHandler<FindOperation> {
  constructor(private readonly rooms: Rooms) {}

  async execute({ given: { operationId, query } }: FindOperation): Promise<PresentedOperation | Refusal> {
    const { fresh, directory, ledger } = this.rooms
    const behind = await fresh('directory', query.minPosition)
    if (behind) return behind
    let found = directory.findOperation(operationId)
    if (!found) {
      // An index that is being rebuilt cannot say that there is none.
      if (!(await directory.catchUp(lookUpMs))) return { refused: 'not-caught-up' }
      found = directory.findOperation(operationId)
    }
    const operation = found && (await ledger.findOperation(found.roomId, operationId))
    return operation ? presentOperation(operation) : { refused: 'unknown-operation', operationId }
  }
}
