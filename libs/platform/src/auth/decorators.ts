import { applyDecorators, createParamDecorator, type ExecutionContext } from '@nestjs/common'
import { ApiQuery, ApiSecurity } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import type { Requester, Scope } from './credential.js'
import { markRoutes } from './mark-routes.js'

/** Public. A route with neither this nor `RequireScopes` is closed to all. */
export const Public = () => markRoutes({ access: 'public' })

/** Needs every one of these scopes; none implies another. @example @RequireScopes('rooms:read') @Get() list() {} */
export const RequireScopes = (...required: readonly [Scope, ...Scope[]]) =>
  applyDecorators(markRoutes({ access: required }), ApiSecurity('bearer', [...required]))

/** Needs any one of these scopes. */
export const RequireOneScope = (...oneOf: readonly [Scope, ...Scope[]]) =>
  applyDecorators(markRoutes({ access: { oneOf } }), ...oneOf.map((scope) => ApiSecurity('bearer', [scope])))

/** The name that RFC 6750, section 2.3, gives a bearer credential in a query. */
export const queryParameter = 'access_token'

/**
 * Lets a route be asked with the credential in the query, if EVENTS_KEY_IN_QUERY allows it: for a browser's `EventSource`, which
 * can send no header. Beside `@RequireScopes`; the route's parameters must know `access_token` too.
 */
export const KeyInQuery = () =>
  applyDecorators(
    markRoutes({ keyInQuery: true }),
    ApiQuery({
      name: queryParameter,
      required: false,
      type: String,
      description:
        'The API key or token, in place of the header Authorization. Refused (401) unless the setting EVENTS_KEY_IN_QUERY is `allow`.',
    }),
  )

export interface Authenticated extends FastifyRequest {
  /** The owner of the credential, also if it lacks a scope. */
  identified?: Requester
  requester?: Requester
  /** For an answer that lasts: rejects once the credential no longer holds, or no longer reaches so far. */
  authenticateAgain?: () => Promise<Requester>
  /** To be waited for before the first byte of an answer leaves, with its status. An error that it throws is the answer. */
  recordAnswer?: (status: number) => Promise<void>
}

/** The requester, identified before the body was read; only on routes that require scopes. */
export const CurrentRequester = createParamDecorator((_: unknown, context: ExecutionContext): Requester => {
  const { requester } = context.switchToHttp().getRequest<Authenticated>()
  if (!requester) throw new Error('CurrentRequester stands on a route that requires no scope')
  return requester
})
