import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { OperationRunner } from '#ledger'
import type { LiveEngineClient, UpdatableRoomInfo } from '#live-engine'
import type { Operation } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { LIVE_ENGINE } from '../../infrastructure/tokens.js'
import type { CommandContext } from '../command-context.js'
import { OPERATION_RUNNER } from '../tokens.js'

export class UpdateRoomCommand extends Command<Operation | ApiErrorResult> {
  constructor(
    readonly roomId: string,
    readonly info: UpdatableRoomInfo,
    readonly reason: string | undefined,
    readonly context: CommandContext,
  ) {
    super()
  }
}

/** Asks the vendor to change attributes of the room. The vendor's callback is then recorded as `RoomUpdated`. */
@CommandHandler(UpdateRoomCommand)
export class UpdateRoomHandler implements ICommandHandler<UpdateRoomCommand> {
  constructor(
    @Inject(OPERATION_RUNNER) private readonly operationRunner: OperationRunner,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
  ) {}

  async execute({ roomId, info, reason, context }: UpdateRoomCommand): Promise<Operation | ApiErrorResult> {
    if (Object.keys(info).length === 0) {
      return { refused: 'nothing-to-change' }
    }
    return this.operationRunner.run({
      ...context,
      kind: 'update-room',
      roomId,
      reason,
      parameters: info,
      callVendor: (permit) => this.liveEngine.updateRoomInfo({ roomId, info }, permit),
    })
  }
}
