import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { callbackPath } from '#live-engine'
import {
  createAuthenticator,
  createRequestLimiter,
  guardRoutes,
  logAtDebugLevel,
  metricsRegistry,
  observeRequests,
  Problem,
  registerRequestChecks,
  registerStrictJson,
  renderMetrics,
  sendProblem,
  toProblem,
  toRedactedPath,
  type ApiKeys,
  type Logger,
  type Settings,
} from '#platform'
import { buildCredentialResolver } from '../auth/auth.providers.js'
import { callbackRouteSettings, readVerifiedCallback } from '../callbacks/callback-auth.js'
import type { CallbackGateway } from '../callbacks/callback-gateway.js'
import { callbacksUnavailableProblem, sendCallbackResponse } from '../callbacks/callback-responses.js'
import type { UnreportedChanges } from '../callbacks/monitoring/missing-callbacks.service.js'
import { RecordCallbackCommand, RecordCallbackHandler } from '../callbacks/record-callback.handler.js'
import type { ClosingNotice } from './closing-notice.js'

export interface StandbyOptions {
  readonly settings: Settings
  readonly logger: Logger
  readonly apiKeys: ApiKeys | undefined
  readonly gateway: CallbackGateway
  readonly closingNotice: ClosingNotice
}

const unknownChanges: UnreportedChanges = { lastHour: 0, lastFoundAt: null, callbacksMissing: false, isOutage: false, isUnknown: true }

/**
 * Registers the routes that work without the store. They serve while the service starts or stops, and with `--inbox-only`. Every other
 * path returns 503.
 * @param describeState Explains that 503.
 */
export const registerStandbyRoutes = async (
  fastify: FastifyInstance,
  options: StandbyOptions,
  describeState: () => string,
): Promise<void> => {
  const { settings, logger, apiKeys, gateway, closingNotice } = options
  const rejectAsNotReady = (): never => {
    throw new Problem({ type: 'not-ready', detail: describeState() })
  }
  registerRequestChecks(fastify, rejectAsNotReady)
  guardRoutes(fastify, createAuthenticator(await buildCredentialResolver(settings, apiKeys, logger)), {
    // A session cannot be checked without the ledger's key, and a 401 would sign the user out.
    session: ({ headers }) => (headers.cookie === undefined ? undefined : rejectAsNotReady()),
    metrics: settings.metricsScope,
    limitRequest: createRequestLimiter(),
  })
  gateway.auth.install(fastify)
  registerStrictJson(fastify)
  observeRequests(fastify, logger)
  fastify.setErrorHandler((err, request, reply) => {
    const problem = toProblem(err)
    if (problem.options.type === 'internal-error') {
      logger.error({ context: 'http', err, requestId: request.id }, 'Unexpected error')
    } else if (problem.options.type === 'not-ready') {
      logAtDebugLevel(reply.raw)
    }
    void sendProblem(reply, problem, toRedactedPath(request.url))
  })

  const { intake, clock, forwarding, beforeHooks, monitor } = gateway
  const handler = new RecordCallbackHandler(intake, clock, forwarding, undefined, beforeHooks, monitor)
  const receiveCallback = async (request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> => {
    const callback = readVerifiedCallback(request)
    const response = await callback.slot.holdDuring(handler.execute(new RecordCallbackCommand(callback)))
    return sendCallbackResponse(reply, response)
  }
  fastify.post(callbackPath, { config: callbackRouteSettings }, receiveCallback)
  fastify.post(`${callbackPath}/:pathSecret`, { config: callbackRouteSettings }, receiveCallback)

  fastify.get('/health/live', { config: { unbounded: true } }, () => ({ status: 'ok' }))
  fastify.get('/health/callbacks', { config: { unbounded: true } }, () => {
    if (closingNotice.isPosted) {
      throw new Problem({ type: 'not-ready', detail: 'The service is stopping, and is about to close its port.' })
    }
    const inboxProblem = gateway.inbox.findProblem()
    if (inboxProblem !== undefined) {
      gateway.runTracker.recordRejection()
      throw callbacksUnavailableProblem(inboxProblem, 'not-ready')
    }
    return { status: 'ok' }
  })
  fastify.get('/metrics', async (request, reply) => reply.type(metricsRegistry.contentType).send(await renderMetrics(request)))
  fastify.get('/v1/callbacks', { config: { access: ['admin'] } }, async ({ protocol, host }) => ({
    ...(await gateway.monitor.report(`${protocol}://${host}`)),
    outage: null,
    missingCommands: [],
    unreportedChanges: unknownChanges,
  }))
}
