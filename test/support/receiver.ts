import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import { freePort } from './free-port.js'

export interface Delivery {
  /** Path and query. */
  readonly url: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
  readonly bytes: Buffer
}
/** A status, or more than that; `reset`: the line is cut. */
type Answer =
  | number
  | 'reset'
  | { readonly status: number; readonly headers?: Readonly<Record<string, string>>; readonly body: string | Buffer }

/** A program that webhooks are sent to. @param answer the status to give; it may take its time */
export const startReceiver = async (answer: (delivery: Delivery, count: number) => Answer | Promise<Answer> = () => 204) => {
  const deliveries: Delivery[] = []
  const server = createServer(async (request, response) => {
    const parts = await Array.fromAsync(request)
    const bytes = Buffer.concat(parts as Buffer[])
    const delivery = { url: request.url!, headers: request.headers, body: bytes.toString(), bytes }
    deliveries.push(delivery)
    const given = await answer(delivery, deliveries.length)
    if (given === 'reset') {
      return void request.socket.destroy()
    }
    const { status, headers = {}, body = '' } = typeof given === 'number' ? { status: given } : given
    response.writeHead(status, headers).end(body)
  })
  const listen = async (port: number): Promise<void> => void (await once(server.listen(port, '127.0.0.1'), 'listening'))
  const port = await freePort()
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
    /** Refuses connections, as where no program runs, until it listens again. */
    refuse: close,
    listenAgain: (): Promise<void> => listen(port),
    close,
  }
}
