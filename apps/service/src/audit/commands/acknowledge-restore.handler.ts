import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { CheckpointSigner } from '#audit'
import { createApiClientEventMetadata } from '#ledger'
import type { Requester, Settings } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { Clock } from '../../infrastructure/clock.js'
import { SETTINGS } from '../../infrastructure/tokens.js'
import { toSigningError } from '../checkpoints.service.js'
import { type PresentedRestore, presentRestore } from '../restore.presenter.js'
import { CHECKPOINT_SIGNER } from '../tokens.js'

export class AcknowledgeRestoreCommand extends Command<PresentedRestore | ApiErrorResult> {
  constructor(
    readonly reason: string,
    readonly requester: Requester,
  ) {
    super()
  }
}

@CommandHandler(AcknowledgeRestoreCommand)
export class AcknowledgeRestoreHandler implements ICommandHandler<AcknowledgeRestoreCommand> {
  constructor(
    @Inject(CHECKPOINT_SIGNER) private readonly signer: CheckpointSigner,
    @Inject(SETTINGS) private readonly settings: Settings,
    private readonly clock: Clock,
  ) {}

  async execute({ reason, requester }: AcknowledgeRestoreCommand): Promise<PresentedRestore | ApiErrorResult> {
    const metadata = { ...createApiClientEventMetadata(requester.id, this.clock.now), sdkAppId: this.settings.live.sdkAppId }
    try {
      const restore = await this.signer.acknowledgeRestore({ reason, requestedBy: { ...requester }, metadata })
      return restore ? presentRestore(restore) : { refused: 'nothing-to-acknowledge' }
    } catch (error) {
      return toSigningError(error)
    }
  }
}
