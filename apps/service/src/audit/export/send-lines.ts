import type { FastifyReply } from 'fastify'
import { createFairRounds, type Authenticated } from '#platform'
import { createQuota } from '../../http/quota.js'
import { answerHead, sendPaced } from '../../http/send-paced.js'

export interface SendLinesOptions {
  /** Aborts the exports under way. */
  readonly stopping: AbortSignal
  /** A reader that takes nothing for so long counts as gone. Milliseconds, default 60,000. */
  readonly patienceMs?: number
  /** At a time: each reads the whole log. Default 12. */
  readonly max?: number
  /** Of one credential. Default 3. */
  readonly maxEach?: number
  /** Called with the reason when an answer that had begun was broken off. */
  readonly onBroken?: (error: unknown) => void
}

/** The headers of a file to be saved, of CSV or NDJSON by its name. */
export const attachment = (name: string) => ({
  'Content-Type': name.endsWith('.csv') ? 'text/csv; charset=utf-8; header=present' : 'application/x-ndjson; charset=utf-8',
  'Content-Disposition': `attachment; filename="${name}"`,
  'Cache-Control': 'no-store',
  'X-Accel-Buffering': 'no',
})

/** Characters that are sent together. */
const pieceLength = 64 * 1024

export const createLineSender = ({ stopping, patienceMs = 60_000, max = 12, maxEach = 3, onBroken }: SendLinesOptions) => {
  // However many there are, one piece is made in a round of the event loop: others wait no longer than for one.
  const turn = createFairRounds(0)
  const quota = createQuota({ what: 'exports under way', max, maxEach, retryAfter: 10 })

  async function* inPieces(lines: AsyncGenerator<string>, client: string): AsyncGenerator<string> {
    let held = ''
    for await (const line of lines) {
      held += line
      if (held.length < pieceLength) continue
      yield held
      held = ''
      await turn(client)
    }
    yield held
  }

  return {
    open: quota.open,
    /**
     * An answer that cannot be completed is cut off, never ended, so that the reader sees that it is incomplete.
     * @throws Problem 429 or 503 when there are too many; the answer is then still to be given.
     */
    send: async (
      request: Pick<Authenticated, 'method' | 'requester' | 'recordAnswer'>,
      reply: FastifyReply,
      lines: AsyncGenerator<string>,
      headers: Readonly<Record<string, string>>,
    ): Promise<void> => {
      try {
        const isHead = request.method === 'HEAD'
        const release = isHead ? undefined : quota.take(request.requester)
        await request.recordAnswer?.(200).catch((error: unknown) => {
          release?.()
          throw error
        })
        if (isHead) return answerHead(reply, headers)
        const parts = () => inPieces(lines, request.requester?.id ?? '')
        const ending = await sendPaced(reply, { headers, parts, patienceMs, until: stopping })
        release?.()
        if (ending.end === 'whole') reply.raw.end()
        else reply.raw.destroy()
        if (ending.end === 'failed') onBroken?.(ending.error)
      } finally {
        await lines.return(undefined)
      }
    },
  }
}
export type LineSender = ReturnType<typeof createLineSender>
