import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { waitForEndOfIteration } from '#async'
import type { InboxForwarder } from '#feed/deliveries'
import { CallbackIntake, InboxUnavailableError } from '#ledger/inbox'
import { callbackAcknowledgement, testCallbackCommand } from '#live-engine'
import { isBeforeHook } from '#room'
import { INBOX_FORWARDERS } from '../deliveries/tokens.js'
import { TRACING } from '../infrastructure/tokens.js'
import type { Tracing } from '../infrastructure/tracing/tracing.js'
import { BeforeHookService } from './before-hook.service.js'
import type { IncomingCallback } from './callback-auth.js'
import { CallbackMonitor } from './callback-monitor.js'
import { acknowledgment, callbacksUnavailableProblem, invalidCallbackProblem } from './callback-responses.js'
import { decompressBody } from './decompress-body.js'

/** The HTTP response to send to the vendor. */
export interface CallbackResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | Buffer
}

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
    @Inject(INBOX_FORWARDERS) private readonly forwarders: readonly InboxForwarder[],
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
      return this.relayBeforeHook(callback, body)
    }
    return this.record(callback, body)
  }

  private async record(callback: IncomingCallback, body: Buffer): Promise<CallbackResponse> {
    const { sender, clientIp, rawBody } = callback
    // The query string and headers are stored with the event only if they are needed to forward the callback later.
    const original = this.forwarders.length > 0 ? callback.readQueryAndHeaders() : undefined
    const request = original && body !== rawBody ? { ...original, packed: rawBody.toString('base64') } : original
    const forwardImmediately = (): void => {
      for (const forwarder of this.forwarders) {
        forwarder.forwardUnrecorded({ ...original!, body: rawBody })
      }
    }

    const receipt = await this.intake.accept({ ...sender, receivedFrom: clientIp, body, request }).catch((error: unknown) => {
      // Forward the callback to the configured backends even though it could not be stored, because the vendor may not send it again.
      forwardImmediately()
      throw error instanceof InboxUnavailableError ? callbacksUnavailableProblem(error.message, 'store-unavailable') : error
    })
    if (receipt.kind === 'refused') {
      throw invalidCallbackProblem(receipt.why)
    }
    this.monitor.recordReceived(receipt, sender.command, clientIp)

    // Callbacks are normally forwarded from the store or the inbox. If the body was not stored, it must be forwarded now.
    if (receipt.kind === 'ignored' || receipt.isBodyOmitted) {
      forwardImmediately()
    }
    if (receipt.kind !== 'recorded') {
      return acknowledgment
    }
    if (receipt.operationId !== undefined) {
      this.tracing?.linkToOperation(receipt.operationId)
    }
    return { ...acknowledgment, headers: { ...acknowledgment.headers, 'ledger-position': receipt.position } }
  }

  /** A before-hook is a callback that asks for permission, for example to send a gift. It is relayed to the backend, which decides. */
  private async relayBeforeHook(callback: IncomingCallback, body: Buffer): Promise<CallbackResponse> {
    const { sender, clientIp, rawBody, requestId, isDisconnected } = callback
    const { result, response } = await this.beforeHooks.handle({
      callback: { ...sender, receivedFrom: clientIp, body },
      original: { ...callback.readQueryAndHeaders(), body: rawBody },
      requestId,
      isDisconnected,
    })
    this.monitor.recordReceived({ kind: result }, sender.command, clientIp)
    return response
  }

  /** `room-ledger doctor` and `room-ledger connect` send a test callback to check that the URL reaches this service. */
  private acknowledgeTest({ clientIp }: IncomingCallback): CallbackResponse {
    this.monitor.recordReceived({ kind: 'test' }, testCallbackCommand, clientIp)
    return { ...acknowledgment, body: JSON.stringify({ ...callbackAcknowledgement, ReceivedFrom: clientIp }) }
  }
}
