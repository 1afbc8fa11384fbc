import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { OperationRunner } from '#ledger'
import type { LiveEngineClient } from '#live-engine'
import type { Operation } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { LIVE_ENGINE } from '../../infrastructure/tokens.js'
import type { CommandContext } from '../command-context.js'
import { OPERATION_RUNNER } from '../tokens.js'

export class DestroyRoomCommand extends Command<Operation | ApiErrorResult> {
  constructor(
    readonly roomId: string,
    readonly reason: string | undefined,
    readonly context: CommandContext,
  ) {
    super()
  }
}

/** Asks the vendor to destroy the room. The vendor's callback is then recorded as `RoomDestroyed`. */
@CommandHandler(DestroyRoomCommand)
export class DestroyRoomHandler implements ICommandHandler<DestroyRoomCommand> {
  constructor(
    @Inject(OPERATION_RUNNER) private readonly operationRunner: OperationRunner,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
  ) {}

  async execute({ roomId, reason, context }: DestroyRoomCommand): Promise<Operation | ApiErrorResult> {
    return this.operationRunner.run({
      ...context,
      kind: 'destroy-room',
      roomId,
      reason,
      parameters: {},
      callVendor: (permit) => this.liveEngine.destroyRoom({ roomId }, permit),
    })
  }
}
