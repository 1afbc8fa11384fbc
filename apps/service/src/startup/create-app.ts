import 'reflect-metadata'
import { NestFactory } from '@nestjs/core'
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify'
import {
  getBasePath,
  registerRequestChecks,
  createAuthenticator,
  createConnectionManager,
  createRequestLimiter,
  fastifyOptions,
  guardRoutes,
  isIpInRanges,
  useAbsoluteLocationHeaders,
  NestLoggerAdapter,
  observeRequests,
  registerStrictJson,
  serveOpenApi,
  type ConnectionManager,
  type CredentialResolver,
  type SessionManager,
  type Settings,
} from '#platform'
import { AppModule } from '../app.module.js'
import { AccessRecorder } from '../audit/access-recorder.service.js'
import { CREDENTIAL_RESOLVER, SESSION_MANAGER } from '../auth/tokens.js'
import { CallbackAuth } from '../callbacks/callback-auth.js'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { consoleDirectory, readApiDocument } from '../common/package-files.js'
import { enforceCompleteness } from '../completeness/enforce-completeness.js'
import { createConsolePlugin, createConsoleNotFoundHook } from '../console/console.plugin.js'
import { ErasureSync } from '../erasure/erasure-sync.service.js'
import { RETENTION } from '../erasure/tokens.js'
import type { InfrastructureOptions } from '../infrastructure/infrastructure.module.js'
import { PublicUrl } from '../infrastructure/public-url.js'
import { ReadConsistencyService } from '../infrastructure/read-consistency.service.js'
import { TRACING } from '../infrastructure/tokens.js'
import type { Tracing } from '../infrastructure/tracing/tracing.js'
import { LifecycleService, type HttpServer } from '../lifecycle.service.js'
import { corsOptions } from './cors.js'
import { listen } from './listen.js'

export interface App {
  readonly lifecycle: LifecycleService
  readonly http: HttpServer
}

/** Creates the Nest application on Fastify and installs the hooks that run before the controllers. It does not listen yet. */
export const createApp = async (options: InfrastructureOptions): Promise<App> => {
  const { settings, logger } = options
  const basePath = getBasePath(settings.publicUrl)
  const connections = createConnectionManager()
  const app = await NestFactory.create<NestFastifyApplication>(AppModule.forRoot(options), createAdapter(settings, connections), {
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
  installAuthentication(app, settings)
  enforceCompleteness(fastify, { readConsistency: app.get(ReadConsistencyService), retention: app.get(RETENTION) })
  registerStrictJson(fastify)
  observeRequests(fastify, logger)
  app.get<Tracing | undefined>(TRACING)?.traceRequests(fastify)
  if (settings.corsOrigins.length > 0) {
    app.enableCors(corsOptions(settings.corsOrigins))
  }
  serveOpenApi(app, () => ({ ...JSON.parse(readApiDocument('openapi.json')), servers: [{ url: app.get(PublicUrl).value }] }))

  let closeExtraListeners: (() => Promise<void>) | undefined
  const http: HttpServer = {
    listen: async () => {
      await app.init()
      await fastify.register(createConsolePlugin(consoleDirectory, basePath))
      closeExtraListeners = await listen(app, settings.port, settings.host)
      return app.getUrl()
    },
    close: async (timeoutMs) => {
      const finishClosing = connections.close(timeoutMs)
      await Promise.all([app.close(), closeExtraListeners?.()]).finally(finishClosing)
    },
  }
  return { lifecycle: app.get(LifecycleService), http }
}

const createAdapter = ({ trustedProxies }: Settings, connections: ConnectionManager): FastifyAdapter =>
  new FastifyAdapter({
    ...fastifyOptions,
    serverFactory: connections.serverFactory,
    // The vendor does not limit the length of account IDs, so path parameters are limited only by the maximum header size.
    routerOptions: { maxParamLength: fastifyOptions.http.maxHeaderSize },
    forceCloseConnections: 'idle',
    // The service has no Nest middleware.
    skipMiddie: true,
    trustProxy: trustedProxies ? (ip: string) => isIpInRanges(trustedProxies, ip) : false,
  })

/** Authentication uses Fastify hooks instead of Nest guards, so that a request is rejected before its body is read. */
const installAuthentication = (app: NestFastifyApplication, settings: Settings): void => {
  const fastify = app.getHttpAdapter().getInstance()
  const erasureSync = app.get(ErasureSync)
  const waitForErasures = async (): Promise<void> => {
    if (!(await erasureSync.waitUntilCurrent())) {
      unwrapOrThrow({ refused: 'not-caught-up' } as const)
    }
  }
  guardRoutes(fastify, createAuthenticator(app.get<CredentialResolver>(CREDENTIAL_RESOLVER)), {
    session: app.get<SessionManager>(SESSION_MANAGER).authenticate,
    metrics: settings.metricsScope,
    docs: settings.docsScope,
    admit: createRequestLimiter(),
    onIdentified: erasureSync.isEnabled ? waitForErasures : undefined,
    accessLog: app.get(AccessRecorder),
  })
  app.get(CallbackAuth).install(fastify)
}
