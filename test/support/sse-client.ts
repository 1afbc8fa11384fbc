import { request, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { createSseParser, type SseMessage } from './sse-parser.js'

export type { SseMessage } from './sse-parser.js'

export interface SseOptions {
  readonly headers?: Readonly<Record<string, string>>
  /** The last event ID of an earlier connection, to resume from. */
  readonly lastEventId?: string | undefined
  /** Closes the connection after this many body bytes, even in the middle of an event. */
  readonly cutAfterBytes?: number | undefined
  readonly onMessage?: (message: SseMessage) => void
  readonly onHeartbeat?: (comment: string) => void
}

/** An open SSE connection. Pass its last event ID to the next connection to resume. */
export interface SseConnection {
  lastEventId(): string | undefined
  /** Whether the connection ended in the middle of an event. */
  brokeWithin(): boolean
  /** Pauses reading. The sender can then write only as much as the network buffers hold. */
  stopReading(): void
  readOn(): void
  cut(): void
  /** Resolves when either side closes the connection. */
  readonly ended: Promise<void>
}

/** Thrown when the response is not an event stream. */
export class SseRejectedError extends Error {
  constructor(
    readonly status: number,
    readonly body: string,
  ) {
    super(`the stream was refused: ${status} ${body}`)
  }
}

/**
 * Opens a stream of server-sent events like a browser's EventSource, but does not reconnect.
 * @throws SseRejectedError if the response is not an event stream, or the connection error if there is no response
 */
export const openSse = async (url: string, options: SseOptions = {}): Promise<SseConnection> => {
  const { headers = {}, lastEventId, cutAfterBytes = Infinity, onMessage = () => undefined, onHeartbeat } = options
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    const sent = request(url, {
      headers: { Accept: 'text/event-stream', ...(lastEventId !== undefined && { 'Last-Event-ID': lastEventId }), ...headers },
      agent: false,
    })
    sent.once('response', resolve).once('error', reject).end()
  })
  if (answer.statusCode !== 200 || answer.headers['content-type']?.startsWith('text/event-stream') !== true) {
    throw new SseRejectedError(answer.statusCode!, await text(answer))
  }

  const parser = createSseParser({ lastEventId, onMessage, ...(onHeartbeat && { onComment: onHeartbeat }) })
  const decoder = new TextDecoder()
  let left = cutAfterBytes
  // Ignore chunks that still arrive after the connection was cut.
  answer.on('data', (chunk: Buffer) => {
    if (left <= 0) {
      return
    }
    parser.feed(decoder.decode(left < chunk.length ? chunk.subarray(0, left) : chunk, { stream: true }))
    left -= chunk.length
    if (left <= 0) {
      answer.destroy()
    }
  })
  answer.on('error', () => undefined)
  return {
    lastEventId: parser.lastEventId,
    brokeWithin: parser.isWithin,
    stopReading: () => void answer.pause(),
    readOn: () => void answer.resume(),
    cut: () => {
      left = 0
      answer.destroy()
    },
    ended: new Promise((resolve) => answer.once('close', resolve)),
  }
}
