import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { Deadline } from '#async'
import type { RoomIndex } from '#index'
import type { Refusal, RoomLedger } from '#ledger'
import { ROOM_INDEX, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import { presentOperation, type PresentedOperation } from '../operation.presenter.js'

export class GetOperationQuery extends Query<PresentedOperation | Refusal> {
  constructor(
    readonly operationId: string,
    readonly deadline: Deadline,
  ) {
    super()
  }
}

/** Finds the operation's room in the index, then reads the operation from that room's stream. */
@QueryHandler(GetOperationQuery)
export class GetOperationHandler implements IQueryHandler<GetOperationQuery> {
  constructor(
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
    @Inject(ROOM_LEDGER) private readonly ledger: RoomLedger,
  ) {}

  async execute({ operationId, deadline }: GetOperationQuery): Promise<PresentedOperation | Refusal> {
    let indexed = this.roomIndex.findOperation(operationId)
    if (!indexed) {
      // The operation may have been created a moment ago, or the index may be in a rebuild.
      if (!(await this.roomIndex.catchUp(deadline.remainingMs))) {
        return { refused: 'not-caught-up' }
      }
      indexed = this.roomIndex.findOperation(operationId)
    }
    const operation = indexed && (await this.ledger.findOperation(indexed.roomId, operationId))
    return operation ? presentOperation(operation) : { refused: 'unknown-operation', operationId }
  }
}
