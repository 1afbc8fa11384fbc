import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import type { Refusal, RoomLedger } from '#ledger'
import { ROOM_INDEX, ROOM_LEDGER } from '../../infrastructure/tokens.js'
import { presentOperation, type PresentedOperation } from '../operation.presenter.js'

/** How long to wait for an operation to appear in the index, in case it was created a moment ago. */
const catchUpTimeoutMs = 2000

export class GetOperationQuery extends Query<PresentedOperation | Refusal> {
  constructor(readonly operationId: string) {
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

  async execute({ operationId }: GetOperationQuery): Promise<PresentedOperation | Refusal> {
    let indexed = this.roomIndex.findOperation(operationId)
    if (!indexed) {
      // While the index is being rebuilt, a missing entry does not prove that the operation does not exist.
      if (!(await this.roomIndex.catchUp(catchUpTimeoutMs))) {
        return { refused: 'not-caught-up' }
      }
      indexed = this.roomIndex.findOperation(operationId)
    }
    const operation = indexed && (await this.ledger.findOperation(indexed.roomId, operationId))
    return operation ? presentOperation(operation) : { refused: 'unknown-operation', operationId }
  }
}
