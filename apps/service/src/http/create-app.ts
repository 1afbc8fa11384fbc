import 'reflect-metadata'
import { NestFactory } from '@nestjs/core'
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify'
import { Logger } from 'nestjs-pino'
import {
  basePathOf,
  checkRequests,
  createAuthenticator,
  createConnections,
  createFailedAttempts,
  createIdentify,
  createRequestsInWork,
  fastifyOptions,
  guardRoutes,
  isWithin,
  loadOidc,
  nameWholeLocations,
  onceAMinute,
  registerStrictJson,
  serveOpenApi,
  validation,
  type ApiKeys,
  type Connections,
  type Settings,
} from '#platform'
import type { Log } from '../startup/adapters.js'
import { consoleFolder, readDocument } from '../package.js'
import { AppModule } from '../app.module.js'
import { createAccessRecorder } from '../audit/record-access.js'
import { createAdmission } from '../callbacks/admission.js'
import { callbackRoutes } from '../callbacks/callbacks.plugin.js'
import { corsFor } from './cors.js'
import type { Service } from '../compose.js'
import { consolePages, showUnknownPages } from '../console/pages.plugin.js'
import { createSigningIn } from '../console/signing-in.js'
import { listen } from './listen.js'
import { orProblem } from './refusals.js'
import type { Tracing } from '../tracing/tracing.js'

export interface HttpParts {
  readonly settings: Settings
  readonly service: Service
  readonly apiKeys: ApiKeys | undefined
  readonly log: Log
  readonly tracing: Tracing | undefined
}

export interface HttpApp {
  readonly app: NestFastifyApplication
  readonly logger: Logger
  readonly connections: Connections
  /** For when the stores can be read: Nest logs here that the application has started. */
  mountRoutes(): Promise<void>
  /** @returns as `listen` */
  listen(): ReturnType<typeof listen>
}

/** Puts HTTP around the service: Nest on Fastify, with everything that stands before a route. It does not listen yet. */
export const createApp = async ({ settings, service, apiKeys, log, tracing }: HttpParts): Promise<HttpApp> => {
  const basePath = basePathOf(settings.publicUrl)
  const { trustedProxies, oidc, metricsScope, docsScope, corsOrigins, keysInQuery } = settings
  const failures = (what: string) =>
    createFailedAttempts({ onTooMany: (client) => log('warn', `too many ${what} from ${client} that are not valid`) })
  const issuer = oidc && (await loadOidc()).createOidc(oidc.issuer, oidc.audience)
  const identify = createIdentify(apiKeys, issuer, failures('credentials'), {
    keysInQuery,
    onRefused: onceAMinute((reason, client, count) =>
      log('warn', `credential refused: ${reason} From ${client}; ${count} since this was last logged`),
    ),
  })

  const signingIn = await createSigningIn({ settings, apiKeys, identify, signing: service.audit.signing })
  const connections = createConnections()
  const adapter = new FastifyAdapter({
    ...fastifyOptions,
    serverFactory: connections.serverFactory,
    // An account of the vendor may be of any length: the limit of the headers is its limit.
    routerOptions: { maxParamLength: fastifyOptions.http.maxHeaderSize },
    forceCloseConnections: 'idle',
    // There is no middleware.
    skipMiddie: true,
    trustProxy: trustedProxies ? (address: string) => isWithin(trustedProxies, address) : false,
  })
  const module = AppModule.with({ settings, service, signingIn })
  const app = await NestFactory.create<NestFastifyApplication>(module, adapter, { bufferLogs: true, bodyParser: false })
  const fastify = adapter.getInstance()
  checkRequests(fastify, showUnknownPages(consoleFolder, basePath))
  if (basePath !== '') nameWholeLocations(fastify, settings.publicUrl!)
  const admission = createAdmission()
  const { forgetting } = service
  const accessLog = createAccessRecorder(
    service.audit.accessLog,
    (credential) =>
      log('warn', `${credential} asks again and again for what needs another scope: further attempts of this minute are not recorded`),
    service.isForgotten,
  )
  guardRoutes(fastify, createAuthenticator(identify), {
    session: signingIn.sessions.authenticate,
    metrics: metricsScope,
    docs: docsScope,
    admit: createRequestsInWork(),
    onKnown:
      forgetting &&
      (async () => {
        if (!(await forgetting.isCurrent())) orProblem({ refused: 'not-caught-up' } as const)
      }),
    accessLog,
  })
  registerStrictJson(fastify)
  tracing?.traceRequests(fastify)
  const logger = app.get(Logger)
  app.useLogger(logger)
  app.useGlobalPipes(validation)
  if (corsOrigins.length > 0) app.enableCors(corsFor(corsOrigins))
  serveOpenApi(app, () => ({ ...JSON.parse(readDocument('openapi.json')), servers: [{ url: service.feedServices.address.url }] }))
  const callbacks = callbackRoutes({
    live: settings.live,
    receive: service.callbacks.receive,
    admission,
    failedAttempts: failures('signs of callbacks'),
    monitor: service.callbacks.monitor,
    forwarding: service.deliveries.forwarding,
    beforeHooks: service.callbacks.beforeHooks,
    onCause: tracing?.causedBy,
  })
  return {
    app,
    logger,
    connections,
    listen: () => listen(app, settings.port, settings.host),
    mountRoutes: async () => {
      // The shared hooks are registered by then. The callbacks need nothing else of Nest.
      await app.init()
      await fastify.register(callbacks)
      await fastify.register(consolePages(consoleFolder, basePath))
    },
  }
}
