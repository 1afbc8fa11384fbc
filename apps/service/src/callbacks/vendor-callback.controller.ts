import { Controller, Post, Res, UseFilters } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiExcludeController } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { callbackPath } from '#live-engine'
import { CallbackRoute, VerifiedCallback, type IncomingCallback } from './callback-auth.js'
import { CallbackErrorFilter } from './callback-error.filter.js'
import { sendCallbackResponse } from './callback-responses.js'
import { RecordCallbackCommand } from './record-callback.handler.js'

/**
 * The webhook that Tencent Live calls: `POST /callbacks/live`. It responds only after the callback is in the store or the inbox.
 * `CallbackAuth` has verified the sender before the body was read. The OpenAPI description is in `generate/vendor-callback.ts`.
 */
@ApiExcludeController()
@CallbackRoute()
@UseFilters(CallbackErrorFilter)
@Controller(callbackPath)
export class VendorCallbackController {
  constructor(private readonly commandBus: CommandBus) {}

  @Post(['', ':pathSecret'])
  async receive(@VerifiedCallback() callback: IncomingCallback, @Res() reply: FastifyReply): Promise<void> {
    const recording = this.commandBus.execute(new RecordCallbackCommand(callback))
    // The callback counts toward the in-flight limit until it is recorded, even if the vendor disconnects first.
    const response = await callback.slot.holdDuring(recording)
    void sendCallbackResponse(reply, response)
  }
}
