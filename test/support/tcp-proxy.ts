import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'

/** A TCP proxy that simulates network failures. */
export interface TcpProxy {
  readonly url: string
  /** Resets every open connection. New connections are still accepted. */
  cut(): void
  /** Keeps existing connections open but discards their data, like a firewall that has lost their state. New connections work. */
  drop(): void
  /** Returns the number of connections opened so far. */
  opened(): number
  close(): Promise<void>
}

/** @param getTargetUrl returns the URL to forward to. It is called for each new connection. */
export const startTcpProxy = async (getTargetUrl: () => string): Promise<TcpProxy> => {
  const sockets = new Set<Socket>()
  let connectionCount = 0
  const server = createServer((client) => {
    connectionCount += 1
    const { hostname, port } = new URL(getTargetUrl())
    const upstream = connect(Number(port), hostname)
    for (const [source, destination] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      sockets.add(source)
      source.pipe(destination)
      source.on('error', () => destination.destroy())
      source.once('close', () => (sockets.delete(source), destination.destroy()))
    }
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const cut = (): void => sockets.forEach((socket) => void socket.resetAndDestroy())
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cut,
    drop: () => sockets.forEach((socket) => void socket.unpipe().resume()),
    opened: () => connectionCount,
    close: async () => {
      const closePromise = once(server.close(), 'close')
      cut()
      await closePromise
    },
  }
}
