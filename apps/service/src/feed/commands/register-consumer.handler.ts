import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { Feed } from '#feed'
import { isRefusal } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ConsumerService } from '../consumer.service.js'
import { resolveCursor } from '../resolve-cursor.js'
import { FEED } from '../tokens.js'

export class RegisterConsumerCommand extends Command<'new' | 'same' | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly from: string,
    readonly types: readonly string[] | undefined,
    readonly requester: Requester,
  ) {
    super()
  }
}

@CommandHandler(RegisterConsumerCommand)
export class RegisterConsumerHandler implements ICommandHandler<RegisterConsumerCommand> {
  constructor(
    @Inject(FEED) private readonly feed: Feed,
    private readonly consumers: ConsumerService,
  ) {}

  async execute({ name, from, types, requester }: RegisterConsumerCommand): Promise<'new' | 'same' | ApiErrorResult> {
    const start = await resolveCursor(this.feed, from, 'from')
    if (isRefusal(start)) {
      return start
    }
    return this.consumers.register({ name, from, cursor: start.cursor, types }, requester)
  }
}
