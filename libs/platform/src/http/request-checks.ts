import { randomUUID } from 'node:crypto'
import { isIP, type Socket } from 'node:net'
import type { FastifyInstance, FastifyRequest, onRequestHookHandler } from 'fastify'
import createRouter, { type HTTPMethod } from 'find-my-way'
import { invalidFieldProblem, Problem } from '../problems/problem.js'
import { fastifyOptions } from './fastify-options.js'
import { getSecurityHeaders, setHstsHeader } from './security-headers.js'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The default headers for every response from this route. */
    headers?: Readonly<Record<string, string>>
  }
}

/**
 * Registers the hooks that run before every route. Call it before registering any route.
 *
 * The hooks set the default response headers. They reject a request if it misuses HTTP, if its path does not support its method, or if
 * the service is shutting down. They also assign the request ID that appears in the log, in problem details, and in the response. The
 * client's own `X-Request-Id` is used if it is valid.
 *
 * @param onNotFound Called if no route matches the path. It either responds or continues to the default 404.
 */
export const registerRequestChecks = (
  fastify: FastifyInstance,
  onNotFound: onRequestHookHandler = (_request, _reply, done) => done(),
): void => {
  const findMethods = createMethodFinder(fastify)
  let isClosing = false
  fastify.addHook('preClose', async () => {
    isClosing = true
  })
  overrideNodeRejections(fastify)
  fastify.setGenReqId(({ headers }) => {
    const clientRequestId = headers['x-request-id']
    return typeof clientRequestId === 'string' && /^[\w.:-]{1,64}$/.test(clientRequestId) ? clientRequestId : randomUUID()
  })
  fastify.addHook('onRoute', (route) => {
    route.config = { ...route.config, headers: getSecurityHeaders(route.url) }
  })
  fastify.addHook('onRequest', (request, reply, done) => {
    const { headers } = request.raw
    // Normalize `X-Forwarded-For` before anything reads `request.ip`, because Fastify expects IP addresses without ports or brackets.
    const forwardedFor = headers['x-forwarded-for']
    if (forwardedFor !== undefined) {
      headers['x-forwarded-for'] = normalizeForwardedFor(String(forwardedFor))
    }
    void reply.headers(request.routeOptions.config.headers ?? getSecurityHeaders()).header('x-request-id', request.id)
    if (request.protocol === 'https') {
      setHstsHeader(request.raw, reply.raw, () => undefined)
    }
    // Reject requests during shutdown, except callbacks, which are not sent again.
    // Fastify's built-in 503 is disabled in `fastifyOptions`, because it is not problem+json.
    if (isClosing && !request.routeOptions.config.rawBody) {
      throw new Problem({ type: 'not-ready', detail: 'The service is stopping.' })
    }
    checkHost(request)
    if (request.is404) {
      checkMethod(request, findMethods)
    }
    checkDuplicates(request)
    if (request.is404) {
      onNotFound.call(fastify, request, reply, done)
    } else {
      done()
    }
  })
  fastify.addHook('onSend', ({ raw: { complete, headers } }, reply, _payload, done) => {
    // Close the connection if the request body was not fully read. Reusing it would require reading the rest, which may never end.
    const hasUnreadBody = !complete && (headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) !== 0)
    if (hasUnreadBody || isClosing) {
      void reply.header('Connection', 'close')
    }
    done()
  })
}

/** Handles unusual requests that Node would otherwise reject without an explanation, so that they get a proper response. */
const overrideNodeRejections = ({ server }: FastifyInstance): void => {
  // A server may ignore an unknown `Expect` header (RFC 9110, section 10.1.1).
  server.on('checkExpectation', (request, response) => server.emit('request', request, response))
  server.on('connect', (_request, socket) =>
    fastifyOptions.clientErrorHandler(Object.assign(new Error('CONNECT'), { code: 'CONNECT' }), socket as Socket),
  )
}

const countHeaders = (rawHeaders: readonly string[], lowerCaseName: string): number => {
  let count = 0
  for (let index = 0; index < rawHeaders.length; index += 2) {
    if (rawHeaders[index]!.length === lowerCaseName.length && rawHeaders[index]!.toLowerCase() === lowerCaseName) {
      count += 1
    }
  }
  return count
}

const checkHost = ({ raw: { rawHeaders, httpVersion } }: FastifyRequest): void => {
  const hostCount = countHeaders(rawHeaders, 'host')
  if (hostCount === 1 || (hostCount === 0 && httpVersion !== '1.1')) {
    return
  }
  throw new Problem({
    type: 'invalid-request',
    detail: 'Send exactly one Host header.',
    errors: { Host: ['must appear exactly once'] },
    // Close the connection, because a proxy and this server may disagree about where the malformed request ends.
    headers: { Connection: 'close' },
  })
}

/** Headers that must not be repeated. Node would keep only the first value or join the values with commas, which is unsafe for these. */
const singleValueHeaders = ['Authorization', 'On-Behalf-Of', 'Idempotency-Key'].map((name) => [name.toLowerCase(), name] as const)

/** Rejects a repeated query parameter or single-value header, because it is unclear which value the client meant. */
const checkDuplicates = (request: FastifyRequest): void => {
  const { raw, query } = request
  const parameters = query as Readonly<Record<string, unknown>>
  for (const name in parameters) {
    if (Array.isArray(parameters[name]) && !request.routeOptions.config.repeatable?.includes(name)) {
      throw invalidFieldProblem(name, 'appears more than once', `The query parameter ${name} appears more than once.`)
    }
  }
  for (const [lowerCaseName, name] of singleValueHeaders) {
    if (countHeaders(raw.rawHeaders, lowerCaseName) > 1) {
      throw invalidFieldProblem(name, 'appears more than once', `The ${name} header appears more than once.`)
    }
  }
}

/** Throws a 405 with an `Allow` header if the path exists but does not support the method. */
const checkMethod = ({ method, url }: FastifyRequest, findMethods: (path: string) => readonly string[]): void => {
  const allowed = findMethods(url.split('?')[0]!).join(', ')
  if (allowed === '') {
    return
  }
  const detail = `This path does not support ${method}. Allowed methods: ${allowed}.`
  throw new Problem({ type: 'method-not-allowed', detail, headers: { Allow: allowed } })
}

/** Creates a function that lists the HTTP methods allowed for a path. Fastify's router cannot look up a path without a method. */
const createMethodFinder = (fastify: FastifyInstance): ((path: string) => readonly string[]) => {
  // Parameter values do not matter here, so their length is not limited.
  const router = createRouter({ maxParamLength: Infinity })
  const methods = new Set<HTTPMethod>()
  fastify.addHook('onRoute', ({ method, url }) => {
    // Skip wildcard routes, such as the one for CORS preflights. Otherwise, every path would appear to exist.
    if (url === '*' || url === '/*') {
      return
    }
    for (const routeMethod of [method].flat() as HTTPMethod[]) {
      methods.add(routeMethod)
      if (!router.hasRoute(routeMethod, url)) {
        router.on(routeMethod, url, () => undefined)
      }
    }
  })
  return (path) => [...methods].filter((method) => router.find(method, path)).toSorted()
}

/**
 * Removes the ports, brackets, and quotes that some proxies add to `X-Forwarded-For`. For example,
 * `203.0.113.5:4711, "[2001:db8::5]:80"` becomes `203.0.113.5, 2001:db8::5`. An entry that is not an IP address becomes `unknown`.
 */
export const normalizeForwardedFor = (header: string): string =>
  header
    .split(',')
    .map((entry) => entry.replace(/[\s"]/g, ''))
    .filter((entry) => entry !== '')
    .map((entry) => /^\[(.+)\](?::\d+)?$/.exec(entry)?.[1] ?? /^([\d.]+):\d+$/.exec(entry)?.[1] ?? entry)
    .map((address) => (isIP(address) === 0 ? 'unknown' : address))
    .join(', ')
