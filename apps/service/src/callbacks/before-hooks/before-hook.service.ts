import { randomUUID } from 'node:crypto'
import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { withTimeout } from '#async'
import type { BeforeHookRelay, HookResponse } from '#feed/deliveries'
import type { CallbackIntake } from '#ledger/inbox'
import { callbackPath, type CallbackReader, type ParsedCallback, type RawCallback } from '#live-engine'
import { Problem, type Logger, type ProblemOptions } from '#platform'
import { markErrorAsSensitive } from '#store'
import type { IncomingCallback } from '../callback-auth.js'
import { acknowledgment, invalidCallbackProblem } from '../callback-responses.js'
import { decompressBody } from '../decompress-body.js'
import { isMirrorCopy } from '../forwarding/original-request.js'

/** How long shutdown waits for pending writes. They take longer only if the store hangs and the inbox cannot help. */
const closeTimeoutMs = 2_000
/** Response bodies longer than this are truncated, so that the event always fits in a single append. */
const maxResponseLength = 64 * 1024

const approval: HookResponse = { ...acknowledgment, body: Buffer.from(acknowledgment.body) }

const relayProblems: Readonly<Record<'unreachable' | 'timeout' | 'disconnected', ProblemOptions>> = {
  unreachable: {
    type: 'forward-target-unreachable',
    detail: 'The first target in LIVE_CALLBACK_FORWARD_URL is unreachable or sent an invalid response. The hook is not retried.',
  },
  disconnected: { type: 'request-timeout', detail: 'The sender disconnected, so the hook was not forwarded.' },
  timeout: {
    type: 'forward-target-timeout',
    detail: 'The first target in LIVE_CALLBACK_FORWARD_URL did not respond within 1.9 s. The hook is not retried.',
  },
}

export interface BeforeHookOutcome {
  readonly result: 'ignored' | 'kept' | 'quarantined'
  /** The response to send to the vendor. It must not be changed, because the stored event contains a copy of it. */
  readonly response: HookResponse
  readonly failureReason: string | undefined
}

/** Handles before-hooks: callbacks in which the vendor asks whether to allow an action, such as a gift. It works without the store. */
export class BeforeHookService {
  private readonly inFlight = new Set<Promise<unknown>>()
  private readonly writes = new Set<Promise<void>>()

  constructor(
    private readonly read: CallbackReader,
    private readonly relay: Pick<BeforeHookRelay, 'send' | 'close'>,
    private readonly intake: Pick<CallbackIntake, 'accept'>,
    private readonly now: () => string,
    private readonly logger: Logger,
  ) {}

  /**
   * Forwards the callback to the backend, and records it together with the response.
   * @param body The decompressed body.
   * @throws Problem 400 if the body is not JSON. In that case, the callback is not forwarded or stored.
   */
  handle(request: IncomingCallback, body: Buffer): Promise<BeforeHookOutcome> {
    const outcome = this.relayAndRecord(request, body).finally(() => this.inFlight.delete(outcome))
    this.inFlight.add(outcome)
    return outcome
  }

  /** Waits until the hooks received so far are in the store or the inbox. */
  async flush(): Promise<void> {
    await Promise.allSettled(this.inFlight)
    await Promise.all(this.writes)
  }

  /** Waits until all in-flight callbacks are handled and stored. Call it after closing the HTTP server and before closing the store. */
  async close(): Promise<void> {
    await Promise.allSettled(this.inFlight)
    await Promise.all([this.relay.close(), withTimeout(closeTimeoutMs, () => this.flush(), { fallback: undefined })])
  }

  private async relayAndRecord(request: IncomingCallback, body: Buffer): Promise<BeforeHookOutcome> {
    const { sender, clientIp, rawBody, requestId, isDisconnected } = request
    const callback = { ...sender, receivedFrom: clientIp, body }
    const original = { ...request.readQueryAndHeaders(), body: rawBody }
    const receivedAt = this.now()
    const hook: ParsedCallback = this.read({ ...callback, receivedAt }, receivedAt)
    if (hook.kind === 'refused') {
      throw invalidCallbackProblem(hook.why)
    }

    // A mirror sends only a copy. The backend responds to the original, and nobody reads this response.
    const forward = async () => (isMirrorCopy(original) ? undefined : this.relay.send(original))
    // The vendor has blocked the action if it stopped waiting, so the backend must not charge for it.
    const relayed = (await hasSenderLeft(isDisconnected)) ? 'disconnected' : ((await forward()) ?? approval)
    const response = typeof relayed === 'string' ? toResponse(new Problem(relayProblems[relayed]), requestId) : relayed
    const failureReason = describeFailure(relayed)
    if (hook.kind !== 'kept' && hook.kind !== 'unrecognised') {
      return { result: 'ignored', response, failureReason }
    }
    const senderGone = await hasSenderLeft(isDisconnected)
    const write = this.store({ ...callback, receivedAt }, response, senderGone).finally(() => this.writes.delete(write))
    this.writes.add(write)
    return { result: hook.kind === 'kept' ? 'kept' : 'quarantined', response, failureReason }
  }

  /** Stores the hook as a new event, even if an identical hook is already stored. */
  private async store(callback: RawCallback, hookResponse: HookResponse, senderGone: boolean): Promise<void> {
    // Let the response go out first.
    await yieldToEventLoop()
    const body = (await decodeBody(hookResponse)).slice(0, maxResponseLength).toWellFormed()
    const response = { status: hookResponse.status, body, ...(senderGone && { senderGone }) }
    try {
      await this.intake.accept({ ...callback, response, occurrence: randomUUID(), isNew: true })
    } catch (error) {
      this.logger.error(
        { err: markErrorAsSensitive(error) },
        'A before-hook was handled, but neither the store nor the inbox could take it',
      )
    }
  }
}

const describeFailure = (relayed: HookResponse | keyof typeof relayProblems): string | undefined => {
  if (typeof relayed === 'string') {
    return relayProblems[relayed].detail
  }
  return relayed.status < 500 ? undefined : `The first target in LIVE_CALLBACK_FORWARD_URL responded to a hook with ${relayed.status}.`
}

/** A close that arrived together with other data is noticed only when the event loop polls again. */
const hasSenderLeft = async (isDisconnected: () => boolean): Promise<boolean> => {
  await yieldToEventLoop()
  await yieldToEventLoop()
  return isDisconnected()
}

const toResponse = (problem: Problem, requestId: string): HookResponse => ({
  status: problem.status,
  headers: { 'content-type': 'application/problem+json', 'cache-control': 'no-store', 'x-request-id': requestId },
  body: Buffer.from(JSON.stringify(problem.toBody(callbackPath, requestId))),
})

/**
 * Returns the response body as text, or an empty string if it cannot be decompressed. Compressed bytes are never stored, because any
 * personal data in them could not be found and erased later.
 */
const decodeBody = async ({ headers, body }: HookResponse): Promise<string> => {
  const decompressed = await decompressBody(body, headers['content-encoding']).catch(() => '')
  return decompressed.toString()
}
