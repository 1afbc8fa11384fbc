import { isIP } from 'node:net'
import type { FastifyInstance } from 'fastify'

/**
 * Rejects browser requests from other websites. The sandbox has no authentication, so any site that the developer visits could otherwise
 * call it. Two headers are checked:
 * - `Origin`, because a cross-site form can post without a preflight request but always sends this header.
 * - `Host`, which must be an IP address or a local host name, because a site can point its own domain at this machine (DNS rebinding).
 */
export function rejectCrossOriginRequests(app: FastifyInstance): void {
  app.addHook('onRequest', async ({ headers: { origin, host } }, reply) => {
    const isSameOrigin = origin === undefined || origin === `http://${host}`
    if (isSameOrigin && (host === undefined || isLocalHost(host))) {
      return
    }
    await reply.code(403).send({
      ok: false,
      error: isSameOrigin ? 'call the sandbox by its IP address or as localhost' : 'cross-origin requests are not allowed',
    })
  })
}

const isLocalHost = (host: string): boolean => {
  const name = host.replace(/:\d*$/, '').toLowerCase()
  return isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0 || !name.includes('.') || name.endsWith('.localhost')
}
