import { randomUUID } from 'node:crypto'
import { STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { Problem, type ProblemOptions } from '../problems/problem.js'
import { problemMediaType, sendProblem } from '../problems/send-problem.js'
import { toProblem } from '../problems/to-problem.js'
import { endConnection } from './connections.js'
import { toRedactedPath } from './paths.js'
import { getSecurityHeaders } from './security-headers.js'

/** A client's time limits, in milliseconds; a pace of 26 KB/s suffices for the largest body. */
const maxMs = { headers: 5_000, request: 10_000, silence: 120_000 }

/**
 * For `new FastifyAdapter({ ...fastifyOptions })`: what Fastify and Node answer before any filter of Nest's is reached (an
 * address that is no address, a request that is no HTTP, or never ends) are problem details too.
 */
export const fastifyOptions = {
  // A room id may be 48 bytes, each of which may come as three characters; accounts and consumers are shorter.
  routerOptions: { maxParamLength: 512 },
  // Its own answer is no problem; see `checkRequests`.
  return503OnClosing: false,
  // Ends connections that send a byte at a time. Node checks each second; its default is 30.
  http: {
    maxHeaderSize: 16 * 1024,
    headersTimeout: maxMs.headers,
    connectionsCheckingInterval: 1_000,
    // `checkRequests` asks for it: Node's own answer is no problem.
    requireHostHeader: false,
  },
  requestTimeout: maxMs.request,
  // A connection on which nothing at all goes to and fro; longer than any answer may be held back.
  connectionTimeout: maxMs.silence,
  frameworkErrors: (error: Error, request: FastifyRequest, reply: FastifyReply): void => {
    void reply.headers(getSecurityHeaders())
    void sendProblem(reply, toProblem(error), toRedactedPath(request.url))
  },
  clientErrorHandler: (error: Error & { code?: string }, socket: Socket): void => {
    if (socket.destroyed) {
      return
    }
    // The client has gone: there is nothing to answer.
    if (error.code === 'ECONNRESET' || !socket.writable) {
      return void socket.destroy()
    }
    const problem = new Problem(unreadable[error.code ?? ''] ?? noHttp)
    const requestId = randomUUID()
    const body = JSON.stringify(problem.toBody('/', requestId))
    endConnection(
      socket,
      `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}\r\nContent-Type: ${problemMediaType}\r\nContent-Length: ${Buffer.byteLength(body)}\r\nCache-Control: no-store\r\nX-Request-Id: ${requestId}\r\nConnection: close\r\n\r\n${body}`,
    )
  },
}

const noHttp: ProblemOptions = { type: 'invalid-request', detail: 'This is no well-formed HTTP request.' }

/** By the codes of Node's errors. */
const unreadable: Readonly<Record<string, ProblemOptions>> = {
  ERR_HTTP_REQUEST_TIMEOUT: { type: 'request-timeout', detail: 'The request did not come in whole in time.' },
  CONNECT: { type: 'invalid-request', detail: 'This is no proxy.' },
  HPE_HEADER_OVERFLOW: { type: 'headers-too-large', detail: 'Address and headers may be 16 KiB together.' },
}
