import { AsyncLocalStorage } from 'node:async_hooks'
import { defaultTextMapGetter, ROOT_CONTEXT, SpanKind, SpanStatusCode, trace, type Span } from '@opentelemetry/api'
import { W3CTraceContextPropagator } from '@opentelemetry/core'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Logger } from 'pino'
import { getCommandPath, type LiveEngineSettings } from '#live-engine'
import { toRedactedPath } from '#platform'
import { getOperationSpanContext, openTracer } from './tracer.js'

type Answered = Parameters<NonNullable<LiveEngineSettings['onAttempt']>>

/** Data of a request until its spans are made, at its end. */
interface InWork {
  readonly calls: (readonly [endedAt: number, ...Answered])[]
  /** The operation that a callback's fact belongs to. */
  causedBy?: string
  hasEnded?: true
}

export type Tracing = ReturnType<typeof createTracing>

/** Traces of the requests that change something, with the vendor calls that they make; a callback's links to its command's. */
export const createTracing = (endpoint: string, vendor: string, logger: Logger) => {
  const { tracer, startRoot, close } = openTracer(endpoint, logger)
  const propagator = new W3CTraceContextPropagator()
  const requests = new AsyncLocalStorage<InWork>()
  const { hostname, port, protocol } = new URL(vendor)
  /** OpenTelemetry's conventions require these for every call to a server (HTTP client spans). */
  const server = { 'server.address': hostname, 'server.port': Number(port) || (protocol === 'https:' ? 443 : 80) }

  const startRequest = (request: FastifyRequest, reply: FastifyReply, { calls, causedBy }: InWork, startTime: number): Span => {
    const operationId = causedBy ?? operationIn(reply)
    const operation = operationId === undefined ? undefined : getOperationSpanContext(operationId)
    // A repetition with the same Idempotency-Key makes no call.
    const isCause = causedBy === undefined && calls.length > 0
    const attributes = { ...attributesOf(request, reply), ...(operationId !== undefined && { 'room_ledger.operation_id': operationId }) }
    const options = { kind: SpanKind.SERVER, startTime, attributes }
    const name = `${request.method} ${request.routeOptions.url}`
    const caller = propagator.extract(ROOT_CONTEXT, request.headers, defaultTextMapGetter)
    if (!operation || !isCause) {
      return tracer.startSpan(name, { ...options, links: operation ? [{ context: operation }] : [] }, caller)
    }
    if (!trace.getSpanContext(caller)) {
      return startRoot(operation, name, options)
    }
    const span = tracer.startSpan(name, options, caller)
    // Callbacks cannot know the caller's trace: they find the way to it here.
    startRoot(operation, 'operation', { startTime, links: [{ context: span.spanContext() }] }).end()
    return span
  }

  const record = (request: FastifyRequest, reply: FastifyReply, work: InWork): void => {
    const endTime = Date.now()
    const span = startRequest(request, reply, work, endTime - reply.elapsedTime)
    const within = trace.setSpan(ROOT_CONTEXT, span)
    for (const [endedAt, api, outcome, tookMs] of work.calls) {
      const path = getCommandPath(api)
      const attributes = {
        'http.request.method': 'POST',
        'url.full': vendor + path,
        ...server,
        ...(outcome !== 'ok' && { 'error.type': outcome }),
      }
      const call = tracer.startSpan(`POST ${path}`, { kind: SpanKind.CLIENT, startTime: endedAt - tookMs, attributes }, within)
      if (outcome !== 'ok') {
        call.setStatus({ code: SpanStatusCode.ERROR })
      }
      call.end(endedAt)
    }
    if (reply.statusCode >= 500) {
      span.setStatus({ code: SpanStatusCode.ERROR })
    }
    span.end(endTime)
  }

  return {
    /** To be called before there are routes. A request that is refused before its body is read leaves no trace. */
    traceRequests: (fastify: FastifyInstance): void => {
      // Not earlier: reading a body loses the context.
      fastify.addHook('preValidation', (request, reply, done) => {
        if (request.is404 || /^(GET|HEAD|OPTIONS)$/.test(request.method)) {
          return done()
        }
        const work: InWork = { calls: [] }
        reply.raw.once('close', () => {
          work.hasEnded = true
          record(request, reply, work)
        })
        requests.run(work, done)
      })
    },
    /** Notes an answer of the vendor, if the call was made for a request. */
    recordVendorCall: (...answered: Answered): void => {
      const work = requests.getStore()
      // Work that a request has started may go on for good.
      if (work && !work.hasEnded) {
        work.calls.push([Date.now(), ...answered])
      }
    },
    /** Notes, while a callback is in work, which operation caused it. */
    linkToOperation: (operationId: string): void => {
      const work = requests.getStore()
      if (work) {
        work.causedBy = operationId
      }
    },
    close,
  }
}

/** The answer to a command names its operation. */
const operationIn = (reply: FastifyReply): string | undefined =>
  /\/v1\/operations\/([\da-f-]{36})$/.exec(String(reply.getHeader('location')))?.[1]

const attributesOf = (request: FastifyRequest, { statusCode }: FastifyReply) => ({
  'http.request.method': request.method,
  'http.route': request.routeOptions.url,
  'http.response.status_code': statusCode,
  'url.path': toRedactedPath(request.url),
  'url.scheme': request.protocol,
  ...(statusCode >= 500 && { 'error.type': String(statusCode) }),
})
