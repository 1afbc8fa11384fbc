import type { BeforeHookRelay, HookResponse, ForwardedCallback } from '#feed/deliveries'
import type { BeforeHookRecorder } from '#ledger'
import { callbackAcknowledgement, callbackPath, type CallbackReader, type ParsedCallback, type RawCallback } from '#live-engine'
import { Problem, type ProblemOptions } from '#platform'
import { decompressBody } from './decompress-body.js'

/** Shutdown must end within 10 s, and requests in flight may already have used 7 s. */
const flushTimeoutMs = 2_000

const approval: HookResponse = {
  status: 200,
  headers: { 'content-type': 'application/json; charset=utf-8' },
  body: Buffer.from(JSON.stringify(callbackAcknowledgement)),
}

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
  /** To be sent to the vendor unchanged, because the stored event contains it. */
  readonly response: HookResponse
}

/** Decides the response to a before-hook. The response never depends on the event store. */
export class BeforeHookService {
  private readonly inFlight = new Set<Promise<unknown>>()

  constructor(
    private readonly read: CallbackReader,
    private readonly relay: Pick<BeforeHookRelay, 'send' | 'close'>,
    private readonly recorder: Pick<BeforeHookRecorder, 'record' | 'close'>,
    private readonly now: () => string,
  ) {}

  /** @throws Problem 400 if the body is not JSON. Such a hook is neither forwarded nor stored. */
  handle(request: BeforeHookRequest): Promise<BeforeHookOutcome> {
    const outcome = this.relayAndRecord(request).finally(() => this.inFlight.delete(outcome))
    this.inFlight.add(outcome)
    return outcome
  }

  /** Finishes the hooks in flight and stores them. Call it after the HTTP server has closed and before the store closes. */
  async close(): Promise<void> {
    await Promise.allSettled(this.inFlight)
    await Promise.all([this.relay.close(), this.recorder.close(flushTimeoutMs)])
  }

  private async relayAndRecord({ callback, original, requestId }: BeforeHookRequest): Promise<BeforeHookOutcome> {
    const receivedAt = this.now()
    const hook: ParsedCallback = this.read({ ...callback, receivedAt }, receivedAt)
    if (hook.kind === 'refused') {
      throw new Problem({ type: 'invalid-request', detail: `Invalid callback body: ${hook.why}.` })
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

/** A body that cannot be decompressed is stored as empty, because an erasure could not search it. */
const decodeBody = async ({ headers, body }: HookResponse): Promise<string> => {
  const decompressed = await decompressBody(body, headers['content-encoding']).catch(() => '')
  return decompressed.toString()
}
