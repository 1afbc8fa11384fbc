import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import type { DriftState, Reconciler } from '#ledger'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { RECONCILER } from '../tokens.js'

export interface DriftReport extends DriftState {
  /** The number of rooms in `hold` that are not yet recorded as gone. It falls after `accept`. Null if there has never been a hold. */
  readonly remaining: number | null
}

export class GetDriftQuery extends Query<DriftReport> {}

@QueryHandler(GetDriftQuery)
export class GetDriftHandler implements IQueryHandler<GetDriftQuery> {
  constructor(
    @Inject(RECONCILER) private readonly reconciler: Reconciler,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  async execute(): Promise<DriftReport> {
    const drift = await this.reconciler.driftHold.read()
    return { ...drift, remaining: drift.hold && this.roomIndex.countActive(drift.hold.roomIds) }
  }
}
