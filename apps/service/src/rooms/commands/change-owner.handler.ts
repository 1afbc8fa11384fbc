import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { OperationRunner } from '#ledger'
import type { LiveEngineClient } from '#live-engine'
import type { Operation } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { LIVE_ENGINE } from '../../infrastructure/tokens.js'
import type { CommandContext } from '../command-context.js'
import { OPERATION_RUNNER } from '../tokens.js'

export class ChangeOwnerCommand extends Command<Operation | ApiErrorResult> {
  constructor(
    readonly roomId: string,
    readonly newOwner: string,
    readonly reason: string | undefined,
    readonly context: CommandContext,
  ) {
    super()
  }
}

/** Asks the vendor to change the owner. The room itself changes only when the vendor's callback is recorded as `OwnerChanged`. */
@CommandHandler(ChangeOwnerCommand)
export class ChangeOwnerHandler implements ICommandHandler<ChangeOwnerCommand> {
  constructor(
    @Inject(OPERATION_RUNNER) private readonly operationRunner: OperationRunner,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
  ) {}

  async execute({ roomId, newOwner, reason, context }: ChangeOwnerCommand): Promise<Operation | ApiErrorResult> {
    return this.operationRunner.run({
      ...context,
      kind: 'change-owner',
      roomId,
      reason,
      parameters: { newOwner },
      callVendor: (permit) => this.liveEngine.changeRoomOwner({ roomId, newOwner }, permit),
    })
  }
}
