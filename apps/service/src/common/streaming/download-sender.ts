import type { FastifyReply } from 'fastify'
import { createFairScheduler, type AuthenticatedRequest } from '#platform'
import { assertIndexComplete, expiredBeforeHeader } from '../completeness.js'
import { ConcurrentStreamLimiter } from './concurrent-stream-limiter.js'
import { respondToHeadRequest, streamResponse } from './stream-response.js'

export interface DownloadSenderOptions {
  /** Aborts the downloads in flight. */
  readonly shutdownSignal: AbortSignal
  /** A client that reads nothing for this long is disconnected. Default: 60 s. */
  readonly stallTimeoutMs?: number
  /** The maximum number of concurrent downloads. It is low because each export reads the whole log. Default: 12. */
  readonly maxTotal?: number
  /** The maximum number of concurrent downloads per credential. Default: 3. */
  readonly maxPerCredential?: number
  /** Called if a download fails after its response has begun. */
  readonly onError?: (error: unknown) => void
}

type DownloadRequest = Pick<AuthenticatedRequest, 'method' | 'requester' | 'recordResponse' | 'getCompletenessMarks'>

/** Lines are sent in chunks of about this many characters. */
const chunkLength = 64 * 1024

/** Returns the headers of a file download. The file extension selects CSV or NDJSON. */
export const attachmentHeaders = (fileName: string): Record<string, string> => ({
  'Content-Type': fileName.endsWith('.csv') ? 'text/csv; charset=utf-8; header=present' : 'application/x-ndjson; charset=utf-8',
  'Content-Disposition': `attachment; filename="${fileName}"`,
  'Cache-Control': 'no-store',
  'X-Accel-Buffering': 'no',
})

/** Streams CSV and NDJSON files to clients. */
export class DownloadSender {
  private readonly quota: ConcurrentStreamLimiter
  /**
   * All downloads share one scheduler, which allows one chunk per event loop iteration. This keeps downloads from starving other requests.
   */
  private readonly waitForNextChunk = createFairScheduler(0)

  constructor(private readonly options: DownloadSenderOptions) {
    const { maxTotal = 12, maxPerCredential = 3 } = options
    this.quota = new ConcurrentStreamLimiter({ subject: 'concurrent exports', maxTotal, maxPerCredential, retryAfterSeconds: 10 })
  }

  get inFlight(): number {
    return this.quota.inFlight
  }

  /**
   * Sends the lines as the response. If the download cannot be completed, the connection is destroyed, so that the client does not
   * mistake a partial file for a whole one.
   * @param encode Wraps the text in another format, such as a ZIP file.
   * @throws Problem 429 or 503, before anything is sent, if there are too many downloads or the room index is behind.
   */
  async send(
    request: DownloadRequest,
    reply: FastifyReply,
    lines: AsyncGenerator<string>,
    headers: Readonly<Record<string, string>>,
    encode: (chunks: AsyncIterable<string>) => AsyncIterable<string | Buffer> = (chunks) => chunks,
  ): Promise<void> {
    const { shutdownSignal, stallTimeoutMs = 60_000, onError } = this.options
    const isHead = request.method === 'HEAD'
    let releaseSlot: (() => void) | undefined
    try {
      assertIndexComplete(request)
      releaseSlot = isHead ? undefined : this.quota.acquire(request.requester)
      await request.recordResponse?.(200)
      if (isHead) {
        return respondToHeadRequest(reply, headers)
      }
      const chunks = (): AsyncIterable<string | Buffer> => encode(this.joinIntoChunks(lines, request, reply.getHeader(expiredBeforeHeader)))
      const outcome = await streamResponse(reply, { headers, chunks, stallTimeoutMs, signal: shutdownSignal })
      if (outcome.reason === 'complete') {
        reply.raw.end()
      } else {
        reply.raw.destroy()
      }
      if (outcome.reason === 'failed') {
        onError?.(outcome.error)
      }
    } finally {
      releaseSlot?.()
      await lines.return(undefined)
    }
  }

  private async *joinIntoChunks(lines: AsyncGenerator<string>, request: DownloadRequest, announcedExpiry: unknown): AsyncGenerator<string> {
    // A rebuild or a retention run that starts during the download removes rows that have not been sent yet.
    const assertStillComplete = (): void => {
      assertIndexComplete(request)
      if (request.getCompletenessMarks?.().expiredBefore !== announcedExpiry) {
        throw new Error('Retention emptied part of the requested period during the download.')
      }
    }
    let chunk = ''
    for await (const line of lines) {
      chunk += line
      if (chunk.length >= chunkLength) {
        assertStillComplete()
        yield chunk
        chunk = ''
        await this.waitForNextChunk(request.requester?.id ?? '')
      }
    }
    assertStillComplete()
    yield chunk
  }
}
