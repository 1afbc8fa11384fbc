import { RouteConfig } from '@nestjs/platform-fastify'
import type { RouteAccess } from './credential.js'

export interface RouteSettings {
  readonly access?: RouteAccess
  readonly keyInQuery?: boolean
  /** Exempt from the limit on requests in work: it has a limit of its own, or needs none. */
  readonly unbounded?: boolean
  /** The handler receives the body as a Buffer and validates the body and the query itself. */
  readonly rawBody?: boolean
}

declare module 'fastify' {
  interface FastifyContextConfig extends RouteSettings {}
}

const marksOf = new WeakMap<object, RouteSettings>()

/**
 * Marks a route, or all routes of a controller, where Fastify's hooks find it, in `request.routeOptions.config`: they run before
 * a body is read, guards of Nest's run after. Marks of a method override those of its class.
 */
export const RouteFlags =
  (marks: RouteSettings): ClassDecorator & MethodDecorator =>
  (target: object, _name?: string | symbol, method?: PropertyDescriptor): void => {
    const set = (handler: object, all: RouteSettings): void => {
      marksOf.set(handler, all)
      RouteConfig(all)(handler as () => void)
    }
    if (method) {
      return set(method.value, { ...marksOf.get(method.value), ...marks })
    }
    // Decorators of a class come after those of its methods.
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors((target as { prototype: object }).prototype))) {
      if (typeof value === 'function' && value !== target) {
        set(value, { ...marks, ...marksOf.get(value) })
      }
    }
  }
