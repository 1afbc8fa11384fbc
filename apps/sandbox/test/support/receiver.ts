import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

export interface ReceivedRequest {
  path: string
  query: Record<string, string>
  headers: IncomingMessage['headers']
  body: Record<string, unknown>
  at: number
  /** The sequence number of the connection that carried the request. */
  connection: number
}

/** Starts a server that receives callbacks in place of the service. */
export async function startReceiver(getStatus: (received: ReceivedRequest) => number | Promise<number> = () => 200) {
  const received: ReceivedRequest[] = []
  const connections = new Map<unknown, number>()
  const server = createServer((request, response) => {
    const chunks: Buffer[] = []
    request.on('data', (chunk: Buffer) => chunks.push(chunk))
    request.on('end', async () => {
      const url = new URL(request.url ?? '', 'http://receiver')
      if (!connections.has(request.socket)) {
        connections.set(request.socket, connections.size + 1)
      }
      const callback: ReceivedRequest = {
        path: url.pathname,
        query: Object.fromEntries(url.searchParams),
        headers: request.headers,
        body: JSON.parse(Buffer.concat(chunks).toString()) as Record<string, unknown>,
        at: Date.now(),
        connection: connections.get(request.socket) ?? 0,
      }
      received.push(callback)
      const status = await getStatus(callback)
      response.writeHead(status, { 'content-type': 'application/json' })
      response.end('{"ActionStatus":"OK","ErrorInfo":"","ErrorCode":0}')
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    received,
    commands: () => received.map((callback) => String(callback.body['CallbackCommand'])),
    close: () => {
      server.closeAllConnections()
      return new Promise((resolve) => server.close(resolve))
    },
  }
}

export type TestReceiver = Awaited<ReturnType<typeof startReceiver>>

/** Polls until the function returns a truthy value, and returns that value. */
export async function eventually<T>(poll: () => T | undefined | false | Promise<T | undefined | false>, timeoutMs = 60_000): Promise<T> {
  for (const deadline = Date.now() + timeoutMs; ; await sleep(10)) {
    const value = await poll()
    if (value) {
      return value
    }
    if (Date.now() > deadline) {
      throw new Error('Timed out waiting for the condition')
    }
  }
}
