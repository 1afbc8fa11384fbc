import { Inject } from '@nestjs/common'
import { Command, CommandHandler, QueryBus, type ICommandHandler } from '@nestjs/cqrs'
import type { MassDeletionDecision, Reconciler } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { GetDriftStatusQuery, type DriftReport } from '../queries/get-drift.handler.js'
import { RECONCILER } from '../tokens.js'

export class ResolveMassDeletionHoldCommand extends Command<DriftReport | ApiErrorResult> {
  constructor(
    readonly decision: MassDeletionDecision,
    readonly holdSince: string | undefined,
    readonly requestedBy: Requester,
  ) {
    super()
  }
}

/** When many rooms go missing at the vendor, an administrator decides whether to mark them as destroyed. This stores that decision. */
@CommandHandler(ResolveMassDeletionHoldCommand)
export class ResolveMassDeletionHoldHandler implements ICommandHandler<ResolveMassDeletionHoldCommand> {
  constructor(
    @Inject(RECONCILER) private readonly reconciler: Reconciler,
    private readonly queryBus: QueryBus,
  ) {}

  async execute({ decision, holdSince, requestedBy }: ResolveMassDeletionHoldCommand): Promise<DriftReport | ApiErrorResult> {
    const isRecorded = await this.reconciler.driftHold.decide(decision, requestedBy, holdSince)
    const report = await this.queryBus.execute(new GetDriftStatusQuery())
    return isRecorded ? report : { refused: 'drift-not-held', state: report.state, decision }
  }
}
