import { once } from 'node:events'
import type { OutgoingHttpHeaders } from 'node:http'
import type { FastifyReply } from 'fastify'

export interface StreamedResponse {
  readonly headers: Readonly<Record<string, string>>
  /**
   * Produces the body. The next chunk is requested once the client has read the previous one. The signal aborts if the response
   * ends early.
   */
  readonly chunks: (signal: AbortSignal) => AsyncIterable<string | Buffer>
  /** A client that reads nothing for this long is treated as disconnected. */
  readonly stallTimeoutMs: number
  /** Ends the response early. */
  readonly signal: AbortSignal
}

/** Why streaming ended. `aborted` means that the caller's signal fired. `stalled` means that the client stopped reading. */
export type StreamOutcome =
  | { readonly reason: 'complete' | 'aborted' | 'disconnected' | 'stalled' }
  | { readonly reason: 'failed'; readonly error: unknown }

/** Large buffers are written in slices of this size, so that a slow client still makes progress within the stall timeout. */
const sliceBytes = 64 * 1024

/**
 * Writes the response directly, bypassing Fastify. It respects backpressure, so memory use stays low even for very long responses.
 * The caller ends or destroys the connection afterward, depending on the outcome.
 */
export const streamResponse = async (reply: FastifyReply, response: StreamedResponse): Promise<StreamOutcome> => {
  const { raw } = reply.hijack()
  const clientGone = new AbortController()
  const ended = AbortSignal.any([clientGone.signal, response.signal])
  let isStalled = false
  raw.once('close', () => clientGone.abort())
  // The client may already have disconnected while the route handler was running.
  if (raw.destroyed) {
    clientGone.abort()
  }

  const write = async (data: string | Buffer): Promise<void> => {
    ended.throwIfAborted()
    if (raw.write(data)) {
      return
    }
    const timer = setTimeout(() => {
      isStalled = true
      clientGone.abort()
    }, response.stallTimeoutMs)
    await once(raw, 'drain', { signal: ended }).finally(() => clearTimeout(timer))
  }
  const earlyOutcome = (): StreamOutcome => {
    if (isStalled) {
      return { reason: 'stalled' }
    }
    return { reason: response.signal.aborted ? 'aborted' : 'disconnected' }
  }

  try {
    writeHead(reply, response.headers)
    for await (const chunk of response.chunks(ended)) {
      if (typeof chunk === 'string') {
        await write(chunk)
        continue
      }
      for (let offset = 0; offset < chunk.length; offset += sliceBytes) {
        await write(chunk.subarray(offset, offset + sliceBytes))
      }
    }
    return ended.aborted ? earlyOutcome() : { reason: 'complete' }
  } catch (error) {
    return ended.aborted ? earlyOutcome() : { reason: 'failed', error }
  }
}

/** Responds to HEAD on a streaming route. It bypasses Fastify, which would send `Content-Length: 0` although the length is unknown. */
export const respondToHeadRequest = (reply: FastifyReply, headers: Readonly<Record<string, string>>): void => {
  const { raw } = reply.hijack()
  writeHead(reply, headers)
  raw.end()
}

/**
 * Merges the headers through Fastify, which lowercases their names. Otherwise, a header could be sent twice with different capitalization.
 */
const writeHead = (reply: FastifyReply, headers: Readonly<Record<string, string>>): void => {
  reply.raw.writeHead(200, reply.headers(headers).getHeaders() as OutgoingHttpHeaders)
}
