import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { waitForEndOfIteration } from '#async'
import { CallbackIntake, InboxUnavailableError } from '#ledger/inbox'
import { callbackAcknowledgement, testCallbackCommand } from '#live-engine'
import { isBeforeHook } from '#room'
import { Clock } from '../infrastructure/clock.js'
import { TRACING } from '../infrastructure/tokens.js'
import type { Tracing } from '../infrastructure/tracing/tracing.js'
import { BeforeHookService } from './before-hooks/before-hook.service.js'
import type { IncomingCallback } from './callback-auth.js'
import { CallbackMonitor } from './monitoring/callback-monitor.js'
import { acknowledgment, callbacksUnavailableProblem, invalidCallbackProblem, type CallbackResponse } from './callback-responses.js'
import { decompressBody } from './decompress-body.js'
import { CallbackForwarding } from './forwarding/callback-forwarding.js'

export class RecordCallbackCommand extends Command<CallbackResponse> {
  constructor(readonly callback: IncomingCallback) {
    super()
  }
}

/** Turns a vendor callback into a domain event, such as `OwnerChanged`, `RoomUpdated`, or `RoomDestroyed`. */
@CommandHandler(RecordCallbackCommand)
export class RecordCallbackHandler implements ICommandHandler<RecordCallbackCommand> {
  constructor(
    private readonly intake: CallbackIntake,
    private readonly clock: Clock,
    private readonly forwarding: CallbackForwarding,
    @Inject(TRACING) private readonly tracing: Tracing | undefined,
    private readonly beforeHooks: BeforeHookService,
    private readonly monitor: CallbackMonitor,
  ) {}

  async execute({ callback }: RecordCallbackCommand): Promise<CallbackResponse> {
    // Callbacks that arrive together pass through each step together. Under load, that saves about a quarter of this thread's CPU time.
    await waitForEndOfIteration()
    const { sender, rawBody, contentEncoding } = callback
    if (sender.command === testCallbackCommand) {
      return this.acknowledgeTest(callback)
    }
    const body = contentEncoding === undefined ? rawBody : await decompressBody(rawBody, contentEncoding)
    if (isBeforeHook(sender.command, body.toString())) {
      const { result, response, failureReason } = await this.beforeHooks.handle(callback, body)
      this.monitor.recordReceived({ kind: result }, sender.command, callback.clientIp)
      return { ...response, failureReason }
    }
    return this.record(callback, body)
  }

  private async record(callback: IncomingCallback, body: Buffer): Promise<CallbackResponse> {
    const { sender, clientIp, rawBody, readQueryAndHeaders } = callback
    const request = this.forwarding.describeRequest(readQueryAndHeaders, rawBody, body)
    // The offset relates the callback's time to our calls to the vendor, and so decides which command is credited with the change.
    const clockOffsetMs = this.clock.vendor.getOffset().earliestMs
    const receipt = await this.intake
      .accept({ ...sender, receivedFrom: clientIp, clockOffsetMs, body, request })
      .catch((error: unknown) => {
        // The callback could not be stored, and the vendor may not send it again.
        this.forwarding.forwardUnrecorded(request, rawBody)
        throw error instanceof InboxUnavailableError ? callbacksUnavailableProblem(error.message, 'store-unavailable') : error
      })
    if (receipt.kind === 'ignored' || receipt.isBodyOmitted) {
      this.forwarding.forwardUnrecorded(request, rawBody)
    }
    if (receipt.kind === 'refused') {
      throw invalidCallbackProblem(receipt.why)
    }
    this.monitor.recordReceived(receipt, sender.command, clientIp)
    if (receipt.kind !== 'recorded') {
      return acknowledgment
    }
    if (receipt.operationId !== undefined) {
      this.tracing?.linkToOperation(receipt.operationId)
    }
    return { ...acknowledgment, headers: { ...acknowledgment.headers, 'ledger-position': receipt.position } }
  }

  /** `room-ledger doctor` and `room-ledger connect` send a test callback to check that the URL reaches this service. */
  private acknowledgeTest({ clientIp }: IncomingCallback): CallbackResponse {
    this.monitor.recordReceived({ kind: 'test' }, testCallbackCommand, clientIp)
    return { ...acknowledgment, body: JSON.stringify({ ...callbackAcknowledgement, ReceivedFrom: clientIp }) }
  }
}
