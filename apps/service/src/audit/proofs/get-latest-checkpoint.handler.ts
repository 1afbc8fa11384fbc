import { type IQueryHandler, Query, QueryHandler } from '@nestjs/cqrs'
import { isRefusal } from '#ledger'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { CheckpointsService } from './checkpoints.service.js'

/** Returns the latest checkpoint in the C2SP signed note format. */
export class GetLatestCheckpointQuery extends Query<string | ApiErrorResult> {}

@QueryHandler(GetLatestCheckpointQuery)
export class GetLatestCheckpointHandler implements IQueryHandler<GetLatestCheckpointQuery> {
  constructor(private readonly checkpoints: CheckpointsService) {}

  async execute(): Promise<string | ApiErrorResult> {
    const checkpoint = await this.checkpoints.findLatest()
    return isRefusal(checkpoint) ? checkpoint : checkpoint.note
  }
}
