import { request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { createSseParser, type SseMessage } from './sse-parser.js'

export type { SseMessage } from './sse-parser.js'

export interface SseOptions {
  readonly headers?: Readonly<Record<string, string>>
  /** The last event ID of an earlier connection, to resume from. */
  readonly lastEventId?: string | undefined
  /** Closes the connection after this many body bytes, even in the middle of an event. */
  readonly disconnectAfterBytes?: number | undefined
  readonly onMessage?: (message: SseMessage) => void
  readonly onHeartbeat?: (comment: string) => void
}

/** An open SSE connection. Pass its last event ID to the next connection to resume. */
export interface SseConnection {
  lastEventId(): string | undefined
  /** Whether the connection ended in the middle of an event. */
  endedMidEvent(): boolean
  /** Pauses reading. The sender can then write only as much as the network buffers hold. */
  stopReading(): void
  resumeReading(): void
  disconnect(): void
  /** Resolves when either side closes the connection. */
  readonly ended: Promise<void>
}

/** Thrown when the response is not an event stream. */
export class SseRejectedError extends Error {
  constructor(
    readonly status: number,
    readonly body: string,
  ) {
    super(`Expected an event stream, but received: ${status} ${body}`)
  }
}

/**
 * Opens a stream of server-sent events like a browser's EventSource, but does not reconnect.
 * @throws SseRejectedError if the response is not an event stream, or the connection error if there is no response
 */
export const openSse = async (url: string, options: SseOptions = {}): Promise<SseConnection> => {
  const { headers = {}, lastEventId, disconnectAfterBytes = Infinity, onMessage = () => undefined, onHeartbeat } = options
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const outgoingRequest = request(url, {
      headers: { Accept: 'text/event-stream', ...(lastEventId !== undefined && { 'Last-Event-ID': lastEventId }), ...headers },
      agent: false,
    })
    outgoingRequest.once('response', resolve).once('error', reject).end()
  })
  if (response.statusCode !== 200 || response.headers['content-type']?.startsWith('text/event-stream') !== true) {
    throw new SseRejectedError(response.statusCode!, await text(response))
  }

  const parser = createSseParser({ lastEventId, onMessage, ...(onHeartbeat && { onComment: onHeartbeat }) })
  const decoder = new TextDecoder()
  let remainingBytes = disconnectAfterBytes
  // Ignore chunks that still arrive after the connection was cut.
  response.on('data', (chunk: Buffer) => {
    if (remainingBytes <= 0) {
      return
    }
    parser.feed(decoder.decode(remainingBytes < chunk.length ? chunk.subarray(0, remainingBytes) : chunk, { stream: true }))
    remainingBytes -= chunk.length
    if (remainingBytes <= 0) {
      response.destroy()
    }
  })
  response.on('error', () => undefined)
  return {
    lastEventId: parser.lastEventId,
    endedMidEvent: parser.isMidEvent,
    stopReading: () => void response.pause(),
    resumeReading: () => void response.resume(),
    disconnect: () => {
      remainingBytes = 0
      response.destroy()
    },
    ended: new Promise((resolve) => response.once('close', resolve)),
  }
}
