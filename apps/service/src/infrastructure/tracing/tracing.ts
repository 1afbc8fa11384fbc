import { AsyncLocalStorage } from 'node:async_hooks'
import { defaultTextMapGetter, ROOT_CONTEXT, SpanKind, SpanStatusCode, trace, type Span } from '@opentelemetry/api'
import { W3CTraceContextPropagator } from '@opentelemetry/core'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Logger } from 'pino'
import type { ProxySettings } from '#outbound'
import { getCommandPath, type LiveEngineSettings } from '#live-engine'
import { toRedactedPath } from '#platform'
import { getOperationSpanContext, openTracer } from './tracer.js'

type VendorCall = Parameters<NonNullable<LiveEngineSettings['onAttempt']>>

/** The data collected during a request. Its spans are created when the request ends. */
interface RequestTrace {
  readonly calls: (readonly [endedAt: number, ...VendorCall])[]
  /** For a callback request, the ID of the operation that caused the callback. */
  causedBy?: string
  hasEnded?: true
}

export type Tracing = ReturnType<typeof createTracing>

/** Traces write requests and the vendor calls that they make. A callback's trace links to the trace of the command that caused it. */
export const createTracing = (endpoint: string, vendorUrl: string, logger: Logger, proxy?: ProxySettings) => {
  const { tracer, startRoot, close } = openTracer(endpoint, logger, proxy)
  const propagator = new W3CTraceContextPropagator()
  const requests = new AsyncLocalStorage<RequestTrace>()
  const { hostname, port, protocol } = new URL(vendorUrl)
  /** OpenTelemetry's semantic conventions require these attributes on every HTTP client span. */
  const server = { 'server.address': hostname, 'server.port': Number(port) || (protocol === 'https:' ? 443 : 80) }

  const startRequestSpan = (request: FastifyRequest, reply: FastifyReply, { calls, causedBy }: RequestTrace, startTime: number): Span => {
    const operationId = causedBy ?? findOperationId(reply)
    const operation = operationId === undefined ? undefined : getOperationSpanContext(operationId)
    // Only the request that called the vendor starts the operation's trace. A retry with the same Idempotency-Key does not call the vendor,
    // so it does not start the trace again.
    const startedOperation = causedBy === undefined && calls.length > 0
    const attributes = {
      ...getRequestAttributes(request, reply),
      ...(operationId !== undefined && { 'room_ledger.operation_id': operationId }),
    }
    const options = { kind: SpanKind.SERVER, startTime, attributes }
    const name = `${request.method} ${request.routeOptions.url}`
    const caller = propagator.extract(ROOT_CONTEXT, request.headers, defaultTextMapGetter)
    if (!operation || !startedOperation) {
      return tracer.startSpan(name, { ...options, links: operation ? [{ context: operation }] : [] }, caller)
    }
    if (!trace.getSpanContext(caller)) {
      return startRoot(operation, name, options)
    }
    const span = tracer.startSpan(name, options, caller)
    // Callbacks link to a trace whose ID is derived from the operation ID. Create that trace here, and link it to the caller's trace.
    startRoot(operation, 'operation', { startTime, links: [{ context: span.spanContext() }] }).end()
    return span
  }

  const createSpans = (request: FastifyRequest, reply: FastifyReply, requestTrace: RequestTrace): void => {
    const endTime = Date.now()
    const span = startRequestSpan(request, reply, requestTrace, endTime - reply.elapsedTime)
    const parentContext = trace.setSpan(ROOT_CONTEXT, span)
    for (const [endedAt, api, outcome, durationMs] of requestTrace.calls) {
      const path = getCommandPath(api)
      const attributes = {
        'http.request.method': 'POST',
        'url.full': vendorUrl + path,
        ...server,
        ...(outcome !== 'ok' && { 'error.type': outcome }),
      }
      const call = tracer.startSpan(`POST ${path}`, { kind: SpanKind.CLIENT, startTime: endedAt - durationMs, attributes }, parentContext)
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
    /** Call this before registering routes. A request that is rejected before its body is read is not traced. */
    traceRequests: (fastify: FastifyInstance): void => {
      // Use `preValidation`, which runs after the body is read. An async context that is set in an earlier hook would be lost.
      fastify.addHook('preValidation', (request, reply, done) => {
        if (request.is404 || /^(GET|HEAD|OPTIONS)$/.test(request.method)) {
          return done()
        }
        const requestTrace: RequestTrace = { calls: [] }
        reply.raw.once('close', () => {
          requestTrace.hasEnded = true
          createSpans(request, reply, requestTrace)
        })
        requests.run(requestTrace, done)
      })
    },
    /** Records a vendor call if it was made on behalf of a request. */
    recordVendorCall: (...vendorCall: VendorCall): void => {
      const requestTrace = requests.getStore()
      // Stop collecting vendor calls when the request ends. Background work that the request started could keep making calls indefinitely.
      if (requestTrace && !requestTrace.hasEnded) {
        requestTrace.calls.push([Date.now(), ...vendorCall])
      }
    },
    /** Links the current callback request to the operation that caused it. */
    linkToOperation: (operationId: string): void => {
      const requestTrace = requests.getStore()
      if (requestTrace) {
        requestTrace.causedBy = operationId
      }
    },
    close,
  }
}

/** Extracts the operation ID from the `Location` header of a command's response. */
const findOperationId = (reply: FastifyReply): string | undefined =>
  /\/v1\/operations\/([\da-f-]{36})$/.exec(String(reply.getHeader('location')))?.[1]

const getRequestAttributes = (request: FastifyRequest, { statusCode }: FastifyReply) => ({
  'http.request.method': request.method,
  'http.route': request.routeOptions.url,
  'http.response.status_code': statusCode,
  'url.path': toRedactedPath(request.url),
  'url.scheme': request.protocol,
  ...(statusCode >= 500 && { 'error.type': String(statusCode) }),
})
