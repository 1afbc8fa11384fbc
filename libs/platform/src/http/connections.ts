import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { FastifyServerOptions } from 'fastify'

export interface SlowReaderLimits {
  /** Bytes that wait for clients to read them, of all connections together. Default: 64 MiB. */
  readonly bytes?: number
  /** Milliseconds for a client to take an answer that is complete. Default: one minute. */
  readonly timeoutMs?: number
}

interface Connection {
  /** The request in work, and how much of its body has not been parsed. */
  request?: IncomingMessage | undefined
  bodyLeft: number
}

/** Milliseconds between two looks at what may be closed. */
const lookEveryMs = 100
/** Milliseconds for the last answer to arrive, and for the client to end its side. */
const lastAnswerMs = 3_000

/**
 * The connections of a service, none of which its client can keep for as long as it likes. Each has one request in work: the next is
 * parsed once the answer has been sent.
 */
export const createConnectionManager = (limits: SlowReaderLimits = {}) => {
  const connections = new Map<Socket, Connection>()
  const boundUnread = createUnreadBound(limits)

  const follow = (server: Server): void => {
    server.on('connection', (socket) => {
      const connection: Connection = { bodyLeft: 0 }
      connections.set(socket, connection)
      parseOneAtATime(socket, connection)
      socket.once('close', () => connections.delete(socket))
      // Node calls this after an answer with `Connection: close`. Its own would cut off a client that is still sending.
      socket.destroySoon = () => endConnection(socket)
    })
    server.prependListener('request', (request, response) => {
      const { socket } = request
      const connection = connections.get(socket)
      if (!connection) {
        return
      }
      connection.request = request
      connection.bodyLeft = Number(request.headers['content-length'] ?? 0)
      response.on('prefinish', () => boundUnread(socket, response))
      response.on('close', () => {
        connection.request = undefined
        // In the next round of the event loop, so that other connections have theirs in between.
        if (socket.isPaused()) {
          setImmediate(() => socket.resume())
        }
      })
    })
  }

  return {
    /** For `new FastifyAdapter({ serverFactory })`. */
    serverFactory: (listener: RequestListener, options: FastifyServerOptions): Server => {
      const { http, requestTimeout, keepAliveTimeout, connectionTimeout } = options as FastifyServerOptions & { http?: object }
      // A request that Node answers itself would not be counted.
      const server = createServer({ ...http, requestTimeout, keepAliveTimeout, requireHostHeader: false }, listener)
      server.setTimeout(connectionTimeout)
      follow(server)
      return server
    },
    /**
     * For the end of the service: closes what is silent or half sent, now and as it comes, and all the rest after a while.
     * @param patienceMs for requests that are in work, and for their answers to be read
     * @returns to be called when all are closed
     */
    close: (patienceMs: number): (() => void) => {
      const begun = performance.now()
      const look = (): void => {
        const isLate = performance.now() - begun > patienceMs
        for (const [socket, { request }] of connections) {
          if (isLate || !request?.complete) {
            socket.destroy()
          }
        }
      }
      look()
      const looking = setInterval(look, lookEveryMs)
      return () => clearInterval(looking)
    },
  }
}
export type ConnectionManager = ReturnType<typeof createConnectionManager>

/**
 * Ends a connection for good, whatever the client does. What it still sends is taken in and thrown away for a moment: with
 * something unread the system would send a reset, and the client might lose the answer.
 */
export const endConnection = (socket: Socket, last = ''): void => {
  socket.end(last)
  const timer = setTimeout(() => socket.destroy(), lastAnswerMs).unref()
  socket.once('close', () => clearTimeout(timer)).resume()
}

/**
 * A client that sends thousands of requests at once, or reads no answer, costs one request and 64 KiB of text. Node alone parses all
 * that comes in one read, and begins to answer each. Its parser cannot be stopped within a chunk, so it is given a piece at a time,
 * which ends where a request may end.
 */
const parseOneAtATime = (socket: Socket, connection: Connection): void => {
  const [parse] = socket.listeners('data') as ((chunk: Buffer) => void)[]
  if (!parse) {
    return
  }
  socket.removeListener('data', parse)
  socket.on('data', (chunk: Buffer) => {
    let from = 0
    while (from < chunk.length) {
      // Nothing follows the last answer, and Node may have given the parser to another connection.
      if (!socket.writable) {
        return
      }
      const { request, bodyLeft } = connection
      // Node pauses too, where a body is read slowly.
      if (request?.complete || socket.isPaused()) {
        break
      }
      const isBody = request !== undefined && bodyLeft > 0
      const to = isBody ? Math.min(from + bodyLeft, chunk.length) : endOfPiece(chunk, from)
      if (request) {
        connection.bodyLeft -= to - from
      }
      parse(to - from === chunk.length ? chunk : chunk.subarray(from, to))
      from = to
    }
    if (from === chunk.length) {
      return
    }
    socket.pause()
    socket.unshift(chunk.subarray(from))
  })
}

const endOfHeaders = Buffer.from('\r\n\r\n')
const lineFeed = 0x0a

/** Headers end with an empty line, and so does a body in chunks. */
const endOfPiece = (chunk: Buffer, from: number): number => {
  // The empty line may have begun in the chunk before.
  for (let at = from; at < 3; at += 1) {
    if (chunk[at] === lineFeed) {
      return at + 1
    }
  }
  const end = chunk.indexOf(endOfHeaders, from)
  return end === -1 ? chunk.length : end + endOfHeaders.length
}

/**
 * Cuts off clients that do not read their answers: each after a while, and when too much waits altogether, those that have kept
 * theirs waiting longest. Answers that are still being written (streams, exports) look after their readers themselves.
 * @returns to be called with each answer that is complete
 */
const createUnreadBound = ({ bytes: maxBytes = 64 * 1024 * 1024, timeoutMs: patienceMs = 60_000 }: SlowReaderLimits) => {
  const unread = new Map<Socket, { readonly bytes: number; readonly timer: NodeJS.Timeout }>()
  let total = 0
  const forget = (socket: Socket): void => {
    const { bytes = 0, timer } = unread.get(socket) ?? {}
    clearTimeout(timer)
    total -= bytes
    unread.delete(socket)
  }
  return (socket: Socket, response: ServerResponse): void => {
    const bytes = socket.writableLength
    // Nearly always the network has taken all of it.
    if (bytes === 0) {
      return
    }
    unread.set(socket, { bytes, timer: setTimeout(() => socket.destroy(), patienceMs).unref() })
    total += bytes
    response.once('close', () => forget(socket))
    for (const [oldest] of unread) {
      if (total <= maxBytes) {
        break
      }
      forget(oldest)
      oldest.destroy()
    }
  }
}
