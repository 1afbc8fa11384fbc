import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { OperationRunner } from '#ledger'
import type { LiveEngineClient } from '#live-engine'
import type { Operation } from '#room'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { LIVE_ENGINE } from '../../infrastructure/tokens.js'
import type { CommandContext } from '../command-context.js'
import type { CreateRoomDto } from '../dto/create-room.dto.js'
import { OPERATION_RUNNER } from '../tokens.js'

export class CreateRoomCommand extends Command<Operation | ApiErrorResult> {
  constructor(
    readonly roomId: string,
    readonly settings: Omit<CreateRoomDto, 'roomId' | 'reason'>,
    readonly reason: string | undefined,
    readonly context: CommandContext,
  ) {
    super()
  }
}

/** Asks the vendor to create the room. The vendor's callback is then recorded as `RoomCreated`. */
@CommandHandler(CreateRoomCommand)
export class CreateRoomHandler implements ICommandHandler<CreateRoomCommand> {
  constructor(
    @Inject(OPERATION_RUNNER) private readonly operationRunner: OperationRunner,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
  ) {}

  async execute({ roomId, settings, reason, context }: CreateRoomCommand): Promise<Operation | ApiErrorResult> {
    const { seatTemplate, owner, ...info } = settings
    return this.operationRunner.run({
      ...context,
      kind: 'create-room',
      roomId,
      reason,
      parameters: settings,
      callVendor: (permit) => this.liveEngine.createRoom({ roomId, seatTemplate, owner, info }, permit),
    })
  }
}
