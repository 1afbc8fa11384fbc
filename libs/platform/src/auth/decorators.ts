import { applyDecorators, createParamDecorator, type ExecutionContext } from '@nestjs/common'
import { ApiQuery, ApiSecurity } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import type { Requester, Scope } from './credential.js'
import { RouteFlags } from './route-options.js'

/** Public. A route with neither this nor `RequireScopes` is closed to all. */
export const Public = () => RouteFlags({ access: 'public' })

/** Needs every one of these scopes; none implies another. @example @RequireScopes('rooms:read') @Get() list() {} */
export const RequireScopes = (...required: readonly [Scope, ...Scope[]]) =>
  applyDecorators(RouteFlags({ access: required }), ApiSecurity('bearer', [...required]))

/** Needs any one of these scopes. */
export const RequireAnyScope = (...oneOf: readonly [Scope, ...Scope[]]) =>
  applyDecorators(RouteFlags({ access: { oneOf } }), ...oneOf.map((scope) => ApiSecurity('bearer', [scope])))

/** The name that RFC 6750, section 2.3, gives a bearer credential in a query. */
export const accessTokenParameter = 'access_token'

/**
 * Lets a route be asked with the credential in the query, if EVENTS_KEY_IN_QUERY allows it: for a browser's `EventSource`, which
 * can send no header. Beside `@RequireScopes`; the route's parameters must know `access_token` too.
 */
export const AllowKeyInQuery = () =>
  applyDecorators(
    RouteFlags({ keyInQuery: true }),
    ApiQuery({
      name: accessTokenParameter,
      required: false,
      type: String,
      description:
        'The API key or token, in place of the header Authorization. Refused (401) unless the setting EVENTS_KEY_IN_QUERY is `allow`.',
    }),
  )

export interface AuthenticatedRequest extends FastifyRequest {
  /** The owner of the credential, also if it lacks a scope. */
  identified?: Requester
  requester?: Requester
  /** For an answer that lasts: rejects once the credential no longer holds, or no longer reaches so far. */
  reauthenticate?: () => Promise<Requester>
  /** To be waited for before the first byte of an answer leaves, with its status. An error that it throws is the answer. */
  recordResponse?: (status: number) => Promise<void>
}

/** The requester, identified before the body was read; only on routes that require scopes. */
export const CurrentRequester = createParamDecorator((_: unknown, context: ExecutionContext): Requester => {
  const { requester } = context.switchToHttp().getRequest<AuthenticatedRequest>()
  if (!requester) {
    throw new Error('CurrentRequester stands on a route that requires no scope')
  }
  return requester
})
