import type { FastifyInstance } from 'fastify'
import { once } from 'node:events'
import { createServer, type AddressInfo, type ListenOptions, type Server } from 'node:net'
import { assertFreePort, probeListenAddress, SettingsError } from '#platform/settings'
import { duplicateSocket } from './duplicate-socket.js'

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

  const boundPort = (app.server.address() as AddressInfo).port
  const extraSockets = Array.from({ length: socketCount - 1 }, () => createExtraSocket(app))
  await Promise.all(extraSockets.map((socket) => once(socket.listen({ ...options, port: boundPort }), 'listening')))
  return () => closeSockets(extraSockets)
}

/**
 * Starts accepting connections on sockets from systemd. They stay open when this process ends, so the kernel holds new requests for the next.
 * @returns A function that stops accepting connections and waits for the accepted ones to end.
 * @throws SettingsError if a descriptor is not a TCP socket that can listen.
 */
export const listenOnInheritedSockets = async (app: FastifyInstance, descriptors: readonly number[]): Promise<() => Promise<void>> => {
  await app.ready()
  const duplicates = await Promise.all(descriptors.map((fd) => duplicateSocket(fd, socketCount - 1)))
  const handles = [...descriptors.map((fd) => ({ fd })), ...duplicates.flat()]
  const sockets = handles.map((_, index) => (index === 0 ? app.server : createExtraSocket(app)))
  // With a descriptor, Node ignores a backlog in the options and shortens the queue to 511.
  await Promise.allSettled(sockets.map((socket, index) => once(socket.listen(handles[index], backlog), 'listening')))
  if (!sockets.every((socket) => (socket.address() as AddressInfo | null)?.port)) {
    await closeSockets(sockets)
    throw new SettingsError([{ variable: 'LISTEN_FDS', message: 'must pass TCP sockets. Use ListenStream=ADDRESS:PORT and Accept=no' }])
  }
  return () => closeSockets(sockets)
}

/** The options match those of Node's HTTP server. */
const createExtraSocket = ({ server }: FastifyInstance): Server =>
  createServer({ allowHalfOpen: true, noDelay: true }, (connection) => server.emit('connection', connection))

const closeSockets = async (sockets: readonly Server[]): Promise<void> => {
  await Promise.all(sockets.map((socket) => new Promise((resolve) => socket.close(resolve))))
}
