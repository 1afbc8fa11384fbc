import type { FastifyInstance } from 'fastify'
import { once } from 'node:events'
import { createServer, type AddressInfo, type ListenOptions } from 'node:net'
import { assertFreePort, probeListenAddress } from '#platform/settings'

/** The maximum number of pending connections per socket. When the queue is full, clients wait for seconds or are refused. */
const backlog = 4096

/**
 * Node accepts only one connection per listening socket in each event loop iteration. Under load, iterations are slow, and a new
 * connection from the vendor would wait far longer than the vendor's 2 s timeout. See ADR 023.
 */
const socketCount = 64

/**
 * Starts listening, on several sockets that share the port where the system supports it.
 * @returns A function that closes the extra sockets and waits for their connections to end. `app.close()` closes the main socket.
 * @throws If the port is in use or the process lacks permission to bind to it.
 */
export const listen = async (app: FastifyInstance, port: number, host: string): Promise<() => Promise<void>> => {
  // Check the port first. With `reusePort`, listening would succeed even if another program is using the port with `reusePort` too.
  await assertFreePort('PORT', host, port)
  const reusePort = (await probeListenAddress({ host, port: 0, reusePort: true })) === undefined
  const options: ListenOptions & { readonly port: number } = { port, host, backlog, reusePort }
  await app.listen(options)
  if (!reusePort) {
    return async () => undefined
  }

  const httpServer = app.server
  const boundPort = (httpServer.address() as AddressInfo).port
  const extraSockets = Array.from({ length: socketCount - 1 }, () =>
    // These options match those of Node's HTTP server.
    createServer({ allowHalfOpen: true, noDelay: true }, (connection) => httpServer.emit('connection', connection)),
  )
  await Promise.all(extraSockets.map((socket) => once(socket.listen({ ...options, port: boundPort }), 'listening')))
  return async () => {
    await Promise.all(extraSockets.map((socket) => new Promise((resolve) => socket.close(resolve))))
  }
}
