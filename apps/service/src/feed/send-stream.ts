import type { FastifyReply } from 'fastify'
import { counter, Problem, type Authenticated } from '#platform'
import { createQuota } from '../http/quota.js'
import { answerHead, sendPaced } from '../http/send-paced.js'

export interface StreamOptions {
  /** A subscriber that takes nothing for so long is dropped; it can resume from the last id it has read. Milliseconds, default 30,000. */
  readonly patienceMs?: number
  /** A stream ends at most so many milliseconds after its credential was revoked or has expired. Default 15,000. */
  readonly looksAgainMs?: number
  /** Subscribers at a time: each costs a connection, some buffers and a share of every round. Default 5,000. */
  readonly max?: number
  /** Of one credential: a dashboard may have one for all who look at it. Default 2,000. */
  readonly maxEach?: number
  /** Called with the reason when a stream that had begun was broken off. */
  readonly onBroken?: (error: unknown) => void
}

const ended = counter('room_ledger_feed_streams_total', 'Event streams by how they ended', ['end'])

export const createStreams = ({
  patienceMs = 30_000,
  looksAgainMs = 15_000,
  max = 5_000,
  maxEach = 2_000,
  onBroken,
}: StreamOptions = {}) => {
  const quota = createQuota({ what: 'event streams open', max, maxEach, retryAfter: 10 })
  const answers = new Set<FastifyReply['raw']>()
  return {
    open: quota.open,
    /** Streams whose client has not yet read what it was sent. */
    behind: (): number => [...answers].filter(({ writableNeedDrain }) => writableNeedDrain).length,
    /**
     * Sends the text until it ends, the client goes, loses its credential, or takes nothing for too long.
     * @throws Problem 429 or 503 when there are too many of them; the answer is then still to be given.
     */
    send: async (request: Authenticated, reply: FastifyReply, follow: (gone: AbortSignal) => AsyncIterable<Buffer>): Promise<void> => {
      // Asked for nothing but the headers, it would wait for an end that never comes.
      if (request.method === 'HEAD') return answerHead(reply, streamHeaders)
      const giveBack = quota.take(request.requester)
      const revoked = new AbortController()
      const looking = setInterval(() => {
        // An issuer that cannot be asked for the moment (503) revokes nothing.
        request.authenticateAgain?.().catch((error: unknown) => error instanceof Problem && error.status < 500 && revoked.abort())
      }, looksAgainMs)
      // It ends with its connection: without the frame of a chunk, all subscribers are sent the same bytes in one write each.
      reply.raw.removeHeader('Transfer-Encoding')
      answers.add(reply.raw)
      const ending = await sendPaced(reply, { headers: streamHeaders, parts: follow, patienceMs, until: revoked.signal })
      answers.delete(reply.raw)
      giveBack()
      clearInterval(looking)
      ended.inc({ end: labels[ending.end] })
      // The answer has begun, so a failure can only break it off. The client gets the error when it reconnects.
      if (ending.end === 'failed') onBroken?.(ending.error)
      if (ending.end === 'failed' || ending.end === 'slow') reply.raw.destroy()
      else reply.raw.end()
    },
  }
}
export type Streams = ReturnType<typeof createStreams>

const labels = { whole: 'service', ended: 'credential', client: 'client', slow: 'slow', failed: 'failed' } as const

const streamHeaders = {
  'Content-Type': 'text/event-stream; charset=utf-8',
  'Cache-Control': 'no-store, no-transform',
  // nginx would collect what it passes on.
  'X-Accel-Buffering': 'no',
  // A stream that ends has nothing to follow it, and must not keep the service from stopping.
  Connection: 'close',
}
