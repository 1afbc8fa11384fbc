import { applyDecorators, createParamDecorator, type ExecutionContext } from '@nestjs/common'
import { ApiQuery, ApiSecurity } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import type { Requester, Scope } from './credential.js'
import { RouteFlags } from './route-options.js'

/** Opens a route to all clients. A route that is neither public nor requires scopes rejects every request. */
export const Public = () => RouteFlags({ access: 'public' })

/**
 * Requires the credential to have all of the given scopes. Scopes are independent: having one never grants another.
 * @example @RequireScopes('rooms:read') @Get() list() {}
 */
export const RequireScopes = (...required: readonly [Scope, ...Scope[]]) =>
  applyDecorators(RouteFlags({ access: required }), ApiSecurity('bearer', [...required]))

/** Requires at least one of these scopes. */
export const RequireAnyScope = (...oneOf: readonly [Scope, ...Scope[]]) =>
  applyDecorators(RouteFlags({ access: { oneOf } }), ...oneOf.map((scope) => ApiSecurity('bearer', [scope])))

/** The query parameter for a bearer credential (RFC 6750, section 2.3). */
export const accessTokenParameter = 'access_token'

/**
 * Accepts the credential in the query string if EVENTS_KEY_IN_QUERY allows it, because a browser's `EventSource` cannot send headers.
 * Use it together with `@RequireScopes`, and declare `access_token` in the route's query DTO.
 */
export const AllowKeyInQuery = () =>
  applyDecorators(
    RouteFlags({ keyInQuery: true }),
    ApiQuery({
      name: accessTokenParameter,
      required: false,
      type: String,
      description:
        'An API key or token, as an alternative to the `Authorization` header. It is rejected with 401 unless `EVENTS_KEY_IN_QUERY` is set to `allow`.',
    }),
  )

export interface AuthenticatedRequest extends FastifyRequest {
  /** Set if the credential is valid, even if it lacks a required scope. */
  identified?: Requester
  /** Set if the credential is valid and has the required scopes. */
  requester?: Requester
  /** Checks the credential again during a long-lived response. Rejects if it is no longer valid or has lost a required scope. */
  reauthenticate?: () => Promise<Requester>
  /** Must be awaited before the first byte of the response is sent. If it throws, the error is sent instead. */
  recordResponse?: (status: number) => Promise<void>
}

/** Provides the requester, which was identified before the body was read. Works only on routes that require scopes. */
export const CurrentRequester = createParamDecorator((_: unknown, context: ExecutionContext): Requester => {
  const { requester } = context.switchToHttp().getRequest<AuthenticatedRequest>()
  if (!requester) {
    throw new Error('@CurrentRequester() works only on routes that require a scope.')
  }
  return requester
})
