import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { Feed } from '#feed'
import { isRefusal } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ConsumerService, type ConsumerPosition } from '../consumer.service.js'
import { resolveCursor } from '../resolve-cursor.js'
import { FEED } from '../tokens.js'

export class SeekConsumerCommand extends Command<ConsumerPosition | ApiErrorResult> {
  constructor(
    readonly name: string,
    readonly to: string,
    readonly requester: Requester,
  ) {
    super()
  }
}

@CommandHandler(SeekConsumerCommand)
export class SeekConsumerHandler implements ICommandHandler<SeekConsumerCommand> {
  constructor(
    @Inject(FEED) private readonly feed: Feed,
    private readonly consumers: ConsumerService,
  ) {}

  async execute({ name, to, requester }: SeekConsumerCommand): Promise<ConsumerPosition | ApiErrorResult> {
    const consumer = await this.consumers.findAccessible(name, requester)
    if (isRefusal(consumer)) {
      return consumer
    }
    const place = await resolveCursor(this.feed, to, 'to')
    if (isRefusal(place)) {
      return place
    }
    return this.consumers.seek(consumer.registration, place)
  }
}
