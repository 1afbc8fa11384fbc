import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { FastifyInstance } from 'fastify'

export interface Route {
  readonly method: string
  /** The route pattern, such as `/v1/rooms/:roomId`. */
  readonly url: string
}

/**
 * Lists every route that the service registers during startup. A manually maintained list would miss some.
 * @param start starts the service, and may start other servers too
 */
export const captureRoutes = async <Result>(start: () => Promise<Result>): Promise<{ started: Result; routes: readonly Route[] }> => {
  const instances: Route[][] = []
  const onStart = (message: unknown): void => {
    const routes: Route[] = []
    instances.push(routes)
    const { fastify } = message as { fastify: FastifyInstance }
    fastify.addHook(
      'onRoute',
      ({ method, url }) => void routes.push(...[method].flat().map((routeMethod) => ({ method: routeMethod, url }))),
    )
  }
  subscribe('fastify.initialization', onStart)
  try {
    const result = await start()
    const routes = instances.find((instanceRoutes) => instanceRoutes.some(({ url }) => url === '/health/ready')) ?? []
    return { started: result, routes }
  } finally {
    unsubscribe('fastify.initialization', onStart)
  }
}
