import { Inject } from '@nestjs/common'
import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs'
import type { RoomIndex } from '#index'
import type { DriftScanState, Reconciler } from '#ledger'
import { ROOM_INDEX } from '../../infrastructure/tokens.js'
import { RECONCILER } from '../tokens.js'

export interface DriftReport extends DriftScanState {
  /**
   * The drift scan pauses when too many rooms are missing at the vendor. This is the number of missing rooms that have not been marked as
   * destroyed yet. It decreases once an administrator confirms the deletions. Null if the scan has never been paused.
   */
  readonly remaining: number | null
}

export class GetDriftStatusQuery extends Query<DriftReport> {}

@QueryHandler(GetDriftStatusQuery)
export class GetDriftStatusHandler implements IQueryHandler<GetDriftStatusQuery> {
  constructor(
    @Inject(RECONCILER) private readonly reconciler: Reconciler,
    @Inject(ROOM_INDEX) private readonly roomIndex: RoomIndex,
  ) {}

  async execute(): Promise<DriftReport> {
    const drift = await this.reconciler.driftHold.read()
    return { ...drift, remaining: drift.hold && this.roomIndex.countActive(drift.hold.roomIds) }
  }
}
