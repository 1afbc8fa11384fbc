import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { findFreePort } from '../support/runner/free-port.js'

/** The double's TCP listener. It can drop connections, and it can close and reopen on the same port. */
export interface Listener {
  readonly port: number
  open(): Promise<void>
  /** Stops accepting connections and destroys the open ones. */
  close(): Promise<void>
  destroyConnections(): void
  /** @param peer the client's address in gRPC's format, such as `127.0.0.1:40112` */
  destroyConnection(peer: string): void
}

/** @param port the port to listen on. With 0, a free port is chosen once and reused after `close`. */
export const createListener = (port: number, onConnection: (socket: Socket) => void): Listener => {
  const sockets = new Map<string, Socket>()
  let boundPort = port
  const server = createServer((socket) => {
    const peer = `${socket.remoteAddress}:${socket.remotePort}`
    sockets.set(peer, socket)
    socket.on('close', () => void sockets.delete(peer)).on('error', () => undefined)
    onConnection(socket)
  })
  const destroyConnections = () => {
    for (const socket of sockets.values()) {
      socket.destroy()
    }
  }
  return {
    get port() {
      return boundPort
    },
    open: async () => {
      boundPort ||= await findFreePort()
      await once(server.listen(boundPort, '127.0.0.1'), 'listening')
    },
    close: async () => {
      if (!server.listening) {
        return
      }
      const closed = new Promise<void>((resolve) => server.close(() => resolve()))
      destroyConnections()
      await closed
    },
    destroyConnections,
    destroyConnection: (peer) => void sockets.get(peer)?.destroy(),
  }
}
