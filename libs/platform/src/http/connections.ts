import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import type { FastifyServerOptions } from 'fastify'

export interface SlowReaderLimits {
  /** The limit on the total size of responses that clients have not read yet, across all connections. Default: 64 MiB. */
  readonly bytes?: number
  /** How long a client has to read a finished response. Default: one minute. */
  readonly timeoutMs?: number
}

interface Connection {
  /** The request that this connection is currently handling. */
  request?: IncomingMessage | undefined
  unparsedBodyBytes: number
  /** When the connection was accepted. It is unset after the first response. */
  acceptedAt: number | undefined
}

/** During shutdown, connections are checked at this interval to see whether they can be closed. */
const closeCheckIntervalMs = 100
/** During shutdown, a new connection has this long to deliver its first request, which may be a callback that is already on its way. */
const firstRequestTimeoutMs = 500
/** How long a closing connection stays open, so that the last response can arrive and the client can close its side. */
const lingerMs = 3_000

/**
 * Manages the service's connections so that no client can keep one open indefinitely. Each connection has at most one request in flight.
 * The next request is parsed after the response has been sent.
 */
export const createConnectionManager = (limits: SlowReaderLimits = {}) => {
  const connections = new Map<Socket, Connection>()
  const limitSlowReader = createSlowReaderLimiter(limits)

  const trackConnections = (server: Server): void => {
    server.on('connection', (socket) => {
      const connection: Connection = { unparsedBodyBytes: 0, acceptedAt: performance.now() }
      connections.set(socket, connection)
      parseOneRequestAtATime(socket, connection)
      socket.once('close', () => connections.delete(socket))
      // Override `destroySoon`, which Node calls after a `Connection: close` response. Node's version cuts off clients that are still
      // sending.
      socket.destroySoon = () => endConnection(socket)
    })
    server.prependListener('request', (request, response) => {
      const { socket } = request
      const connection = connections.get(socket)
      if (!connection) {
        return
      }
      connection.request = request
      connection.unparsedBodyBytes = Number(request.headers['content-length'] ?? 0)
      response.on('prefinish', () => limitSlowReader(socket, response))
      response.on('close', () => {
        connection.request = undefined
        connection.acceptedAt = undefined
        // Resume in the next iteration of the event loop, so that other connections are served in between.
        if (socket.isPaused()) {
          setImmediate(() => socket.resume())
        }
      })
    })
  }

  return {
    /** Pass this function to `new FastifyAdapter({ serverFactory })`. */
    serverFactory: (listener: RequestListener, options: FastifyServerOptions): Server => {
      const { http, requestTimeout, keepAliveTimeout, connectionTimeout } = options as FastifyServerOptions & { http?: object }
      // Disable Node's own `Host` header check, because the requests that it rejects would bypass connection tracking.
      const server = createServer({ ...http, requestTimeout, keepAliveTimeout, requireHostHeader: false }, listener)
      server.setTimeout(connectionTimeout)
      // `server.close` calls this method, which would also end a new connection before its first request arrives, and so lose a callback.
      // The manager's own `close` ends the idle connections instead.
      server.closeIdleConnections = () => undefined
      trackConnections(server)
      return server
    },
    /** Waits for the responses to the complete requests that are in flight now, or until the timeout. */
    waitForRequests: async (timeoutMs: number): Promise<void> => {
      const deadline = performance.now() + timeoutMs
      const busyConnections = [...connections].flatMap(([socket, { request }]) => (request?.complete ? [{ socket, request }] : []))
      while (performance.now() < deadline && busyConnections.some(({ socket, request }) => connections.get(socket)?.request === request)) {
        await delay(10)
      }
    },
    /**
     * Starts closing connections for shutdown. Idle connections, and connections with an incomplete request, are closed right away
     * unless they are new. All other connections are closed when the grace period ends, if they are still open.
     * @param gracePeriodMs The time for requests in flight to finish and for clients to read the responses.
     * @returns a function to call once all connections are closed.
     */
    close: (gracePeriodMs: number): (() => void) => {
      const startedAt = performance.now()
      const closeEligibleConnections = (): void => {
        const isGracePeriodOver = performance.now() - startedAt > gracePeriodMs
        for (const [socket, { request, acceptedAt }] of connections) {
          const isNew = acceptedAt !== undefined && performance.now() - acceptedAt < firstRequestTimeoutMs
          if (isGracePeriodOver || !(request?.complete || isNew)) {
            socket.destroy()
          }
        }
      }
      closeEligibleConnections()
      const timer = setInterval(closeEligibleConnections, closeCheckIntervalMs)
      return () => clearInterval(timer)
    },
  }
}
export type ConnectionManager = ReturnType<typeof createConnectionManager>

/**
 * Closes a connection regardless of what the client does. Incoming data is read and discarded for a short time. If unread data remained,
 * the operating system would send a TCP reset, and the client might lose the response.
 */
export const endConnection = (socket: Socket, finalData = ''): void => {
  socket.end(finalData)
  const timer = setTimeout(() => socket.destroy(), lingerMs).unref()
  socket.once('close', () => clearTimeout(timer)).resume()
}

/**
 * Makes Node parse only one request at a time on a connection, and buffer at most 64 KiB of input. This protects against clients that
 * pipeline thousands of requests or never read the responses.
 *
 * By default, Node parses each incoming chunk completely and starts handling every request in it. Its parser cannot pause within a chunk,
 * so this function splits each chunk at every point where a request could end.
 */
const parseOneRequestAtATime = (socket: Socket, connection: Connection): void => {
  const [parse] = socket.listeners('data') as ((chunk: Buffer) => void)[]
  if (!parse) {
    return
  }
  socket.removeListener('data', parse)
  socket.on('data', (chunk: Buffer) => {
    let start = 0
    while (start < chunk.length) {
      // Stop parsing once the socket is no longer writable, because Node may have reassigned the parser to another connection.
      if (!socket.writable) {
        return
      }
      const { request, unparsedBodyBytes } = connection
      // Stop parsing once a request is complete, or if Node has paused the socket because the body is being consumed slowly.
      if (request?.complete || socket.isPaused()) {
        break
      }
      const isInBody = request !== undefined && unparsedBodyBytes > 0
      const end = isInBody ? Math.min(start + unparsedBodyBytes, chunk.length) : findSliceEnd(chunk, start)
      if (request) {
        connection.unparsedBodyBytes -= end - start
      }
      parse(end - start === chunk.length ? chunk : chunk.subarray(start, end))
      start = end
    }
    if (start === chunk.length) {
      return
    }
    socket.pause()
    socket.unshift(chunk.subarray(start))
  })
}

const endOfHeaders = Buffer.from('\r\n\r\n')
const lineFeed = 0x0a

/** Finds the end of the next empty line. Both the headers and a chunked body end with an empty line. */
const findSliceEnd = (chunk: Buffer, start: number): number => {
  // The empty line may have started at the end of the previous chunk.
  for (let index = start; index < 3; index += 1) {
    if (chunk[index] === lineFeed) {
      return index + 1
    }
  }
  const index = chunk.indexOf(endOfHeaders, start)
  return index === -1 ? chunk.length : index + endOfHeaders.length
}

/**
 * Disconnects a client that does not read its response within the timeout. If the unread bytes of all clients exceed the limit, the clients
 * with the oldest responses are disconnected first. Streaming responses and exports are not covered, because they handle slow readers
 * themselves.
 * @returns a function to call for each finished response.
 */
const createSlowReaderLimiter = ({ bytes: maxBytes = 64 * 1024 * 1024, timeoutMs = 60_000 }: SlowReaderLimits) => {
  const unreadResponses = new Map<Socket, { readonly bytes: number; readonly timer: NodeJS.Timeout }>()
  let totalBytes = 0
  const untrack = (socket: Socket): void => {
    const { bytes = 0, timer } = unreadResponses.get(socket) ?? {}
    clearTimeout(timer)
    totalBytes -= bytes
    unreadResponses.delete(socket)
  }
  return (socket: Socket, response: ServerResponse): void => {
    const bytes = socket.writableLength
    // Usually the whole response is already in the operating system's send buffer, so there is nothing to track.
    if (bytes === 0) {
      return
    }
    unreadResponses.set(socket, { bytes, timer: setTimeout(() => socket.destroy(), timeoutMs).unref() })
    totalBytes += bytes
    response.once('close', () => untrack(socket))
    for (const [oldest] of unreadResponses) {
      if (totalBytes <= maxBytes) {
        break
      }
      untrack(oldest)
      oldest.destroy()
    }
  }
}
