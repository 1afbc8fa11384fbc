import { randomUUID } from 'node:crypto'
import { STATUS_CODES } from 'node:http'
import type { Socket } from 'node:net'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { Problem, type ProblemOptions } from '../problems/problem.js'
import { problemMediaType, sendProblem } from '../problems/send-problem.js'
import { toProblem } from '../problems/to-problem.js'
import { endConnection } from './connections.js'
import { toRedactedPath } from '../routes/paths.js'
import { getSecurityHeaders } from './security-headers.js'

const headersTimeoutMs = 5_000
/** The time limit for receiving a request. It is long enough to upload the largest allowed body at 26 KB/s. */
const requestTimeoutMs = 10_000
/** The timeout for a connection with no traffic in either direction. It must be longer than the slowest response, including long polls. */
const idleTimeoutMs = 120_000

/**
 * The options of every Fastify server in the service. Fastify and Node reject some requests before any Nest filter runs, such as
 * those with an invalid URL, malformed HTTP, or a body that never ends. These options turn those responses into problem details too.
 */
export const fastifyOptions = {
  // A room ID has up to 48 bytes, and each byte may be percent-encoded as three characters. Accounts and consumer names are shorter.
  routerOptions: { maxParamLength: 512 },
  // Disable Fastify's built-in 503, which is not problem+json. `registerRequestChecks` sends the 503 instead.
  return503OnClosing: false,
  http: {
    maxHeaderSize: 16 * 1024,
    headersTimeout: headersTimeoutMs,
    // Check the timeouts every second instead of Node's default 30 seconds, to promptly disconnect clients that send data very slowly.
    connectionsCheckingInterval: 1_000,
    // Disable Node's check of the `Host` header, because its 400 is not problem+json. `registerRequestChecks` checks the header instead.
    requireHostHeader: false,
  },
  requestTimeout: requestTimeoutMs,
  connectionTimeout: idleTimeoutMs,
  frameworkErrors: (error: Error, request: FastifyRequest, reply: FastifyReply): void => {
    void reply.headers(getSecurityHeaders())
    void sendProblem(reply, toProblem(error), toRedactedPath(request.url))
  },
  clientErrorHandler: (error: Error & { code?: string }, socket: Socket): void => {
    if (socket.destroyed) {
      return
    }
    // The client has disconnected, so it cannot receive a response.
    if (error.code === 'ECONNRESET' || !socket.writable) {
      socket.destroy()
      return
    }
    const problem = new Problem(problemsByErrorCode[error.code ?? ''] ?? malformedRequest)
    const requestId = randomUUID()
    const body = JSON.stringify(problem.toBody('/', requestId))
    const head = [
      `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}`,
      `Content-Type: ${problemMediaType}`,
      `Content-Length: ${Buffer.byteLength(body)}`,
      'Cache-Control: no-store',
      `X-Request-Id: ${requestId}`,
      'Connection: close',
    ]
    endConnection(socket, `${head.join('\r\n')}\r\n\r\n${body}`)
  },
}

const malformedRequest: ProblemOptions = { type: 'invalid-request', detail: 'Malformed HTTP request.' }

const problemsByErrorCode: Readonly<Record<string, ProblemOptions>> = {
  ERR_HTTP_REQUEST_TIMEOUT: { type: 'request-timeout', detail: 'Timed out waiting for the rest of the request.' },
  CONNECT: { type: 'invalid-request', detail: 'CONNECT is not supported, because this service is not a proxy.' },
  HPE_HEADER_OVERFLOW: { type: 'headers-too-large', detail: 'The URL and headers together must not exceed 16 KiB.' },
}
