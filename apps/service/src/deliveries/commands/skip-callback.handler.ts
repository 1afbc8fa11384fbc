import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { CallbackForwarder } from '#feed/deliveries'
import type { ApiErrorResult } from '../../common/errors/refusals.js'
import { FORWARDING } from '../tokens.js'

export class SkipCallbackCommand extends Command<ApiErrorResult | undefined> {
  constructor(
    readonly backendName: string,
    /** The cursor of the callback to skip, or `now` to skip all pending callbacks. */
    readonly callback: string,
  ) {
    super()
  }
}

@CommandHandler(SkipCallbackCommand)
export class SkipCallbackHandler implements ICommandHandler<SkipCallbackCommand> {
  constructor(@Inject(FORWARDING) private readonly forwarding: CallbackForwarder) {}

  async execute({ backendName, callback }: SkipCallbackCommand): Promise<ApiErrorResult | undefined> {
    const problem = await this.forwarding.skip(backendName, callback)
    if (problem === 'target') {
      return { refused: 'unknown-forward', name: backendName }
    }
    if (problem === 'callback') {
      return { refused: 'bad-field', field: 'callback', message: 'must identify a recorded callback, or be now' }
    }
    return problem && { refused: 'not-skipped', field: 'callback', problem }
  }
}
