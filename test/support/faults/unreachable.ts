import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'

/** Reserves a port as the client end of an idle connection. Nothing listens on it, and the system assigns it to no other program. */
const reserveClosedPort = async (): Promise<number> => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, localAddress: '127.0.0.1' })
  const [[peer]] = await Promise.all([once(server, 'connection') as Promise<[Socket]>, once(client, 'connect')])
  server.close()
  peer.unref()
  return client.unref().localPort!
}

/** A `host:port` that belongs to this process and refuses every connection. */
export const closedAddress = `127.0.0.1:${await reserveClosedPort()}`

/** A host name for which the network guard's resolver fails. It is too long for a DNS label, so no name server can be queried for it. */
export const unknownHost = 'unknown-host-'.padEnd(64, 'x')
