import type { FastifyReply } from 'fastify'
import { PeriodicTask } from '#async'
import { registerCounter, Problem, type AuthenticatedRequest } from '#platform'
import { ConcurrentStreamLimiter } from '../common/streaming/concurrent-stream-limiter.js'
import { respondToHeadRequest, streamResponse, type StreamOutcome } from '../common/streaming/stream-response.js'

/** Produces the bytes of a server-sent event stream until the signal aborts. */
export type EventStream = (signal: AbortSignal) => AsyncIterable<Buffer>

export interface EventStreamSenderOptions {
  /** A client that reads nothing for this long is disconnected. It can resume from the last ID that it read. Default: 30 s. */
  readonly stallTimeoutMs?: number
  /** How often the credential is revalidated. A stream can stay open this long after its credential becomes invalid. Default: 15 s. */
  readonly reauthenticateIntervalMs?: number
  /** The maximum number of concurrent streams. Each one costs a connection, buffers, and a write per batch of events. Default: 5,000. */
  readonly maxTotal?: number
  /** The maximum number of streams per credential. It is high because a dashboard's viewers may all share a credential. Default: 2,000. */
  readonly maxPerCredential?: number
  /** Called if a stream fails after its response has begun. */
  readonly onError?: (error: unknown) => void
}

const endedStreams = registerCounter('room_ledger_feed_streams_total', 'Event streams that have ended, by reason', ['end'])

const endLabels: Readonly<Record<StreamOutcome['reason'], string>> = {
  complete: 'service',
  aborted: 'credential',
  disconnected: 'client',
  stalled: 'slow',
  failed: 'failed',
}

const streamHeaders = {
  'Content-Type': 'text/event-stream; charset=utf-8',
  'Cache-Control': 'no-store, no-transform',
  // Turns off response buffering in nginx.
  'X-Accel-Buffering': 'no',
  // Close the connection when the stream ends. It will not be reused, and an idle connection would delay shutdown.
  Connection: 'close',
}

/** Sends server-sent event streams to clients. */
export class EventStreamSender {
  private readonly quota: ConcurrentStreamLimiter
  private readonly responses = new Set<FastifyReply['raw']>()

  constructor(private readonly options: EventStreamSenderOptions = {}) {
    const { maxTotal = 5_000, maxPerCredential = 2_000 } = options
    this.quota = new ConcurrentStreamLimiter({ subject: 'open event streams', maxTotal, maxPerCredential, retryAfterSeconds: 10 })
  }

  get openCount(): number {
    return this.quota.inFlight
  }

  /** The number of streams whose client has not yet read everything that was sent. */
  get backloggedCount(): number {
    return [...this.responses].filter((response) => response.writableNeedDrain).length
  }

  /**
   * Sends the stream until it ends, the client disconnects or stops reading, or the client's credential becomes invalid.
   * @throws Problem 429 or 503, before anything is sent, if there are too many streams.
   */
  async send(request: AuthenticatedRequest, reply: FastifyReply, stream: EventStream): Promise<void> {
    // Respond to HEAD requests immediately, because the stream never ends.
    if (request.method === 'HEAD') {
      return respondToHeadRequest(reply, streamHeaders)
    }
    const { stallTimeoutMs = 30_000, onError } = this.options
    const releaseSlot = this.quota.acquire(request.requester)
    const revocation = new AbortController()
    const credentialCheck = this.createCredentialCheck(request, () => revocation.abort())
    credentialCheck.start()

    // Disable chunked encoding, so that the same bytes can be sent to every client in one write. Closing the connection ends the response.
    reply.raw.removeHeader('Transfer-Encoding')
    this.responses.add(reply.raw)
    const outcome = await streamResponse(reply, { headers: streamHeaders, chunks: stream, stallTimeoutMs, signal: revocation.signal })
    this.responses.delete(reply.raw)
    releaseSlot()
    void credentialCheck.stop()
    endedStreams.inc({ end: endLabels[outcome.reason] })

    // The status line is already sent, so a failure can only close the connection. The client gets the error when it reconnects.
    if (outcome.reason === 'failed') {
      onError?.(outcome.error)
    }
    if (outcome.reason === 'failed' || outcome.reason === 'stalled') {
      reply.raw.destroy()
    } else {
      reply.raw.end()
    }
  }

  private createCredentialCheck(request: AuthenticatedRequest, onRevoked: () => void): PeriodicTask {
    return new PeriodicTask({
      intervalMs: this.options.reauthenticateIntervalMs ?? 15_000,
      run: () => request.reauthenticate?.(),
      onError: (error) => {
        // Keep the stream open if the token issuer is temporarily unreachable (503), because the credential may still be valid.
        if (error instanceof Problem && error.status < 500) {
          onRevoked()
        }
      },
    })
  }
}
