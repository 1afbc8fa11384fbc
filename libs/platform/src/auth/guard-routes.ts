import type { FastifyContextConfig, FastifyInstance, FastifyReply, onSendHookHandler } from 'fastify'
import { isApiDocsRoute } from '../http/open-api.js'
import { Problem } from '../problems/problem.js'
import { attachScopes, type RouteAccess, type Credential, type RequiredScopes, type Requester, type Scope } from './credential.js'
import { accessTokenParameter, type AuthenticatedRequest } from './decorators.js'
import type { CredentialResolver, RequestCredentials } from './credential-resolver.js'
import { readOnBehalfOf } from './on-behalf-of.js'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Its access by the settings too. */
    needed?: RouteAccess
    /** Its calls go to `RouteRules.accessLog`. */
    isRecorded?: boolean
  }
}

export interface GuardRoutesOptions {
  /** For `/metrics`; default: open. */
  readonly metrics?: Scope | undefined
  /** For `/docs` and all of its files, and for the descriptions of the API, the feed and the events; default: open. */
  readonly docs?: Scope | undefined
  /** The session of a request without another credential. An error that it throws is the answer. */
  readonly session?: (request: AuthenticatedRequest) => Credential | undefined
  /** Waited for before anything more is done for a request, even to refuse it, but on unbounded routes. What it throws is answered. */
  readonly admit?: (request: AuthenticatedRequest, reply: FastifyReply) => Promise<void> | void
  /** Waited for once it is known whose credential it is. What it throws is answered. */
  readonly onIdentified?: (() => Promise<void>) | undefined
  /**
   * For routes that need one of its scopes: `record` is waited for next, with the refusal where the credential does not reach far enough.
   * If it sets `request.recordResponse`, the answer waits for that. Answers that leave without Fastify see to it themselves.
   */
  readonly accessLog?: {
    readonly scopes: readonly Scope[]
    readonly record: (request: AuthenticatedRequest, refusal?: Problem) => Promise<void>
  }
}

/**
 * Finds out who asks, and whether they may, before a body is read: what is refused costs next to nothing. By the route that a
 * request will reach, not by how its address is spelled.
 */
export const guardRoutes = (fastify: FastifyInstance, authenticate: Authenticator, rules: GuardRoutesOptions = {}): void => {
  for (const name of ['identified', 'requester', 'reauthenticate']) {
    fastify.decorateRequest(name)
  }
  const isDescription = (url = ''): boolean => isApiDocsRoute(url) || /^\/(asyncapi\.yaml|schemas)/.test(url)
  fastify.addHook('onRoute', (route) => {
    const scope = route.url === '/metrics' ? rules.metrics : isDescription(route.url) ? rules.docs : undefined
    const { access = 'public' } = route.config ?? {}
    const isRecorded = Array.isArray(access) && access.some((one) => rules.accessLog?.scopes.includes(one))
    route.config = { ...route.config, needed: scope === undefined ? access : [scope], isRecorded }
    if (isRecorded) {
      route.onSend = [recordAnswer, route.onSend ?? []].flat()
    }
  })
  const identify = async (request: AuthenticatedRequest, access: RequiredScopes, isKeyInQuery = false): Promise<Problem | undefined> => {
    const { authorization, 'on-behalf-of': onBehalfOf } = request.headers
    const keyInQuery = isKeyInQuery ? keyIn(request.query) : undefined
    const claim: AuthenticationRequest = {
      authorization,
      keyInQuery,
      onBehalfOf,
      client: request.ip,
      session: () => rules.session?.(request),
      onIdentified: (who) => (request.identified = who),
    }
    request.reauthenticate = () => authenticate(claim, access)
    try {
      request.requester = await request.reauthenticate()
      return undefined
    } catch (error) {
      if (error instanceof Problem) {
        return error
      }
      throw error
    }
  }
  const admitKnown = async (request: AuthenticatedRequest, reply: FastifyReply, access: RequiredScopes, config: FastifyContextConfig) => {
    const { keyInQuery, unbounded, isRecorded } = config
    const refusal = await identify(request, access, keyInQuery)
    if (!unbounded) {
      await rules.admit?.(request, reply)
    }
    if (request.identified && (!refusal || refusal.status === 403)) {
      if (rules.onIdentified) {
        await rules.onIdentified()
      }
      if (isRecorded) {
        await rules.accessLog!.record(request, refusal)
      }
    }
    if (refusal) {
      throw refusal
    }
  }
  // After all hooks of the kind onRequest: a browser may read a refusal only with the headers of CORS.
  fastify.addHook('preParsing', (request: AuthenticatedRequest, reply, _payload, done) => {
    const { config } = request.routeOptions
    const { access = 'public', needed = access, unbounded } = config
    const admitted =
      needed !== 'public' ? admitKnown(request, reply, needed, config) : unbounded ? undefined : rules.admit?.(request, reply)
    if (admitted) {
      admitted.then(() => done(), done)
    } else {
      done()
    }
  })
}

const recordAnswer: onSendHookHandler = (request: AuthenticatedRequest, { statusCode }, payload, done) => {
  if (request.recordResponse) {
    request.recordResponse(statusCode).then(() => done(null, payload), done)
  } else {
    done(null, payload)
  }
}

const keyIn = (query: unknown): string | undefined => {
  const given = (query as Readonly<Record<string, unknown>>)[accessTokenParameter]
  return given === undefined ? undefined : String(given)
}

export interface AuthenticationRequest extends RequestCredentials {
  readonly onBehalfOf?: string | string[] | undefined
  /** Called with the owner of the credential, before its scopes are checked. */
  readonly onIdentified?: (who: Requester) => void
}

/** Identifies the requester and checks the scopes. */
export const createAuthenticator =
  (identify: CredentialResolver) =>
  /** @throws Problem what `identify` throws; 403 for a scope that is missing; 400 for a bad `On-Behalf-Of`. */
  async (claim: AuthenticationRequest, needed: RequiredScopes): Promise<Requester> => {
    const { onBehalfOf } = claim
    const { kind, id, scopes, mayActFor } = await identify(claim)
    claim.onIdentified?.({ kind, id })
    const required = 'oneOf' in needed ? [needed.oneOf.find((scope) => scopes.includes(scope)) ?? needed.oneOf[0]] : needed
    const missing = required.filter((scope) => !scopes.includes(scope))
    if (missing.length > 0) {
      throw new Problem({
        type: 'forbidden',
        detail: `The credential lacks the scope ${missing.join(' and the scope ')}.`,
        headers: { 'WWW-Authenticate': `Bearer error="insufficient_scope", scope="${required.join(' ')}"` },
      })
    }
    if (onBehalfOf === undefined) {
      return attachScopes({ kind, id }, scopes)
    }
    if (!mayActFor) {
      throw new Problem({ type: 'forbidden', detail: 'The credential may not act on behalf of others.' })
    }
    return attachScopes({ kind, id, onBehalfOf: readOnBehalfOf(onBehalfOf) }, scopes)
  }

export type Authenticator = ReturnType<typeof createAuthenticator>
