import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'

/** A TCP proxy that simulates network failures. */
export interface TcpProxy {
  readonly url: string
  /** Resets every open connection. New connections are still accepted. */
  resetConnections(): void
  /** Keeps existing connections open but discards their data, like a firewall that has lost their state. New connections work. */
  discardTraffic(): void
  /** Passes requests on existing connections to the target, and discards its responses. */
  discardResponses(): void
  /** While the proxy is blocked, it resets each new connection. */
  setBlocked(isBlocked: boolean): void
  /** Discards the data of all connections from now on, and still accepts new connections, like a process that got SIGSTOP. */
  freeze(): void
  /** Returns the number of connections opened so far. */
  connectionCount(): number
  /** Returns the number of connections that their clients have not closed. */
  openConnectionCount(): number
  close(): Promise<void>
}

/** @param getTargetUrl returns the URL to forward to. It is called for each new connection. */
export const startTcpProxy = async (getTargetUrl: () => string): Promise<TcpProxy> => {
  const sockets = new Set<Socket>()
  const upstreams = new WeakSet<Socket>()
  let connectionCount = 0
  let isBlocked = false
  let isFrozen = false
  const server = createServer({ noDelay: true }, (client) => {
    connectionCount += 1
    if (isBlocked) {
      client.resetAndDestroy()
      return
    }
    if (isFrozen) {
      sockets.add(client.resume())
      client.on('error', () => undefined).once('close', () => sockets.delete(client))
      return
    }
    const { hostname, port } = new URL(getTargetUrl())
    const upstream = connect(Number(port), hostname).setNoDelay()
    upstreams.add(upstream)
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
  const resetConnections = (): void => sockets.forEach((socket) => void socket.resetAndDestroy())
  const discardTraffic = (): void => sockets.forEach((socket) => void socket.unpipe().resume())
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    resetConnections,
    discardTraffic,
    discardResponses: () => [...sockets].filter((socket) => upstreams.has(socket)).forEach((socket) => void socket.unpipe().resume()),
    setBlocked: (value) => void (isBlocked = value),
    freeze: () => {
      isFrozen = true
      discardTraffic()
    },
    connectionCount: () => connectionCount,
    openConnectionCount: () => [...sockets].filter((socket) => !upstreams.has(socket)).length,
    close: async () => {
      const closePromise = once(server.close(), 'close')
      resetConnections()
      await closePromise
    },
  }
}
