import type { BeforeHookRelay, HookResponse, ForwardedCallback } from '#feed/deliveries'
import type { BeforeHookRecorder } from '#ledger'
import { callbackPath, type CallbackReader, type ParsedCallback, type RawCallback } from '#live-engine'
import { Problem, type ProblemOptions } from '#platform'
import { acknowledgment, invalidCallbackProblem } from './callback-responses.js'
import { decompressBody } from './decompress-body.js'

/** How long to wait for pending writes. Shutdown must finish within 10 s, and draining requests can take 7 s. */
const flushTimeoutMs = 2_000

const approval: HookResponse = { ...acknowledgment, body: Buffer.from(acknowledgment.body) }

const relayProblems: Readonly<Record<'unreachable' | 'timeout', ProblemOptions>> = {
  unreachable: {
    type: 'forward-target-unreachable',
    detail: 'The first target in LIVE_CALLBACK_FORWARD_URL is unreachable or sent an invalid response. The hook is not retried.',
  },
  timeout: {
    type: 'forward-target-timeout',
    detail: 'The first target in LIVE_CALLBACK_FORWARD_URL did not respond within 1.9 s. The hook is not retried.',
  },
}

export interface BeforeHookRequest {
  /** The verified sender and the decompressed body. */
  readonly callback: RawCallback
  /** The query, headers, and body exactly as the vendor sent them. */
  readonly original: ForwardedCallback
  readonly requestId: string
}

export interface BeforeHookOutcome {
  readonly result: 'ignored' | 'kept' | 'quarantined'
  /** The response to send to the vendor. It must not be changed, because the stored event contains a copy of it. */
  readonly response: HookResponse
}

/** Handles before-hooks: callbacks in which the vendor asks whether to allow an action. It responds even if the event store is down. */
export class BeforeHookService {
  private readonly inFlight = new Set<Promise<unknown>>()

  constructor(
    private readonly read: CallbackReader,
    private readonly relay: Pick<BeforeHookRelay, 'send' | 'close'>,
    private readonly recorder: Pick<BeforeHookRecorder, 'record' | 'flush' | 'close'>,
    private readonly now: () => string,
  ) {}

  /**
   * Forwards the callback to the backend, and records it together with the response.
   * @throws Problem 400 if the body is not JSON. In that case, the callback is not forwarded or stored.
   */
  handle(request: BeforeHookRequest): Promise<BeforeHookOutcome> {
    const outcome = this.relayAndRecord(request).finally(() => this.inFlight.delete(outcome))
    this.inFlight.add(outcome)
    return outcome
  }

  /**
   * Waits until the callbacks received so far are stored.
   * @throws StoreUnavailableError
   */
  async flush(): Promise<void> {
    await Promise.allSettled(this.inFlight)
    await this.recorder.flush(flushTimeoutMs)
  }

  /** Waits until all in-flight callbacks are handled and stored. Call it after closing the HTTP server and before closing the store. */
  async close(): Promise<void> {
    await Promise.allSettled(this.inFlight)
    await Promise.all([this.relay.close(), this.recorder.close(flushTimeoutMs)])
  }

  private async relayAndRecord({ callback, original, requestId }: BeforeHookRequest): Promise<BeforeHookOutcome> {
    const receivedAt = this.now()
    const hook: ParsedCallback = this.read({ ...callback, receivedAt }, receivedAt)
    if (hook.kind === 'refused') {
      throw invalidCallbackProblem(hook.why)
    }

    const relayed = (await this.relay.send(original)) ?? approval
    const response = typeof relayed === 'string' ? toResponse(new Problem(relayProblems[relayed]), requestId) : relayed
    if (hook.kind !== 'kept' && hook.kind !== 'unrecognised') {
      return { result: 'ignored', response }
    }
    this.recorder.record(hook, { status: response.status, body: await decodeBody(response) })
    return { result: hook.kind === 'kept' ? 'kept' : 'quarantined', response }
  }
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
