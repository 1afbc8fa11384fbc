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

/** @param target returns the URL to forward to. It is called for each new connection. */
export const startTcpProxy = async (target: () => string): Promise<TcpProxy> => {
  const sockets = new Set<Socket>()
  let opened = 0
  const server = createServer((near) => {
    opened += 1
    const { hostname, port } = new URL(target())
    const far = connect(Number(port), hostname)
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(one)
      one.pipe(other)
      one.on('error', () => other.destroy())
      one.once('close', () => (sockets.delete(one), other.destroy()))
    }
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const cut = (): void => sockets.forEach((socket) => void socket.resetAndDestroy())
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    cut,
    drop: () => sockets.forEach((socket) => void socket.unpipe().resume()),
    opened: () => opened,
    close: async () => {
      const closed = once(server.close(), 'close')
      cut()
      await closed
    },
  }
}
