import { Injectable, type CanActivate, type ExecutionContext } from '@nestjs/common'
import { ROUTE_ARGS_METADATA } from '@nestjs/common/constants.js'
import { RouteParamtypes } from '@nestjs/common/enums/route-paramtypes.enum.js'
import type { AuthenticatedRequest } from '../routes/decorators.js'
import { Problem } from '../problems/problem.js'

/**
 * Denies access by default: a route must either require scopes or be marked public. `guardRoutes` has already authenticated the request.
 *
 * The guard also rejects query parameters and body fields on a route that declares none. The validation pipe sees only declared arguments,
 * so a parameter sent to the wrong endpoint would otherwise be ignored.
 */
@Injectable()
export class RouteGuard implements CanActivate {
  canActivate(context: ExecutionContext): true {
    const { requester, routeOptions, query, body } = context.switchToHttp().getRequest<AuthenticatedRequest>()
    if (!requester && routeOptions.config.access !== 'public') {
      throw new Problem({ type: 'forbidden', detail: 'This endpoint is not accessible with any credential.' })
    }
    if (routeOptions.config.rawBody) {
      return true
    }
    const queryParameters = Object.keys(query ?? {})
    const bodyFields = Object.keys(body ?? {})
    if (queryParameters.length + bodyFields.length === 0) {
      return true
    }
    const declared = Object.keys((Reflect.getMetadata(ROUTE_ARGS_METADATA, context.getClass(), context.getHandler().name) ?? {}) as object)
    const accepts = (kind: RouteParamtypes): boolean => declared.some((key) => key.startsWith(`${kind}:`))
    if (!accepts(RouteParamtypes.QUERY)) {
      rejectIfAny(queryParameters, 'is not recognized: this endpoint accepts no query parameters')
    }
    if (!accepts(RouteParamtypes.BODY)) {
      const hint = accepts(RouteParamtypes.QUERY) ? ', only query parameters' : ''
      rejectIfAny(bodyFields, `is not recognized: this endpoint accepts no body${hint}`)
    }
    return true
  }
}

const rejectIfAny = (names: readonly string[], message: string): void => {
  if (names.length === 0) {
    return
  }
  const errors = Object.fromEntries(names.map((name) => [name, [message]]))
  throw new Problem({ type: 'invalid-request', detail: `${names[0]} ${message}.`, errors })
}
