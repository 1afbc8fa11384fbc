import { once } from 'node:events'
import { createServer, request } from 'node:http'
import { connect, type AddressInfo, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'

/**
 * Starts an HTTP proxy that requires a password and runs until the test ends. It serves only reserved `.test` names, and connects each of
 * them to the same port on loopback.
 */
export const startHttpProxy = async () => {
  const authorization = `Basic ${Buffer.from('ledger:hidden@password').toString('base64')}`
  /** The host name of every request, including rejected ones. */
  const hosts = new Set<string>()
  const accept = ({ hostname }: URL, credentials: string | undefined): boolean => {
    hosts.add(hostname)
    return hostname.endsWith('.test') && credentials === authorization
  }
  const server = createServer((incoming, response) => {
    const url = new URL(incoming.url!)
    const { method, headers } = incoming
    if (!accept(url, headers['proxy-authorization'])) {
      response.writeHead(403).end()
      return
    }
    const outgoing = request({ host: '127.0.0.1', port: url.port, path: url.pathname + url.search, method, headers })
    outgoing.on('response', (upstream) => upstream.pipe(response.writeHead(upstream.statusCode!, upstream.headers)))
    incoming.pipe(outgoing.on('error', () => response.destroy()))
  })
  const sockets = new Set<Socket>()
  const track = (socket: Socket): Socket => {
    sockets.add(socket)
    return socket.on('error', () => socket.destroy())
  }
  server.on('connection', track).on('connect', (incoming, client: Socket) => {
    const url = new URL(`http://${incoming.url}`)
    if (!accept(url, incoming.headers['proxy-authorization'])) {
      client.end('HTTP/1.1 403 Forbidden\r\n\r\n')
      return
    }
    const upstream = track(connect(Number(url.port), '127.0.0.1'))
    upstream.once('connect', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n')
      client.pipe(upstream).pipe(client)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    sockets.forEach((socket) => socket.destroy())
    server.close()
  })
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const url = `http://ledger:hidden%40password@${host}`
  return { url, origin: `http://${host}`, hosts, settings: { httpProxy: url, httpsProxy: url, noProxy: '' } }
}
