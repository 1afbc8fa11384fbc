import { connect, type Socket } from 'node:net'

/** The parent's instructions for this child process, which opens many misbehaving connections to the service under test. */
interface SiegeInstructions {
  readonly url: string
  readonly secret: string
  readonly connections: number
}

/** The behavior of one client after it connects. A client that is disconnected reconnects. */
type Attack = (socket: Socket, headers: string) => void

const get = (path: string, headers: string): string => `GET ${path} HTTP/1.1\r\n${headers}\r\n`
const post = (path: string, headers: string, length: number): string =>
  `POST ${path} HTTP/1.1\r\n${headers}Content-Length: ${length}\r\n\r\n`
const invalidKeyHeaders = 'Host: x\r\nAuthorization: Bearer wrong\r\n'
const expensivePaths = ['/openapi.json', '/metrics', '/v1/rooms?limit=500', '/v1/events?limit=500', '/nowhere']
const maxBodyBytes = 256 * 1024

const repeatUntilClosed = (ms: number, socket: Socket, action: () => void): void => {
  const timer = setInterval(action, ms)
  socket.once('close', () => clearInterval(timer))
}
/** Sends the next request as soon as any response data arrives. */
const sendContinuously = (socket: Socket, nextRequest: () => string): void => {
  socket.on('data', () => socket.write(nextRequest()))
  socket.write(nextRequest())
}

const attacks: readonly Attack[] = [
  // Pipeline many requests and never read the responses.
  (socket, headers) => void socket.pause().write(get('/openapi.json', headers).repeat(1_500)),
  (socket, headers) => void socket.pause().write(get('/v1/rooms?limit=500', headers).repeat(400)),
  // Read the responses very slowly.
  (socket, headers) => {
    socket.pause().write(get('/v1/events?limit=500', headers).repeat(100))
    repeatUntilClosed(200, socket, () => void socket.read(1024))
  },
  // Never finish sending the headers or the body.
  (socket) => {
    socket.write('GET /health/live HTTP/1.1\r\nHost: x\r\nX-Slow: ')
    repeatUntilClosed(500, socket, () => void socket.write('x'))
  },
  (socket, headers) => {
    socket.write(post('/v1/rooms', headers, 1_000))
    repeatUntilClosed(500, socket, () => void socket.write(' '))
  },
  // Send requests as fast as the service responds.
  (socket, headers) => sendContinuously(socket, () => get(expensivePaths[Math.floor(Math.random() * expensivePaths.length)]!, headers)),
  (socket) => sendContinuously(socket, () => get('/v1/rooms', invalidKeyHeaders)),
  (socket) => void socket.resume().write(post('/v1/rooms', invalidKeyHeaders, maxBodyBytes) + ' '.repeat(maxBodyBytes)),
  // Request unbounded streams and never read them.
  (socket, headers) => void socket.pause().write(get('/v1/audit/export', headers)),
  (socket, headers) => void socket.pause().write(get('/v1/events/stream?after=start', headers)),
]

const openConnections = ({ url, secret, connections }: SiegeInstructions): void => {
  const { hostname, port } = new URL(url)
  const headers = `Host: x\r\nAuthorization: Bearer ${secret}\r\nContent-Type: application/json\r\n`
  const openConnection = (attack: Attack): void => {
    const socket = connect({ port: Number(port), host: hostname, allowHalfOpen: true })
    socket.on('error', () => undefined)
    socket.once('connect', () => attack(socket, headers))
    // These clients never disconnect on their own, so the service has to close the connection.
    socket.once('close', () => setTimeout(openConnection, 200, attack))
  }
  for (let n = 0; n < connections; n += 1) {
    setTimeout(openConnection, n, attacks[n % attacks.length]!)
  }
}

process.on('message', openConnections)
process.on('disconnect', () => process.exit())
