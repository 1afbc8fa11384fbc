import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { Agent, request } from 'undici'

/** A request and the response that its sender received. Times are in milliseconds, from `performance.now()`. */
export interface Exchange {
  readonly path: string
  readonly body: string
  readonly sentAt: number
  answeredAt?: number
  /** Undefined if there was no response or the sender had already disconnected. */
  status?: number
}

/** An HTTP proxy that records the requests between two programs. By default, it neither changes nor delays their bodies. */
export interface Relay {
  readonly url: string
  readonly exchanges: readonly Exchange[]
  /** Whether every request has completed or been abandoned. */
  idle(): boolean
  close(): Promise<void>
}

/**
 * @param target returns the base URL for the next request
 * @param around called before each request is forwarded. If it returns a function, the response waits for that function.
 */
export const createRelay = async (
  target: () => string,
  around: (path: string, body: string) => Promise<(() => Promise<unknown>) | undefined> = async () => undefined,
): Promise<Relay> => {
  const agent = new Agent({ connections: 128, pipelining: 1 })
  const exchanges: Exchange[] = []
  let underWay = 0

  const forward = async (incoming: IncomingMessage, response: ServerResponse): Promise<void> => {
    const sentAt = performance.now()
    const gone = new AbortController()
    response.once('close', () => gone.abort())
    const path = incoming.url!
    const body = await text(incoming)
    const exchange: Exchange = { path, body, sentAt }
    exchanges.push(exchange)
    const hold = await around(path, body)
    const answer = await request(target() + path, {
      method: 'POST',
      headers: { 'content-type': incoming.headers['content-type'] ?? 'application/json' },
      body,
      dispatcher: agent,
      signal: gone.signal,
    })
    const answered = await answer.body.text()
    await hold?.()
    if (gone.signal.aborted) {
      return
    }
    exchange.status = answer.statusCode
    exchange.answeredAt = performance.now()
    response.writeHead(answer.statusCode, { 'content-type': String(answer.headers['content-type'] ?? 'text/plain') }).end(answered)
  }

  const server = createServer((incoming, response) => {
    underWay += 1
    void forward(incoming, response)
      // If the target does not respond, drop the sender's connection too.
      .catch(() => response.destroy())
      .finally(() => (underWay -= 1))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    exchanges,
    idle: () => underWay === 0,
    close: async () => {
      server.close()
      server.closeAllConnections()
      await agent.destroy()
    },
  }
}
