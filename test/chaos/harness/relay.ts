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
  respondedAt?: number
  /** Undefined if there was no response or the sender had already disconnected. */
  status?: number
  /** True if the response had no `Ledger-Position`. The callback may then still be in the inbox. */
  lacksPosition?: boolean
}

/** An HTTP proxy that records the requests between two programs. By default, it neither changes nor delays their bodies. */
export interface Relay {
  readonly url: string
  readonly exchanges: readonly Exchange[]
  /** Whether every request has completed or been abandoned. */
  isIdle(): boolean
  close(): Promise<void>
}

/**
 * @param target returns the base URL for the next request
 * @param beforeForward called before each request is forwarded. If it returns a function, the response waits for that function.
 */
export const createRelay = async (
  target: () => string,
  beforeForward: (path: string, body: string) => Promise<(() => Promise<unknown>) | undefined> = async () => undefined,
): Promise<Relay> => {
  const agent = new Agent({ connections: 128, pipelining: 1 })
  const exchanges: Exchange[] = []
  let inFlight = 0

  const forward = async (incoming: IncomingMessage, response: ServerResponse): Promise<void> => {
    const sentAt = performance.now()
    const abortController = new AbortController()
    response.once('close', () => abortController.abort())
    const path = incoming.url!
    const body = await text(incoming)
    const exchange: Exchange = { path, body, sentAt }
    exchanges.push(exchange)
    const beforeRespond = await beforeForward(path, body)
    const upstream = await request(target() + path, {
      method: 'POST',
      headers: { 'content-type': incoming.headers['content-type'] ?? 'application/json' },
      body,
      dispatcher: agent,
      signal: abortController.signal,
    })
    const upstreamBody = await upstream.body.text()
    await beforeRespond?.()
    if (abortController.signal.aborted) {
      return
    }
    exchange.status = upstream.statusCode
    exchange.lacksPosition = upstream.headers['ledger-position'] === undefined
    exchange.respondedAt = performance.now()
    response.writeHead(upstream.statusCode, { 'content-type': String(upstream.headers['content-type'] ?? 'text/plain') }).end(upstreamBody)
  }

  const server = createServer((incoming, response) => {
    inFlight += 1
    void forward(incoming, response)
      // If the target does not respond, drop the sender's connection too.
      .catch(() => response.destroy())
      .finally(() => (inFlight -= 1))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    exchanges,
    isIdle: () => inFlight === 0,
    close: async () => {
      server.close()
      server.closeAllConnections()
      await agent.destroy()
    },
  }
}
