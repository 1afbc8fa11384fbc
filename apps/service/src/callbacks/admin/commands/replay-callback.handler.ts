import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { Quarantine, Refusal, ReplayResult } from '#ledger'
import type { Requester } from '#platform'
import { QUARANTINE } from '../../tokens.js'

export class ReplayCallbackCommand extends Command<ReplayResult | Refusal> {
  constructor(
    readonly eventId: string,
    readonly requestedBy: Requester,
  ) {
    super()
  }
}

/** Reprocesses a quarantined callback, for example after an upgrade has added support for it. */
@CommandHandler(ReplayCallbackCommand)
export class ReplayCallbackHandler implements ICommandHandler<ReplayCallbackCommand> {
  constructor(@Inject(QUARANTINE) private readonly quarantine: Quarantine) {}

  execute({ eventId, requestedBy }: ReplayCallbackCommand): Promise<ReplayResult | Refusal> {
    return this.quarantine.replay(eventId, requestedBy.id)
  }
}
