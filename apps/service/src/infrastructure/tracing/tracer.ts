import { TraceFlags, type Span, type SpanContext, type SpanOptions } from '@opentelemetry/api'
import { ExportResultCode } from '@opentelemetry/core'
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http'
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources'
import { BatchSpanProcessor, RandomIdGenerator, TracerProvider, type SpanExporter } from '@opentelemetry/sdk-trace'
import type { Logger } from 'pino'
import { withTimeout } from '#async'
import { createNodeAgentOptions, type ProxySettings } from '#outbound'

/** How long to wait for the collector at shutdown. It is short so that the service still meets its shutdown deadline. */
const finalFlushTimeoutMs = 1000
/** The timeout for one export, including its retries. */
const timeoutMillis = 5000

/**
 * Sends spans to a collector in batches. Spans that the collector does not accept are dropped.
 * @param endpoint The collector's base URL. `/v1/traces` is appended, as the OpenTelemetry specification requires.
 */
export const openTracer = (endpoint: string, logger: Logger, proxy?: ProxySettings) => {
  const random = new RandomIdGenerator()
  let fixedIds: SpanContext | undefined
  const exporter = new OTLPTraceExporter({
    url: `${endpoint.replace(/\/+$/, '')}/v1/traces`,
    timeoutMillis,
    httpAgentOptions: createNodeAgentOptions(proxy, endpoint),
  })
  const provider = new TracerProvider({
    resource: defaultResource()
      .merge(resourceFromAttributes({ 'service.name': 'room-ledger' }))
      // Applies OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES.
      .merge(detectResources({ detectors: [envDetector] })),
    idGenerator: {
      generateTraceId: () => fixedIds?.traceId ?? random.generateTraceId(),
      generateSpanId: () => fixedIds?.spanId ?? random.generateSpanId(),
    },
    spanProcessors: [new BatchSpanProcessor({ exporter: withFailureLogging(exporter, logger) })],
  })
  const tracer = provider.getTracer('room-ledger')
  return {
    tracer,
    /** Starts a trace with the given IDs instead of random ones. */
    startRoot: (context: SpanContext, name: string, options: SpanOptions): Span => {
      fixedIds = context
      try {
        return tracer.startSpan(name, { ...options, root: true })
      } finally {
        fixedIds = undefined
      }
    },
    /** Flushes the remaining spans, waiting at most one second. */
    close: (): Promise<unknown> =>
      withTimeout(finalFlushTimeoutMs, () => provider.shutdown().catch(() => undefined), { fallback: undefined }),
  }
}

/**
 * Returns the root span context of an operation's trace. The context is derived from the operation ID. Every event of the operation
 * contains that ID, so any instance can link to the trace at any time.
 */
export const getOperationSpanContext = (operationId: string): SpanContext => {
  const traceId = operationId.replaceAll('-', '')
  return { traceId, spanId: traceId.slice(16), traceFlags: TraceFlags.SAMPLED, isRemote: true }
}

/** Logs when exports start failing and when they recover, rather than once per batch. */
const withFailureLogging = (exporter: SpanExporter, logger: Logger): SpanExporter => {
  let isFailing = false
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        const failed = result.code !== ExportResultCode.SUCCESS
        const { code } = (result.error ?? {}) as { code?: string | number }
        if (failed && !isFailing) {
          // Only the code is logged, because the error may quote the collector's URL or response.
          logger.warn({ code }, `Could not send traces to OTEL_EXPORTER_OTLP_ENDPOINT (${code ?? 'no response'}). Dropping them`)
        }
        if (!failed && isFailing) {
          logger.info('Resumed sending traces to OTEL_EXPORTER_OTLP_ENDPOINT')
        }
        isFailing = failed
        done(result)
      }),
    shutdown: () => exporter.shutdown(),
  }
}
