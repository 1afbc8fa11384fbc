import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { freePort } from '../support/free-port.js'

/** The double's TCP listener. It can drop connections, and it can close and reopen on the same port. */
export interface Listener {
  readonly port: number
  open(): Promise<void>
  /** Stops accepting connections and destroys the open ones. */
  close(): Promise<void>
  cutAll(): void
  /** @param peer the client's address in gRPC's format, such as `127.0.0.1:40112` */
  cut(peer: string): void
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
  const cutAll = () => {
    for (const socket of sockets.values()) {
      socket.destroy()
    }
  }
  return {
    get port() {
      return boundPort
    },
    open: async () => {
      boundPort ||= await freePort()
      await once(server.listen(boundPort, '127.0.0.1'), 'listening')
    },
    close: async () => {
      if (!server.listening) {
        return
      }
      const closed = new Promise<void>((resolve) => server.close(() => resolve()))
      cutAll()
      await closed
    },
    cutAll,
    cut: (peer) => void sockets.get(peer)?.destroy(),
  }
}
