import { applyDecorators, createParamDecorator, type ExecutionContext } from '@nestjs/common'
import { ApiQuery, ApiSecurity } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import type { Requester, Scope } from './credential.js'
import { RouteFlags } from './route-options.js'

/** Makes a route accessible without a credential. A route with neither this decorator nor required scopes rejects every request. */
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
  /** The requester, if the credential is valid. It is set even if the credential lacks a required scope. */
  identified?: Requester
  /** The requester, if the credential is valid and has the required scopes. */
  requester?: Requester
  /** Checks the credential again during a long-lived response. Rejects if it is no longer valid or has lost a required scope. */
  reauthenticate?: () => Promise<Requester>
  /** Writes the access log entry. Await it before sending any part of the response. If it throws, send the error instead. */
  recordResponse?: (status: number) => Promise<void>
  /** Set for a write to a route with the flag `recordsWrites`. */
  recordWrite?: RecordWrite
}

/**
 * Writes the request to the access log. Await it after the handler's checks and before its first change, so that no change is off the
 * record. A request that ends without this call is logged with its response's status.
 */
export type RecordWrite = () => Promise<void>

/** Injects `RecordWrite` into a handler parameter. It works only on routes with the flag `recordsWrites`. */
export const WriteRecorder = createParamDecorator(
  (_: unknown, context: ExecutionContext): RecordWrite => context.switchToHttp().getRequest<AuthenticatedRequest>().recordWrite!,
)

/** Injects the authenticated requester into a handler parameter. It works only on routes that require scopes. */
export const CurrentRequester = createParamDecorator((_: unknown, context: ExecutionContext): Requester => {
  const { requester } = context.switchToHttp().getRequest<AuthenticatedRequest>()
  if (!requester) {
    throw new Error('@CurrentRequester() works only on routes that require a scope.')
  }
  return requester
})
