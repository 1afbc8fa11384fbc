import { applyDecorators, createParamDecorator, type ExecutionContext } from '@nestjs/common'
import { ApiSecurity } from '@nestjs/swagger'
import type { FastifyRequest } from 'fastify'
import { markRoutes } from './mark-routes.js'
import type { Requester, Scope } from './credential.js'

/** Public. A route with neither this nor `RequireScopes` is closed to all. */
export const Public = () => markRoutes({ access: 'public' })

/** Needs every one of these scopes; none implies another. @example @RequireScopes('rooms:read') @Get() list() {} */
export const RequireScopes = (...required: readonly [Scope, ...Scope[]]) =>
  applyDecorators(markRoutes({ access: required }), ApiSecurity('bearer', [...required]))

/** Needs any one of these scopes. */
export const RequireOneScope = (...oneOf: readonly [Scope, ...Scope[]]) =>
  applyDecorators(markRoutes({ access: { oneOf } }), ...oneOf.map((scope) => ApiSecurity('bearer', [scope])))

export interface Authenticated extends FastifyRequest {
  /** Whose credential it is, also where it does not reach far enough. */
  identified?: Requester
  requester?: Requester
  /** For an answer that lasts: rejects once the credential no longer holds, or no longer reaches so far. */
  authenticateAgain?: () => Promise<Requester>
  /** To be waited for before the first byte of an answer leaves, with its status. What it throws is answered instead. */
  recordAnswer?: (status: number) => Promise<void>
}

/** The requester, identified before the body was read; only on routes that require scopes. */
export const CurrentRequester = createParamDecorator((_: unknown, context: ExecutionContext): Requester => {
  const { requester } = context.switchToHttp().getRequest<Authenticated>()
  if (!requester) throw new Error('CurrentRequester stands on a route that requires no scope')
  return requester
})
