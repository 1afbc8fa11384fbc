import type { FastifyContextConfig, FastifyInstance, FastifyReply, onSendHookHandler } from 'fastify'
import { isApiDocsRoute } from '../http/open-api.js'
import { Problem } from '../problems/problem.js'
import type { CredentialResolver, RequestCredentials } from './credential-resolver.js'
import { attachScopes, type Credential, type Requester, type RequiredScopes, type RouteAccess, type Scope } from '../routes/credential.js'
import { accessTokenParameter, type AuthenticatedRequest } from '../routes/decorators.js'
import { parseOnBehalfOf, readOnBehalfOf } from './on-behalf-of.js'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The route's access rule after METRICS_SCOPE and DOCS_SCOPE are applied. */
    effectiveAccess?: RouteAccess
    /** Whether requests to this route are recorded in the access log (`GuardRoutesOptions.accessLog`). */
    isRecorded?: boolean
  }
}

/** Options for `guardRoutes`. If one of these callbacks throws, the error becomes the response. */
export interface GuardRoutesOptions {
  /** The scope that `/metrics` requires. Default: public. */
  readonly metrics?: Scope | undefined
  /** The scope required for `/docs` and its assets, the OpenAPI and AsyncAPI documents, and the event schemas. Default: public. */
  readonly docs?: Scope | undefined
  /** Looks up the session of a request that has no other credential. */
  readonly session?: (request: AuthenticatedRequest, reply: FastifyReply) => Promise<Credential> | undefined
  /** Applies concurrency limits. It is awaited before a request is handled or rejected, except on routes marked `unbounded`. */
  readonly limitRequest?: (request: AuthenticatedRequest, reply: FastifyReply) => Promise<void> | void
  /** Called for a request with a valid credential, after it has passed the concurrency limits. The request waits for the result. */
  readonly onIdentified?: ((request: AuthenticatedRequest) => Promise<void>) | undefined
  /** Called for a request whose credential has the route's scopes. */
  readonly onAuthorized?: (requester: Requester) => void
  /**
   * Logs requests to routes that require one of `scopes`, and denied writes to any route. The guard awaits `record` after `onIdentified`,
   * and passes it the 403 problem if the request is denied.
   *
   * To log the response too, `record` can set the hook `request.recordResponse`, which the guard awaits before the response is sent. Code
   * that bypasses Fastify to send a response must call that hook itself.
   */
  readonly accessLog?: {
    readonly scopes: readonly Scope[]
    readonly record: (request: AuthenticatedRequest, rejection?: Problem) => Promise<void>
    /** Logs a write to a route with the flag `recordsWrites`, unless it is denied. `status` is undefined if the write is about to run. */
    readonly recordWrite: (request: AuthenticatedRequest, status?: number) => Promise<void>
  }
}

/**
 * Authenticates and authorizes each request before its body is read, so that a rejected request costs almost nothing. The rules come from
 * the matched route, so an unusual spelling of the URL cannot bypass them.
 */
export const guardRoutes = (fastify: FastifyInstance, authenticate: Authenticator, options: GuardRoutesOptions = {}): void => {
  for (const name of ['identified', 'requester', 'reauthenticate']) {
    fastify.decorateRequest(name)
  }

  const getConfiguredScope = (url: string): Scope | undefined => {
    if (url === '/metrics') {
      return options.metrics
    }
    const isDocumentation = isApiDocsRoute(url) || /^\/(asyncapi\.yaml|schemas)/.test(url)
    return isDocumentation ? options.docs : undefined
  }

  fastify.addHook('onRoute', (route) => {
    const configuredScope = getConfiguredScope(route.url)
    const { access = 'public' } = route.config ?? {}
    const isRecordedScope = (scope: Scope): boolean => options.accessLog?.scopes.includes(scope) ?? false
    const isRecorded =
      typeof access === 'object' && ('oneOf' in access ? access.oneOf.every(isRecordedScope) : access.some(isRecordedScope))
    route.config = { ...route.config, effectiveAccess: configuredScope === undefined ? access : [configuredScope], isRecorded }
    const isProtectedWrite = access !== 'public' && ![route.method].flat().every(isReadMethod)
    if (isRecorded || route.config.recordsCsv || isProtectedWrite) {
      route.onSend = [awaitAccessLog, route.onSend ?? []].flat()
    }
  })

  /** Authenticates a request. A rejection is returned, not thrown, because concurrency limits and the access log still apply to it. */
  const tryAuthenticate = async (
    request: AuthenticatedRequest,
    reply: FastifyReply,
    requiredScopes: RequiredScopes,
    allowsKeyInQuery = false,
  ): Promise<Problem | undefined> => {
    const { authorization, 'on-behalf-of': onBehalfOf } = request.headers
    const keyInQuery = allowsKeyInQuery ? readKeyFromQuery(request.query) : undefined
    const authentication: AuthenticationRequest = {
      authorization,
      keyInQuery,
      onBehalfOf,
      client: request.ip,
      session: () => options.session?.(request, reply),
      onIdentified: (requester) => (request.identified = requester),
    }
    request.reauthenticate = () => authenticate(authentication, requiredScopes)
    try {
      request.requester = await request.reauthenticate()
      options.onAuthorized?.(request.requester)
      return undefined
    } catch (error) {
      if (error instanceof Problem) {
        return error
      }
      throw error
    }
  }

  /** A handler can deny a write too, such as one to another credential's webhook, so the entry has to wait for the handler's checks. */
  const recordAfterHandlerChecks = (request: AuthenticatedRequest, recordsWrites = false): void => {
    if (recordsWrites) {
      request.recordWrite = async () => {
        delete request.recordResponse
        await options.accessLog?.recordWrite(request)
      }
    }
    request.recordResponse = async (status) => {
      delete request.recordResponse
      if (status === 403) {
        await options.accessLog?.record(request, new Problem({ type: 'forbidden', detail: 'The handler denied the request.' }))
      } else if (recordsWrites && status < 500) {
        await options.accessLog?.recordWrite(request, status)
      }
    }
  }

  const guardProtectedRoute = async (
    request: AuthenticatedRequest,
    reply: FastifyReply,
    requiredScopes: RequiredScopes,
    { keyInQuery, unbounded, isRecorded, recordsCsv, recordsWrites }: FastifyContextConfig,
  ): Promise<void> => {
    const rejection = await tryAuthenticate(request, reply, requiredScopes, keyInQuery)
    if (!unbounded) {
      await options.limitRequest?.(request, reply)
    }
    if (request.identified && (!rejection || rejection.status === 403)) {
      if (options.onIdentified) {
        await options.onIdentified(request)
      }
      const isWrite = !isReadMethod(request.method)
      const isRecordedDownload = recordsCsv && (request.query as { readonly format?: unknown }).format === 'csv'
      if (isRecorded || isRecordedDownload || (isWrite && rejection)) {
        await options.accessLog?.record(request, rejection)
      } else if (isWrite) {
        recordAfterHandlerChecks(request, recordsWrites)
      }
    }
    if (rejection) {
      throw rejection
    }
  }

  const guard = (request: AuthenticatedRequest, reply: FastifyReply): Promise<void> | void => {
    const { config } = request.routeOptions
    const { access = 'public', effectiveAccess = access, unbounded } = config
    if (effectiveAccess !== 'public') {
      return guardProtectedRoute(request, reply, effectiveAccess, config)
    }
    if (request.routeOptions.url === '/metrics' && request.headers.authorization !== undefined) {
      // The route is public, so a credential that is not accepted only gets no names.
      return tryAuthenticate(request, reply, { oneOf: ['metrics:read', 'admin'] }).then(() => options.limitRequest?.(request, reply))
    }
    return unbounded ? undefined : options.limitRequest?.(request, reply)
  }

  // `preParsing` runs after all `onRequest` hooks, so rejections carry the CORS headers that a browser needs to read them.
  fastify.addHook('preParsing', (request: AuthenticatedRequest, reply, _payload, done) => {
    const pending = guard(request, reply)
    if (pending) {
      pending.then(() => done(), done)
    } else {
      done()
    }
  })
}

const isReadMethod = (method: string): boolean => method === 'GET' || method === 'HEAD'

const awaitAccessLog: onSendHookHandler = (request: AuthenticatedRequest, reply, payload, done) => {
  if (request.recordResponse) {
    const { statusCode } = reply
    // A read that stalls here gets another response meanwhile, and Fastify would crash the process on a second one.
    const send = (): void => (reply.sent ? undefined : done(null, payload))
    const fail = (error: Error): void => (reply.sent ? undefined : done(error))
    // A server error reveals no data, and Fastify would replace it with an error that is not a problem response.
    request.recordResponse(statusCode).then(send, statusCode >= 500 ? send : fail)
  } else {
    done(null, payload)
  }
}

const readKeyFromQuery = (query: unknown): string | undefined => {
  const value = (query as Readonly<Record<string, unknown>>)[accessTokenParameter]
  return value === undefined ? undefined : String(value)
}

export interface AuthenticationRequest extends RequestCredentials {
  readonly onBehalfOf?: string | string[] | undefined
  /** Called once the credential is known to be valid, before its scopes are checked. It names only a person whom it may act for. */
  readonly onIdentified?: (requester: Requester) => void
}

const permissionsClaimHint =
  "A token's scopes come from the claim that OIDC_PERMISSIONS_CLAIM names, or from permissions and roles if that setting is not set."

/** Creates a function that identifies the requester and checks its scopes. */
export const createAuthenticator =
  (resolveCredential: CredentialResolver) =>
  /** @throws Problem 403 for a missing scope, 400 for an invalid `On-Behalf-Of`, or whatever `resolveCredential` throws. */
  async (request: AuthenticationRequest, requiredScopes: RequiredScopes): Promise<Requester> => {
    const { onBehalfOf } = request
    const { kind, id, name, scopes, mayActFor } = await resolveCredential(request)
    const identity = { kind, id, ...(name !== undefined && { name }) }
    const person = mayActFor && onBehalfOf !== undefined ? parseOnBehalfOf(onBehalfOf) : undefined
    request.onIdentified?.(person === undefined ? identity : { ...identity, onBehalfOf: person })
    const required =
      'oneOf' in requiredScopes ? [requiredScopes.oneOf.find((scope) => scopes.includes(scope)) ?? requiredScopes.oneOf[0]] : requiredScopes
    const missing = required.filter((scope) => !scopes.includes(scope))
    if (missing.length > 0) {
      const detail = `The credential lacks the ${missing.length === 1 ? 'scope' : 'scopes'} ${missing.join(' and ')}.`
      throw new Problem({
        type: 'forbidden',
        detail: kind === 'oidc' ? `${detail} ${permissionsClaimHint}` : detail,
        headers: { 'WWW-Authenticate': `Bearer error="insufficient_scope", scope="${required.join(' ')}"` },
      })
    }
    if (onBehalfOf === undefined) {
      return attachScopes({ ...identity }, scopes)
    }
    if (!mayActFor) {
      throw new Problem({ type: 'forbidden', detail: 'The credential is not allowed to act on behalf of others. Remove On-Behalf-Of.' })
    }
    return attachScopes({ ...identity, onBehalfOf: readOnBehalfOf(onBehalfOf) }, scopes)
  }

export type Authenticator = ReturnType<typeof createAuthenticator>
