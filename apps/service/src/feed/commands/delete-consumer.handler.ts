import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { isRefusal } from '#ledger'
import type { Requester } from '#platform'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { ConsumerService } from '../consumer.service.js'

export class DeleteConsumerCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly name: string,
    readonly requester: Requester,
  ) {
    super()
  }
}

@CommandHandler(DeleteConsumerCommand)
export class DeleteConsumerHandler implements ICommandHandler<DeleteConsumerCommand> {
  constructor(private readonly consumers: ConsumerService) {}

  async execute({ name, requester }: DeleteConsumerCommand): Promise<ApiErrorResult | undefined> {
    const consumer = await this.consumers.findAccessible(name, requester)
    if (isRefusal(consumer)) {
      return consumer
    }
    const wasRemoved = await this.consumers.remove(name, requester)
    return wasRemoved ? undefined : { refused: 'unknown-consumer', name }
  }
}
