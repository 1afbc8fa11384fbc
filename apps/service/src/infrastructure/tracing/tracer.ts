import { setTimeout as delay } from 'node:timers/promises'
import { TraceFlags, type Span, type SpanContext, type SpanOptions } from '@opentelemetry/api'
import { ExportResultCode } from '@opentelemetry/core'
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http'
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from '@opentelemetry/resources'
import { BatchSpanProcessor, RandomIdGenerator, TracerProvider, type SpanExporter } from '@opentelemetry/sdk-trace'
import type { Logger } from 'pino'

/** The promised end of the service leaves no more for a collector that hangs. */
const lastFlushMs = 1000
/** An export with its repetitions. */
const timeoutMillis = 5000

/**
 * Sends spans to a collector in batches; spans that it cannot take are dropped.
 * @param endpoint its base address: `/v1/traces` is added, as OpenTelemetry says
 */
export const openTracer = (endpoint: string, logger: Logger) => {
  const random = new RandomIdGenerator()
  let chosen: SpanContext | undefined
  const exporter = new OTLPTraceExporter({ url: `${endpoint.replace(/\/+$/, '')}/v1/traces`, timeoutMillis })
  const provider = new TracerProvider({
    resource: defaultResource()
      .merge(resourceFromAttributes({ 'service.name': 'room-ledger' }))
      // OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES.
      .merge(detectResources({ detectors: [envDetector] })),
    idGenerator: {
      generateTraceId: () => chosen?.traceId ?? random.generateTraceId(),
      generateSpanId: () => chosen?.spanId ?? random.generateSpanId(),
    },
    spanProcessors: [new BatchSpanProcessor({ exporter: warningOnce(exporter, logger) })],
  })
  const tracer = provider.getTracer('room-ledger')
  return {
    tracer,
    /** Begins a trace with ids that are given, not random. */
    startRoot: (context: SpanContext, name: string, options: SpanOptions): Span => {
      chosen = context
      try {
        return tracer.startSpan(name, { ...options, root: true })
      } finally {
        chosen = undefined
      }
    },
    /** Sends the remaining spans, for a second at the most. */
    close: (): Promise<unknown> =>
      Promise.race([provider.shutdown().catch(() => undefined), delay(lastFlushMs, undefined, { ref: false })]),
  }
}

/**
 * The trace of an operation begins here. It follows from the operation's id, which every event of that operation carries: so any instance
 * can name it, at any time.
 */
export const getOperationSpanContext = (operationId: string): SpanContext => {
  const traceId = operationId.replaceAll('-', '')
  return { traceId, spanId: traceId.slice(16), traceFlags: TraceFlags.SAMPLED, isRemote: true }
}

/** Reports a collector that cannot be reached when that begins and when it ends, not for each batch. */
const warningOnce = (exporter: SpanExporter, logger: Logger): SpanExporter => {
  let isAway = false
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        const failed = result.code !== ExportResultCode.SUCCESS
        const { code } = (result.error ?? {}) as { code?: string | number }
        if (failed && !isAway) {
          // Only the code is logged, because the error may quote the collector's URL or response.
          logger.warn({ code }, `Could not send traces to OTEL_EXPORTER_OTLP_ENDPOINT (${code ?? 'no response'}). Dropping them`)
        }
        if (!failed && isAway) {
          logger.info('Sending traces to OTEL_EXPORTER_OTLP_ENDPOINT again')
        }
        isAway = failed
        done(result)
      }),
    shutdown: () => exporter.shutdown(),
  }
}
