import { RouteConfig } from '@nestjs/platform-fastify'
import type { RouteAccess } from './credential.js'

export interface RouteSettings {
  readonly access?: RouteAccess
  readonly keyInQuery?: boolean
  /** Records requests with `format=csv` in the access log, whichever scope the route requires. */
  readonly recordsCsv?: boolean
  /** Records each write in the access log, whichever scope the route requires. Its handler takes `@WriteRecorder()`. */
  readonly recordsWrites?: boolean
  /** Exempts the route from the limit on concurrent requests. Use it for routes that have their own limit or do not need one. */
  readonly unbounded?: boolean
  /** The handler receives the body as a Buffer. It must validate the body and the query string itself. */
  readonly rawBody?: boolean
  /** The query parameters that may appear more than once. Any other repeated parameter is rejected. */
  readonly repeatable?: readonly string[]
}

declare module 'fastify' {
  interface FastifyContextConfig extends RouteSettings {}
}

const settingsByHandler = new WeakMap<object, RouteSettings>()

const setRouteSettings = (handler: object, settings: RouteSettings): void => {
  settingsByHandler.set(handler, settings)
  RouteConfig(settings)(handler as () => void)
}

/**
 * Adds settings to a route, or to all routes of a controller. A method's settings override those of its class.
 *
 * The settings are stored in `request.routeOptions.config` so that Fastify hooks can use them. Those hooks run before the body is read,
 * whereas Nest guards run after.
 */
export const RouteFlags =
  (settings: RouteSettings): ClassDecorator & MethodDecorator =>
  (target: object, _name?: string | symbol, method?: PropertyDescriptor): void => {
    if (method) {
      setRouteSettings(method.value, { ...settingsByHandler.get(method.value), ...settings })
      return
    }
    // Class decorators run after method decorators, so a method may already have its own settings. Those take precedence.
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors((target as { prototype: object }).prototype))) {
      if (typeof value === 'function' && value !== target) {
        setRouteSettings(value, { ...settings, ...settingsByHandler.get(value) })
      }
    }
  }
