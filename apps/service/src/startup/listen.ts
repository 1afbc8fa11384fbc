import type { NestFastifyApplication } from '@nestjs/platform-fastify'
import { once } from 'node:events'
import { createServer, type AddressInfo, type ListenOptions, type Server } from 'node:net'
import { assertFreePort, tryListening } from '#platform/settings'

/** Connections that wait to be accepted, for each listener: beyond that a client waits for seconds, or is refused. */
const backlog = 4096
/**
 * Node accepts one connection of a listening socket in each round of the event loop. Under load a round takes as long as a batch
 * of work does, and a crowd of new clients would wait for minutes: so there are several sockets on the one port.
 */
const listeners = 64

/**
 * @returns a function that closes the other sockets, and resolves when their last connection has ended
 * @throws PortInUseError; Error of the kind EACCES, …
 */
export const listen = async (app: NestFastifyApplication, port: number, host: string): Promise<() => Promise<void>> => {
  // With `reusePort` another program could share the port: make sure that none has it.
  await assertFreePort('PORT', host, port)
  // Not every system supports it.
  const reusePort = (await tryListening({ host, port: 0, reusePort: true })) === undefined
  const options: ListenOptions & { readonly port: number } = { port, host, backlog, reusePort }
  await app.listen(options)
  if (!reusePort) {
    return async () => undefined
  }
  const main = app.getHttpServer() as Server
  const bound = (main.address() as AddressInfo).port
  const others = Array.from({ length: listeners - 1 }, () =>
    // As Node's HTTP server has it.
    createServer({ allowHalfOpen: true, noDelay: true }, (socket) => main.emit('connection', socket)),
  )
  await Promise.all(others.map((other) => once(other.listen({ ...options, port: bound }), 'listening')))
  return async () => {
    await Promise.all(others.map((other) => new Promise((resolve) => other.close(resolve))))
  }
}
