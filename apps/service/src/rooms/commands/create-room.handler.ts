import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { OperationRunner } from '#ledger'
import { isUnlimitedByDefault, type LiveEngineClient } from '#live-engine'
import { LOGGER, type Logger } from '#platform'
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
  private hasReportedMixingDefault = false

  constructor(
    @Inject(OPERATION_RUNNER) private readonly operationRunner: OperationRunner,
    @Inject(LIVE_ENGINE) private readonly liveEngine: LiveEngineClient,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  async execute({ roomId, settings, reason, context }: CreateRoomCommand): Promise<Operation | ApiErrorResult> {
    const { seatTemplate, owner, ...info } = settings
    if (!this.hasReportedMixingDefault && info.isUnlimitedRoomEnabled === undefined && !isUnlimitedByDefault(info, seatTemplate)) {
      this.hasReportedMixingDefault = true
      this.logger.info(
        `isUnlimitedRoomEnabled defaults to false for ${seatTemplate} rooms, so the vendor neither mixes nor automatically records them. If you need either, set it to true when you create a room`,
      )
    }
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
