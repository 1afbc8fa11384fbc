import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import { findFreePort } from '../runner/free-port.js'

export interface Delivery {
  /** The path and query string. */
  readonly url: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
  readonly bytes: Buffer
  /** True if an earlier request used the same connection. */
  readonly isConnectionReused: boolean
}
/** A status code, a full response, or `reset` to destroy the connection. */
type ReceiverResponse =
  | number
  | 'reset'
  | { readonly status: number; readonly headers?: Readonly<Record<string, string>>; readonly body: string | Buffer }

/**
 * Starts an HTTP server that records the webhooks it receives.
 * @param respond chooses the response to each delivery, and may be asynchronous
 */
export const startReceiver = async (
  respond: (delivery: Delivery, count: number) => ReceiverResponse | Promise<ReceiverResponse> = () => 204,
) => {
  const deliveries: Delivery[] = []
  const server = createServer(async (request, response) => {
    const chunks = await Array.fromAsync(request)
    const bytes = Buffer.concat(chunks as Buffer[])
    const delivery = {
      url: request.url!,
      headers: request.headers,
      body: bytes.toString(),
      bytes,
      isConnectionReused: request.socket.bytesWritten > 0,
    }
    deliveries.push(delivery)
    const reply = await respond(delivery, deliveries.length)
    if (reply === 'reset') {
      return void request.socket.destroy()
    }
    const { status, headers = {}, body = '' } = typeof reply === 'number' ? { status: reply } : reply
    response.writeHead(status, headers).end(body)
  })
  const listen = async (port: number): Promise<void> => void (await once(server.listen(port, '127.0.0.1'), 'listening'))
  const port = await findFreePort()
  await listen(port)
  const close = async (): Promise<void> => {
    if (!server.listening) {
      return
    }
    server.closeAllConnections()
    await once(server.close(), 'close')
  }
  return {
    url: `http://127.0.0.1:${port}/events`,
    deliveries,
    /** Stops listening, so that connections are refused until the receiver is told to listen again. */
    stopListening: close,
    resumeListening: (): Promise<void> => listen(port),
    close,
  }
}
