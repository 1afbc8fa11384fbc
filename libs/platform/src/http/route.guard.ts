import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common'
import { ROUTE_ARGS_METADATA } from '@nestjs/common/constants.js'
import { RouteParamtypes } from '@nestjs/common/enums/route-paramtypes.enum.js'
import type { AuthenticatedRequest } from '../auth/decorators.js'
import { Problem } from '../problems/problem.js'

/**
 * Closed by default: a route says which scopes it needs, or that it is public. The requester was identified before the body was read
 * (`guardRoutes`).
 *
 * Refuses a query, or fields of a body, where a route declares none: the pipe that knows which names are allowed looks only at
 * what is declared. A parameter at the wrong address would otherwise be ignored.
 */
@Injectable()
export class RouteGuard implements CanActivate {
  canActivate(context: ExecutionContext): true {
    const { requester, routeOptions, query, body } = context.switchToHttp().getRequest<AuthenticatedRequest>()
    if (!requester && routeOptions.config.access !== 'public') {
      throw new Problem({ type: 'forbidden', detail: 'No credential has access to this address.' })
    }
    if (routeOptions.config.rawBody) {
      return true
    }
    const given = [Object.keys(query ?? {}), Object.keys(body ?? {})] as const
    if (given[0].length + given[1].length === 0) {
      return true
    }
    const declared = Object.keys((Reflect.getMetadata(ROUTE_ARGS_METADATA, context.getClass(), context.getHandler().name) ?? {}) as object)
    const takes = (kind: RouteParamtypes): boolean => declared.some((key) => key.startsWith(`${kind}:`))
    if (!takes(RouteParamtypes.QUERY)) {
      refuse(given[0], 'is not known here: this call takes no query')
    }
    if (!takes(RouteParamtypes.BODY)) {
      refuse(given[1], 'is not known here: this call takes no body')
    }
    return true
  }
}

const refuse = (names: readonly string[], message: string): void => {
  if (names.length === 0) {
    return
  }
  const errors = Object.fromEntries(names.map((name) => [name, [message]]))
  throw new Problem({ type: 'invalid-request', detail: `${names[0]} ${message}.`, errors })
}
