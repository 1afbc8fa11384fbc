import 'reflect-metadata'
import { NestFactory } from '@nestjs/core'
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify'
import Fastify from 'fastify'
import { Coverage } from '#ledger/coverage'
import {
  getBasePath,
  registerRequestChecks,
  createAuthenticator,
  createRequestLimiter,
  guardRoutes,
  useAbsoluteLocationHeaders,
  NestLoggerAdapter,
  observeRequests,
  registerStrictJson,
  serveOpenApi,
  type CredentialResolver,
  type SessionManager,
  type Settings,
} from '#platform'
import { AppModule } from '../app.module.js'
import { AccessRecorder } from '../audit/access-log/access-recorder.service.js'
import { CREDENTIAL_RESOLVER, SESSION_MANAGER } from '../auth/tokens.js'
import { CallbackAuth } from '../callbacks/callback-auth.js'
import { consoleDirectory, readApiDocument } from '../common/package-files.js'
import { sendVersionHeader } from '../common/version-header.js'
import { enforceCompleteness } from '../completeness/enforce-completeness.js'
import { QueryGate } from '../completeness/query-gate.js'
import { rejectStalledReads } from '../completeness/reject-stalled-reads.js'
import { createConsolePlugin, createConsoleNotFoundHook } from '../console/console.plugin.js'
import { sendFeedEndHeader } from '../feed/feed-end-header.js'
import { FEED } from '../feed/tokens.js'
import { WebhookRenewer } from '../deliveries/webhook-renewer.service.js'
import { ErasureSync } from '../erasure/erasure-sync.service.js'
import { RETENTION } from '../erasure/tokens.js'
import type { InfrastructureOptions } from '../infrastructure/infrastructure.module.js'
import { PublicUrl } from '../infrastructure/public-url.js'
import { ReadConsistencyService } from '../infrastructure/read-consistency.service.js'
import { ROOM_LEDGER, TRACING } from '../infrastructure/tokens.js'
import type { Tracing } from '../infrastructure/tracing/tracing.js'
import { LifecycleService, type HttpServer } from '../lifecycle.service.js'
import { corsOptions } from './cors.js'
import { buildServerOptions } from './server-options.js'
import type { ServicePort } from './service-port.js'

export interface App {
  readonly lifecycle: LifecycleService
  readonly http: HttpServer
}

/** Creates the Nest application on Fastify and installs the hooks that run before the controllers. It serves nothing yet. */
export const createApp = async (options: Omit<InfrastructureOptions, 'clock'>, port: ServicePort): Promise<App> => {
  const { settings, logger } = options
  const basePath = getBasePath(settings.publicUrl)
  const module = AppModule.forRoot({ ...options, clock: port.gateway.clock, gateway: port.gateway })
  // Nest would use the Fastify that it pins, which can lack security fixes. `overrides` has no effect in an installed package.
  const server = Fastify(buildServerOptions(settings))
  // The service has no Nest middleware.
  const adapter = new FastifyAdapter(Object.assign(server, { skipMiddie: true }))
  const app = await NestFactory.create<NestFastifyApplication>(module, adapter, {
    logger: new NestLoggerAdapter(logger),
    // Nest's body parser is disabled, because `registerStrictJson` installs our own.
    bodyParser: false,
    abortOnError: false,
  })

  const fastify = app.getHttpAdapter().getInstance()
  registerRequestChecks(fastify, createConsoleNotFoundHook(consoleDirectory, basePath))
  if (basePath !== '') {
    useAbsoluteLocationHeaders(fastify, settings.publicUrl!)
  }
  const gate = new QueryGate(app.get(ErasureSync), app.get(ReadConsistencyService))
  rejectStalledReads(fastify, app.get(ErasureSync))
  installAuthentication(app, settings, gate)
  sendVersionHeader(fastify)
  sendFeedEndHeader(fastify, app.get(FEED))
  enforceCompleteness(fastify, {
    readConsistency: app.get(ReadConsistencyService),
    gate,
    retention: app.get(RETENTION),
    coverage: app.get(Coverage),
    ledger: app.get(ROOM_LEDGER),
    now: port.gateway.clock.now,
  })
  registerStrictJson(fastify)
  observeRequests(fastify, logger)
  app.get<Tracing | undefined>(TRACING)?.traceRequests(fastify)
  if (settings.corsOrigins.length > 0) {
    app.enableCors(corsOptions(settings.corsOrigins))
  }
  serveOpenApi(app, () => ({ ...JSON.parse(readApiDocument('openapi.json')), servers: [{ url: app.get(PublicUrl).value }] }))

  const http: HttpServer = {
    listen: async () => {
      await app.init()
      await fastify.register(createConsolePlugin(consoleDirectory, basePath))
      await fastify.ready()
      port.attachApplication((request, response) => fastify.routing(request, response))
      return port.listen()
    },
    closeApi: async (timeoutMs) => {
      await Promise.all([port.detachApplication(timeoutMs), app.close()])
    },
    close: port.close,
  }
  return { lifecycle: app.get(LifecycleService), http }
}

/** Authentication uses Fastify hooks instead of Nest guards, so that a request is rejected before its body is read. */
const installAuthentication = (app: NestFastifyApplication, settings: Settings, gate: QueryGate): void => {
  const fastify = app.getHttpAdapter().getInstance()
  const renewer = app.get(WebhookRenewer)
  guardRoutes(fastify, createAuthenticator(app.get<CredentialResolver>(CREDENTIAL_RESOLVER)), {
    session: app.get<SessionManager>(SESSION_MANAGER).authenticate,
    metrics: settings.metricsScope,
    docs: settings.docsScope,
    limitRequest: createRequestLimiter(),
    onIdentified: app.get(ErasureSync).isEnabled ? (request) => gate.waitForErasures(request) : undefined,
    onAuthorized: (requester) => renewer.noteRequest(requester),
    accessLog: app.get(AccessRecorder),
  })
  app.get(CallbackAuth).install(fastify)
}
