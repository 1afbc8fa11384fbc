import type { ServerResponse } from 'node:http'
import type { FastifyInstance } from 'fastify'
import type { Logger } from 'pino'
import { describeRequest } from '../routes/paths.js'
import { registerCounter, registerHistogram } from './instruments.js'

const labelNames = ['method', 'route', 'status'] as const
const total = registerCounter('http_requests_total', 'HTTP requests, by route, method, and status', labelNames)
const duration = registerHistogram(
  'http_request_duration_seconds',
  'Duration of HTTP requests, by route, method, and status',
  labelNames,
  [0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10],
)

const debugLevelResponses = new WeakSet<object>()

/** Logs this response at `debug` level even if it is a 5xx. Use it for high-volume rejections whose total is logged separately. */
export const logAtDebugLevel = (response: ServerResponse): void => void debugLevelResponses.add(response)

const failureReasons = new WeakMap<object, string>()

/** Adds the cause of a failure to this response's log line. It must not contain a secret or personal data. */
export const logFailureReason = (response: ServerResponse, reason: string): void => void failureReasons.set(response, reason)

/**
 * Measures each request and logs it at `debug`, or at `error` for a 5xx response. The metric label is the route pattern, so that IDs and
 * secrets in a path never become labels.
 */
export const observeRequests = (fastify: FastifyInstance, logger: Logger): void => {
  fastify.addHook('onResponse', (request, { raw, statusCode, elapsedTime }, done) => {
    const labels = { method: request.method, route: request.routeOptions.url ?? 'none', status: String(statusCode) }
    total.inc(labels)
    duration.observe(labels, elapsedTime / 1000)
    const level = statusCode >= 500 && !debugLevelResponses.has(raw) ? 'error' : 'debug'
    if (logger.isLevelEnabled(level)) {
      logger[level](
        { req: describeRequest(request), res: { statusCode }, responseTime: Math.round(elapsedTime), reason: failureReasons.get(raw) },
        statusCode >= 500 ? 'request errored' : 'request completed',
      )
    }
    done()
  })
}
