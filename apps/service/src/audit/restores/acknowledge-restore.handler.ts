import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { CheckpointSigner } from '#audit'
import { createApiClientEventMetadata, pauseAfterLoss } from '#ledger'
import { Coverage } from '#ledger/coverage'
import type { Requester, Settings } from '#platform'
import type { EventStore } from '#store'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { Clock } from '../../infrastructure/clock.js'
import { CHECKPOINT_SIGNER, EVENT_STORE, SETTINGS } from '../../infrastructure/tokens.js'
import { toSigningError } from '../proofs/checkpoints.service.js'
import { type PresentedRestore, presentRestore } from './restore.presenter.js'

export class AcknowledgeRestoreCommand extends Command<PresentedRestore | ApiErrorResult> {
  constructor(
    readonly reason: string,
    readonly requester: Requester,
    readonly lostSince?: string,
  ) {
    super()
  }
}

@CommandHandler(AcknowledgeRestoreCommand)
export class AcknowledgeRestoreHandler implements ICommandHandler<AcknowledgeRestoreCommand> {
  constructor(
    @Inject(CHECKPOINT_SIGNER) private readonly signer: CheckpointSigner,
    @Inject(SETTINGS) private readonly settings: Settings,
    @Inject(EVENT_STORE) private readonly store: EventStore,
    private readonly coverage: Coverage,
    private readonly clock: Clock,
  ) {}

  async execute({ reason, requester, lostSince }: AcknowledgeRestoreCommand): Promise<PresentedRestore | ApiErrorResult> {
    const metadata = { ...createApiClientEventMetadata(requester.id, this.clock.now), sdkAppId: this.settings.live.sdkAppId }
    const declaration = lostSince === undefined ? undefined : { lostSince, beforeRecord: () => this.recordLoss(lostSince) }
    try {
      const restore = await this.signer.acknowledgeRestore({ reason, requestedBy: { ...requester }, metadata }, declaration)
      return restore ? presentRestore(restore) : { refused: 'nothing-to-acknowledge' }
    } catch (error) {
      return toSigningError(error)
    }
  }

  private async recordLoss(lostSince: string): Promise<void> {
    await pauseAfterLoss(this.store, { cause: 'restored' }, this.clock.now)
    await this.coverage.declareGap({ from: Date.parse(lostSince), to: Date.parse(this.clock.now()), cause: 'restored' })
  }
}
