import { once } from 'node:events'
import type { OutgoingHttpHeaders } from 'node:http'
import type { FastifyReply } from 'fastify'

export interface PacedAnswer {
  readonly headers: Readonly<Record<string, string>>
  /** Makes the next part when the last one has been taken. The signal aborts when the answer ends early. */
  readonly parts: (ended: AbortSignal) => AsyncIterable<string | Buffer>
  /** Milliseconds after which a reader that takes nothing counts as gone. */
  readonly patienceMs: number
  /** Ends the answer early. */
  readonly until: AbortSignal
}

/** `whole`: all was sent. `ended`: by `until`. `client`: it has gone. `slow`: it took nothing for too long. */
export type Ending = { readonly end: 'whole' | 'ended' | 'client' | 'slow' } | { readonly end: 'failed'; readonly error: unknown }

/** Bytes handed to the connection at once: a reader that takes so many in time is slow, not gone. */
const pieceBytes = 64 * 1024

/**
 * Takes an answer over and sends it at the pace of its reader, so that an answer of any length needs little memory.
 * @returns how it ended; whether the connection is ended in good order, or cut off, is left to the caller
 */
export const sendPaced = async (reply: FastifyReply, { headers, parts, patienceMs, until }: PacedAnswer): Promise<Ending> => {
  const { raw } = reply.hijack()
  const gone = new AbortController()
  const ended = AbortSignal.any([gone.signal, until])
  let isSlow = false
  raw.once('close', () => gone.abort())
  // It may have gone while its place was looked for.
  if (raw.destroyed) gone.abort()

  const write = async (piece: string | Buffer): Promise<void> => {
    ended.throwIfAborted()
    if (raw.write(piece)) return
    const timer = setTimeout(() => {
      isSlow = true
      gone.abort()
    }, patienceMs)
    await once(raw, 'drain', { signal: ended }).finally(() => clearTimeout(timer))
  }
  const endingOf = (): Ending => ({ end: isSlow ? 'slow' : until.aborted ? 'ended' : 'client' })
  try {
    writeHead(reply, headers)
    for await (const part of parts(ended)) {
      if (typeof part === 'string') await write(part)
      else for (let from = 0; from < part.length; from += pieceBytes) await write(part.subarray(from, from + pieceBytes))
    }
    return ended.aborted ? endingOf() : { end: 'whole' }
  } catch (error) {
    return ended.aborted ? endingOf() : { end: 'failed', error }
  }
}

/** Answers HEAD where GET streams: the length is not known, and Fastify would say 0. */
export const answerHead = (reply: FastifyReply, headers: Readonly<Record<string, string>>): void => {
  const { raw } = reply.hijack()
  writeHead(reply, headers)
  raw.end()
}

/** Fastify knows headers by their names in lower case: put beside its own under another spelling, one would be sent twice. */
const writeHead = (reply: FastifyReply, headers: Readonly<Record<string, string>>): void =>
  void reply.raw.writeHead(200, reply.headers(headers).getHeaders() as OutgoingHttpHeaders)
