import { randomUUID } from 'node:crypto'
import { isIP, type Socket } from 'node:net'
import type { FastifyInstance, FastifyRequest, onRequestHookHandler } from 'fastify'
import createRouter, { type HTTPMethod } from 'find-my-way'
import { invalidFieldProblem, Problem } from '../problems/problem.js'
import { fastifyOptions } from './fastify-options.js'
import { getSecurityHeaders, setHstsHeader } from './security-headers.js'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The headers of every answer of the route. */
    headers?: Readonly<Record<string, string>>
  }
}

/**
 * What every request meets before its route: the usual headers of its answer, and a refusal where HTTP is misused, where the service is
 * stopping, or where the address has no such method. Each has an id, in the log, in problem reports and in the answer: the caller's own
 * `X-Request-Id`, if it is a sane one. To be called before any route is registered.
 * @param onUnknown called for an address at which nothing answers: it answers, or goes on to the 404
 */
export const registerRequestChecks = (
  fastify: FastifyInstance,
  onUnknown: onRequestHookHandler = (_request, _reply, done) => done(),
): void => {
  const findMethods = createMethodFinder(fastify)
  let isClosing = false
  fastify.addHook('preClose', async () => void (isClosing = true))
  answerForNode(fastify)
  fastify.setGenReqId(({ headers }) => {
    const given = headers['x-request-id']
    return typeof given === 'string' && /^[\w.:-]{1,64}$/.test(given) ? given : randomUUID()
  })
  fastify.addHook('onRoute', (route) => void (route.config = { ...route.config, headers: getSecurityHeaders(route.url) }))
  fastify.addHook('onRequest', (request, reply, done) => {
    const { headers } = request.raw
    // Before anything asks for the client's address: Fastify expects plain ones.
    const forwardedFor = headers['x-forwarded-for']
    if (forwardedFor !== undefined) {
      headers['x-forwarded-for'] = normalizeForwardedFor(String(forwardedFor))
    }
    void reply.headers(request.routeOptions.config.headers ?? getSecurityHeaders()).header('x-request-id', request.id)
    if (request.protocol === 'https') {
      setHstsHeader(request.raw, reply.raw, () => undefined)
    }
    // Fastify's own answer would be no problem, so it is off (`fastifyOptions`).
    if (isClosing) {
      throw new Problem({ type: 'not-ready', detail: 'The service is stopping.' })
    }
    checkHost(request)
    if (request.is404) {
      checkMethod(request, findMethods)
    }
    checkDoubled(request)
    if (request.is404) {
      onUnknown.call(fastify, request, reply, done)
    } else {
      done()
    }
  })
  fastify.addHook('onSend', ({ raw: { complete, headers } }, reply, _payload, done) => {
    // The rest of a body that has not come in whole, perhaps without end, would have to be read before the next request.
    const isCut = !complete && (headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) !== 0)
    if (isCut || !fastify.server.listening) {
      void reply.header('Connection', 'close')
    }
    done()
  })
}

/** Has requests that Node would refuse by itself, without a word, answered as all others are. */
const answerForNode = ({ server }: FastifyInstance): void => {
  // An expectation that is not known may be ignored (RFC 9110, section 10.1.1).
  server.on('checkExpectation', (request, response) => server.emit('request', request, response))
  server.on('connect', (_request, socket) =>
    fastifyOptions.clientErrorHandler(Object.assign(new Error('CONNECT'), { code: 'CONNECT' }), socket as Socket),
  )
}

/** @param name in lower case */
const countHeaders = (rawHeaders: readonly string[], name: string): number => {
  let count = 0
  for (let index = 0; index < rawHeaders.length; index += 2) {
    if (rawHeaders[index]!.length === name.length && rawHeaders[index]!.toLowerCase() === name) {
      count += 1
    }
  }
  return count
}

const checkHost = ({ raw: { rawHeaders, httpVersion } }: FastifyRequest): void => {
  const hosts = countHeaders(rawHeaders, 'host')
  if (hosts === 1 || (hosts === 0 && httpVersion !== '1.1')) {
    return
  }
  throw new Problem({
    type: 'invalid-request',
    detail: 'Send one header Host.',
    errors: { Host: ['must come once'] },
    // Another server on the way may take the request to end elsewhere.
    headers: { Connection: 'close' },
  })
}

/** Headers with a single value. Of some Node keeps the first and drops the others, of the rest it makes one text with commas. */
const singleHeaders = ['Authorization', 'On-Behalf-Of', 'Idempotency-Key'].map((name) => [name.toLowerCase(), name] as const)

/** Refuses a query parameter that comes twice, and a header that decides who asks, or for what: which of the two would count? */
const checkDoubled = ({ raw, query }: FastifyRequest): void => {
  const given = query as Readonly<Record<string, unknown>>
  for (const parameter in given) {
    if (Array.isArray(given[parameter])) {
      throw invalidFieldProblem(parameter, 'comes twice', `The query parameter ${parameter} comes twice.`)
    }
  }
  for (const [key, name] of singleHeaders) {
    if (countHeaders(raw.rawHeaders, key) > 1) {
      throw invalidFieldProblem(name, 'comes twice', `The header ${name} comes twice.`)
    }
  }
}

/** Answers 405 with `Allow` where an address is known and the method is not. */
const checkMethod = ({ method, url }: FastifyRequest, findMethods: (path: string) => readonly string[]): void => {
  const allowed = findMethods(url.split('?')[0]!).join(', ')
  if (allowed === '') {
    return
  }
  const detail = `${method} is not possible here; possible: ${allowed}.`
  throw new Problem({ type: 'method-not-allowed', detail, headers: { Allow: allowed } })
}

/** Fastify's router knows only address and method together. @returns gives the methods of an address */
const createMethodFinder = (fastify: FastifyInstance): ((path: string) => readonly string[]) => {
  // The values of a parameter do not matter here, nor how long they are.
  const router = createRouter({ maxParamLength: Infinity })
  const methods = new Set<HTTPMethod>()
  fastify.addHook('onRoute', ({ method, url }) => {
    // A route for all addresses, such as the answer to preflights, makes none of them known.
    if (url === '*' || url === '/*') {
      return
    }
    for (const one of [method].flat() as HTTPMethod[]) {
      methods.add(one)
      if (!router.hasRoute(one, url)) {
        router.on(one, url, () => undefined)
      }
    }
  })
  return (path) => [...methods].filter((method) => router.find(method, path)).toSorted()
}

/**
 * Some proxies write ports, brackets and quotes: `203.0.113.5:4711, "[2001:db8::5]:80"` → `203.0.113.5, 2001:db8::5`; what is no
 * address is `unknown`.
 */
export const normalizeForwardedFor = (header: string): string =>
  header
    .split(',')
    .map((entry) => entry.replace(/[\s"]/g, ''))
    .filter((entry) => entry !== '')
    .map((entry) => /^\[(.+)\](?::\d+)?$/.exec(entry)?.[1] ?? /^([\d.]+):\d+$/.exec(entry)?.[1] ?? entry)
    .map((address) => (isIP(address) === 0 ? 'unknown' : address))
    .join(', ')
