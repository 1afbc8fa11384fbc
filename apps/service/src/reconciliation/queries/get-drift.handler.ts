import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import type { DriftScanState, Reconciler } from '#ledger'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { RECONCILER } from '../tokens.js'

export interface DriftReport extends DriftScanState {
  /** How many rooms in the mass-deletion hold are not yet marked as destroyed. Decreases after `accept`. Null if there was never a hold. */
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
